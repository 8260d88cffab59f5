/**
 * The coordinator's end of the gateway. It copies bytes between a WebSocket and a new connection to
 * the broker, so any broker will do, and the broker still checks the agent's key and permissions.
 */
import { on, once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { connectTcp, OUTBOUND_HANDSHAKE, trustMachineAuthorities } from '@trustmonitor/outbound';
import { GATEWAY, TrustMonitorError } from '@trustmonitor/protocol';
import type { WebSocket } from 'ws';
import { PING_INTERVAL_MS } from './reconnecting-connection.ts';
import { MAX_FRAME_BYTES, sendInFrames } from './websocket.ts';

const NATS_PORT = 4_222;
/** For each step with one broker. The agent waits five seconds for its answer. */
const STEP_LIMIT_MS = 2_000;
const MAX_GREETING_BYTES = 65_536;
/** An agent gives a connection up after three. */
const MAX_SILENT_PINGS = 4;

/** A request to switch protocols, as Node.js hands it over. */
export interface Upgrade {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Buffer;
}

export interface BrokerLine {
  /** Answers the request, and copies until either side closes or the agent goes silent. `address` is the agent's. */
  carry(upgrade: Upgrade, address: string): void;
}

/** Connects to the first of the comma-separated brokers that greets. Throws `nats.unavailable`. */
export async function openBrokerLine(urls: string): Promise<BrokerLine> {
  const { WebSocketServer } = await import('ws');
  const { broker, greeting } = await firstGreeting(urls);
  return {
    carry({ request, socket, head }, address) {
      if (socket.destroyed) return void broker.destroy();
      socket.once('close', () => broker.destroy());
      const server = new WebSocketServer({ noServer: true, maxPayload: MAX_FRAME_BYTES });
      server.on('headers', (headers) => headers.push(`${GATEWAY.addressHeader}: ${address}`));
      server.handleUpgrade(request, socket, head, (webSocket) => {
        const agent = streamOf(webSocket);
        // Until then it has no subscriptions, and the broker limits the time to sign in.
        webSocket.once('message', () => destroyWhenSilent(socket));
        agent.write(greeting);
        agent.pipe(broker).pipe(agent);
        if (broker.destroyed) agent.end();
        else broker.once('close', () => agent.end());
      });
    },
  };
}

/** Ends as a TCP socket does, and never emits an error. The stream of `ws` would send frames of any size. */
function streamOf(webSocket: WebSocket): Duplex {
  const send = webSocket.send.bind(webSocket);
  const stream = new Duplex({
    allowHalfOpen: false,
    read: () => webSocket.resume(),
    write: (bytes: Buffer, _encoding, done) => sendInFrames(send, bytes, done),
    final(done) {
      webSocket.close();
      done();
    },
    destroy(_error, done) {
      webSocket.terminate();
      done(null);
    },
  });
  webSocket.on('message', (bytes: Buffer) => stream.push(bytes) || webSocket.pause());
  // `close` follows each error.
  webSocket.on('error', () => undefined).on('close', () => stream.push(null));
  return stream;
}

/**
 * The broker would go on sending a share of the region's jobs into a connection that a NAT has forgotten. Any byte counts,
 * because a frame takes long on a slow link. It counts ticks, so that a pause of this process is not taken for silence.
 */
function destroyWhenSilent(socket: Duplex): void {
  let silentTicks = 0;
  socket.on('data', () => (silentTicks = 0));
  const timer = setInterval(() => {
    silentTicks += 1;
    if (silentTicks > MAX_SILENT_PINGS) socket.destroy();
    if (socket.destroyed) clearInterval(timer);
  }, PING_INTERVAL_MS).unref();
}

async function firstGreeting(urls: string) {
  let cause: unknown;
  // In random order, so that a dead host delays only some attempts.
  const left = urls.split(',');
  while (left.length > 0) {
    const [url = ''] = left.splice(Math.floor(Math.random() * left.length), 1);
    try {
      return await greet(new URL(url.includes('://') ? url.trim() : `nats://${url.trim()}`));
    } catch (error) {
      cause = error;
    }
  }
  throw new TrustMonitorError('nats.unavailable', 'the coordinator cannot reach the broker', {
    cause,
  });
}

/** The greeting is the broker's, without what concerns only this hop: TLS and the other servers. */
async function greet(url: URL): Promise<{ broker: Socket; greeting: string }> {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = Number(url.port || NATS_PORT);
  const plain = await connectTcp({ host, port, timeoutMs: STEP_LIMIT_MS });
  plain.on('error', () => undefined).setNoDelay(true);
  try {
    const info = await readInfo(plain);
    const isSecure = url.protocol === 'tls:' || info['tls_required'] === true;
    const passed = { ...info, tls_required: false, tls_available: false, connect_urls: [] };
    const broker = isSecure ? await secure(plain, host) : plain;
    return { broker, greeting: `INFO ${JSON.stringify(passed)}\r\n` };
  } catch (error) {
    plain.destroy();
    throw error;
  }
}

/** The broker sends nothing more until it is spoken to. */
async function readInfo(socket: Socket): Promise<Record<string, unknown>> {
  let bytes = Buffer.alloc(0);
  for await (const event of on(socket, 'data', { signal: AbortSignal.timeout(STEP_LIMIT_MS) })) {
    bytes = Buffer.concat([bytes, ...(event as Buffer[])]);
    if (bytes.includes('\r\n') || bytes.length > MAX_GREETING_BYTES) break;
  }
  return JSON.parse(bytes.toString().replace(/^INFO /, '')) as Record<string, unknown>;
}

async function secure(socket: Socket, host: string): Promise<Socket> {
  trustMachineAuthorities();
  const secured = connectTls({
    ...OUTBOUND_HANDSHAKE,
    socket,
    host,
    ...(isIP(host) === 0 && { servername: host }),
  });
  secured.on('error', () => undefined);
  await once(secured, 'secureConnect', { signal: AbortSignal.timeout(STEP_LIMIT_MS) });
  return secured;
}
