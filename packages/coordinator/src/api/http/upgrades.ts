/** Leads requests for a WebSocket through the router, so that limits, bans and errors apply to them too. */
import { ServerResponse, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Upgrade } from '@trustmonitor/bus';
import type { FastifyInstance, FastifyRequest } from 'fastify';

const upgrades = new WeakMap<IncomingMessage, Upgrade>();

/** Undefined for an ordinary request. A handler that takes it over calls `reply.hijack()`. */
export const upgradeOf = ({ raw }: FastifyRequest): Upgrade | undefined => upgrades.get(raw);

export function routeUpgrades(app: FastifyInstance): void {
  const sockets = new Set<Socket>();
  app.server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    if (request.method !== 'GET' || request.headers.upgrade?.toLowerCase() !== 'websocket') {
      // Java's client and `curl --http2` offer HTTP/2 this way, and expect an ordinary answer.
      socket.unshift(Buffer.concat([withoutOffer(request), head]));
      app.server.emit('connection', socket);
      return;
    }
    sockets.add(socket);
    socket.on('error', () => undefined).once('close', () => sockets.delete(socket));
    upgrades.set(request, { request, socket, head });
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.once('finish', () => socket.destroySoon());
    app.server.emit('request', request, response);
  });
  // The server waits for these before it closes, but does not end them.
  app.addHook('preClose', (done) => {
    for (const socket of sockets) socket.destroy();
    done();
  });
}

function withoutOffer({ method, url, httpVersion, rawHeaders }: IncomingMessage): Buffer {
  const fields = rawHeaders.flatMap((name, at) =>
    at % 2 === 1 || name.toLowerCase() === 'upgrade' ? [] : [`${name}: ${rawHeaders[at + 1]}`],
  );
  const lines = [`${method} ${url} HTTP/${httpVersion}`, ...fields, '', ''];
  return Buffer.from(lines.join('\r\n'), 'latin1');
}
