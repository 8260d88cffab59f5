/** The agent's end of the gateway: the NATS protocol in WebSocket frames, through a proxy if one is set. */
import type { IncomingMessage } from 'node:http';
import type { createConnection } from 'node:net';
import type { Duplex } from 'node:stream';
import { wsconnect, type ConnectionOptions, type NatsConnection } from '@nats-io/transport-node';
import { OutboundClient } from '@trustmonitor/outbound';
import { GATEWAY } from '@trustmonitor/protocol';
import type { WebSocket } from 'ws';

/** The most that either end puts into a frame. */
export const MAX_FRAME_BYTES = 65_536;
/** Below the limit of a whole attempt, so that the error names the host or proxy that is silent. */
const CONNECT_LIMIT_MS = 4_000;
const MAX_REFUSAL_BYTES = 4_096;

interface Login {
  /** The trusted authorities, as PEM, if not the defaults. */
  readonly ca?: string | undefined;
  readonly credential?: () => string | null;
}

export class GatewayDialer {
  /** This client's address, as the coordinator saw it last. */
  address: string | null = null;
  readonly #login: Login;
  readonly #client: OutboundClient;

  constructor(login: Login) {
    this.#login = login;
    this.#client = new OutboundClient({ ca: login.ca, connectTimeoutMs: CONNECT_LIMIT_MS });
  }

  async connect(options: ConnectionOptions): Promise<NatsConnection> {
    // The NATS client reports each failure of a WebSocket as "connection closed".
    let failure: Error | undefined;
    try {
      return await wsconnect({
        ...options,
        ignoreClusterUpdates: true,
        wsFactory: async (url) => {
          failure = undefined;
          return { socket: await this.#dial(url, (error) => (failure ??= error)) };
        },
      });
    } catch (error) {
      throw failure ?? error;
    }
  }

  /** Returns a socket that is still connecting: the NATS client never finishes an attempt whose factory rejects. */
  async #dial(url: string, onError: (error: Error) => void): Promise<globalThis.WebSocket> {
    const { WebSocket: Client } = await import('ws');
    const credential = this.#login.credential?.() ?? null;
    const connection = this.#client.open(url.replace(/^ws/i, 'http'));
    const webSocket = new Client(url, {
      createConnection: ((_options: unknown, done: (error: null, socket: Duplex) => void) => {
        connection.then((socket) => done(null, socket), fail);
      }) as unknown as typeof createConnection,
      headers: credential === null ? {} : { [GATEWAY.credentialHeader]: credential },
      perMessageDeflate: false,
      maxPayload: MAX_FRAME_BYTES,
    });
    function fail(error: Error): void {
      onError(error);
      webSocket.terminate();
    }
    webSocket.on('error', (error) => {
      // The system's errors have a code. The others only say that the attempt was given up.
      if ('code' in error) onError(error);
    });
    webSocket.once('close', () => {
      connection.then((socket) => socket.destroy()).catch(() => undefined);
    });
    webSocket.once('upgrade', ({ headers }) => {
      this.address = headers[GATEWAY.addressHeader]?.toString() ?? null;
    });
    webSocket.once('unexpected-response', (_request, response) => {
      refusalIn(response).then(fail, fail);
    });
    return asClientSocket(webSocket);
  }
}

/** The NATS client would send frames of any size, and wait for a closing handshake that a dead link never completes. */
function asClientSocket(webSocket: WebSocket): globalThis.WebSocket {
  const send = webSocket.send.bind(webSocket);
  return Object.assign(webSocket, {
    send: (bytes: ArrayBuffer) => sendInFrames(send, new Uint8Array(bytes)),
    close: () => webSocket.terminate(),
  }) as unknown as globalThis.WebSocket;
}

async function refusalIn(response: IncomingMessage): Promise<Error> {
  let text = '';
  for await (const bytes of response) {
    text += String(bytes);
    if (text.length > MAX_REFUSAL_BYTES) break;
  }
  const { code, detail } = problemIn(text);
  if (typeof detail !== 'string') {
    return new Error(`a proxy or another server answers with HTTP ${response.statusCode}`);
  }
  // In the broker's own words, by which callers know a refusal.
  return new Error(code === 'auth.refused' ? `Authorization Violation: ${detail}` : detail);
}

function problemIn(text: string): { readonly code?: unknown; readonly detail?: unknown } {
  try {
    return (JSON.parse(text) as object | null) ?? {};
  } catch {
    return {};
  }
}

/** Calls `done` when the last frame is written. */
export function sendInFrames(send: WebSocket['send'], bytes: Uint8Array, done?: () => void): void {
  let at = 0;
  for (; bytes.length - at > MAX_FRAME_BYTES; at += MAX_FRAME_BYTES) {
    send(bytes.subarray(at, at + MAX_FRAME_BYTES));
  }
  send(bytes.subarray(at), () => done?.());
}
