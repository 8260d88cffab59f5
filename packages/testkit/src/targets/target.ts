/** Shared by all fake targets: a loopback address and a clean shutdown. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

export const LOOPBACK = '127.0.0.1';

export interface Target {
  readonly host: string;
  readonly port: number;
  /** Connections accepted so far. */
  readonly connections: number;
  /** Closes every connection, and resolves when the port is free. */
  close(): Promise<void>;
}

/** Listens on a free port, of loopback or `host`. `server` may be a TCP, TLS, HTTP or HTTP/2 server. */
export async function listen(server: Server, host = LOOPBACK): Promise<Target> {
  const sockets = new Set<Socket>();
  let connections = 0;
  server.on('connection', (socket: Socket) => {
    connections += 1;
    sockets.add(socket);
    socket.on('error', () => undefined);
    socket.once('close', () => sockets.delete(socket));
  });
  server.on('tlsClientError', () => undefined);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, host, resolve);
  });
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('not a TCP server');
  return {
    host,
    port: address.port,
    get connections() {
      return connections;
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of sockets) socket.destroy();
      }),
  };
}

let closed: Promise<number> | undefined;

/**
 * A loopback port that refuses connections for the life of this process. A merely free port may be
 * given to another test's server, so an idle connection keeps this one in use.
 */
export const closedPort = (): Promise<number> => (closed ??= reservePort());

async function reservePort(): Promise<number> {
  const server = createServer((socket) => socket.unref()).listen(0, LOOPBACK);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  connect(port, LOOPBACK).unref();
  await once(server, 'connection');
  server.close();
  return port;
}
