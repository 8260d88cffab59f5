/** The demo target: a small shop that fails on request. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { frontEndFile } from './front-end.ts';
import { modeFor, type DemoMode, type DemoState } from './modes.ts';
import { Orders, type Reply } from './orders.ts';

/** Exceeds the demo monitor's timeout, including retries. */
const SLOW_MS = 10_000;

const OPEN = { shop: 'open', itemsInStock: 128 };

/** The mode `wrong` affects only orders, and `script` only the front end. */
async function serve(
  request: IncomingMessage,
  response: ServerResponse,
  mode: DemoMode,
  orders: Orders,
): Promise<void> {
  switch (mode) {
    case 'closed':
      response.destroy();
      return;
    case 'broken':
      send(response, { status: 503, body: { error: 'broken on purpose' } });
      return;
    case 'limited':
      send(response, { status: 429, body: { error: 'limited by `trustmonitor demo warn`' } });
      return;
    case 'slow': {
      const timer = setTimeout(() => send(response, { status: 200, body: OPEN }), SLOW_MS);
      response.on('close', () => clearTimeout(timer));
      return;
    }
    case 'ok':
    case 'script':
    case 'wrong': {
      const file = frontEndFile(request.url ?? '', mode === 'script');
      if (file !== null) {
        response.writeHead(200, { 'content-type': file.type, connection: 'close' }).end(file.text);
        return;
      }
      const reply = await orders.answer(request, mode === 'wrong');
      send(response, reply ?? { status: 200, body: OPEN });
    }
  }
}

export function send(response: ServerResponse, { status, body, headers }: Reply): void {
  const type = body === undefined ? {} : { 'content-type': 'application/json' };
  response.writeHead(status, { ...type, connection: 'close', ...headers });
  response.end(body === undefined ? undefined : `${JSON.stringify(body)}\n`);
}

export type Shop = Awaited<ReturnType<typeof openShop>>;

/** Port 0 selects any free port. */
export async function openShop(port: number, state: DemoState) {
  let current = state;
  const orders = new Orders();
  const server = createServer((request, response) => {
    const mode = modeFor(current, request.headers['user-agent']);
    // A client that disconnects mid-request needs no response.
    serve(request, response, mode, orders).catch(() => response.destroy());
  });
  const bound = await listen(server, port);
  if (state.mode === 'closed') await stop(server);

  return {
    /** Stays the same while the shop is closed. */
    port: bound,
    get state() {
      return current;
    },
    /** Rejects if the port must be reopened and is in use. */
    async setState(next: DemoState) {
      const isClosed = next.mode === 'closed';
      if (isClosed && server.listening) await stop(server);
      if (!isClosed && !server.listening) await listen(server, bound);
      current = next;
    },
    close: () => stop(server),
  };
}

export async function listen(server: Server, port: number): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

export function stop(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });
}
