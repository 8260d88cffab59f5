/** Wakes resting jobs after a request that may have given them work, also if its notification is lost. */
import type { FastifyInstance } from 'fastify';
import type { Calm } from '../../platform/runtime/calm.ts';

const WRITES = new Set(['POST', 'PUT', 'PATCH', 'DELETE']);

export function stirAfterWrites(app: FastifyInstance, calm: Calm): void {
  app.addHook('onResponse', ({ method, url }, { statusCode }, done) => {
    // Pings are routine, and reach people through the loop.
    if (WRITES.has(method) && statusCode < 400 && !url.startsWith('/ping/')) calm.stir();
    done();
  });
}
