/** The agent's small HTTP servers, and size-limited reading of bodies. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { errnoOf } from './errors.ts';

export interface HttpAddress {
  readonly host: string;
  readonly port: number;
}

export interface HttpServer {
  readonly url: string;
  close(): Promise<void>;
}

export interface Reply {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

const REQUEST_TIMEOUT_MS = 5_000;

/** Throws `port.taken`, or `config.invalid` for a non-local address; both name the `setting`. */
export async function serveHttp(
  options: HttpAddress & { readonly setting: string; readonly maxConnections: number },
  handle: (request: IncomingMessage) => Promise<Reply>,
): Promise<HttpServer> {
  const { host, port, setting } = options;
  const server = createServer((request, response) => {
    handle(request)
      .then((reply) => send(response, reply))
      .catch(() => response.destroy());
  });
  server.maxConnections = options.maxConnections;
  server.requestTimeout = REQUEST_TIMEOUT_MS;
  server.headersTimeout = REQUEST_TIMEOUT_MS;
  await once(server.listen(port, host), 'listening').catch((cause: unknown) => {
    const isTaken = errnoOf(cause) === 'EADDRINUSE';
    throw new TrustMonitorError(
      isTaken ? 'port.taken' : 'config.invalid',
      isTaken ? `port ${port} on ${host} is in use` : `the agent cannot listen on ${host}:${port}`,
      { where: setting, hint: `Set ${setting} to a free host:port on this machine.`, cause },
    );
  });
  const { port: bound } = server.address() as AddressInfo;
  const url = `http://${host.includes(':') ? `[${host}]` : host}:${bound}`;
  return { url, close: () => closeServer(server) };
}

function send(response: ServerResponse, { status, body, headers }: Reply): void {
  response.writeHead(status, {
    'content-type': 'text/plain; charset=utf-8',
    'content-length': Buffer.byteLength(body),
    'cache-control': 'no-store',
    // Do not wait for the rest of an oversized body.
    ...(status === 413 && { connection: 'close' }),
    ...headers,
  });
  response.end(body);
}

export async function closeServer(server: Server): Promise<void> {
  const closed = new Promise((resolve) => server.close(resolve));
  server.closeAllConnections();
  await closed;
}

/** Null if the body exceeds `maxBytes`. */
export async function readBody(body: AsyncIterable<Uint8Array>, maxBytes: number) {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.length;
    if (size > maxBytes) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
