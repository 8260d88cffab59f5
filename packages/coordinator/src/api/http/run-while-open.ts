import type { FastifyInstance } from 'fastify';
import type { PlainJob } from '../../platform/runtime/background-job.ts';

/** Closing does not wait for a run: it may be queued behind requests, and the leases are released only afterwards. */
export function runWhileOpen(app: Pick<FastifyInstance, 'addHook'>, job: PlainJob): void {
  app.addHook('onReady', (done) => {
    job.start();
    done();
  });
  app.addHook('onClose', () => void job.stop());
}
