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
    sockets.add(socket);
    socket.on('error', () => undefined).once('close', () => sockets.delete(socket));
    upgrades.set(request, { request, socket, head });
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.once('finish', () => socket.destroySoon());
    app.server.emit('request', request, response);
  });
  // The server no longer counts these among its connections, so it would not end them.
  app.addHook('preClose', (done) => {
    for (const socket of sockets) socket.destroy();
    done();
  });
}

/** Java's client and `curl --http2` offer HTTP/2 as an upgrade, and expect an ordinary answer. */
export const asksForWebSocket = ({ method, headers }: IncomingMessage): boolean =>
  method === 'GET' && headers.upgrade?.toLowerCase() === 'websocket';
