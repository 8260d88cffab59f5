/**
 * `/metrics`, for Prometheus. It reveals monitors, regions and outages, so it needs the `read` scope;
 * `TM_METRICS_PUBLIC=1` is for trusted networks. It keeps responding during a database outage, in
 * order to report it. A caller who is limited to teams gets only the series of their monitors and SLOs.
 */
import type { FastifyReply } from 'fastify';
import { awaitSlice } from '../../platform/runtime/yield.ts';
import { METRICS_TYPE } from '../../publishing/metrics/exposition.ts';
import { kumaMetrics } from '../../publishing/metrics/kuma-metrics.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { reachIn } from '../http/access/teams.ts';

export function metricsRoutes(app: Router, context: ApiContext): void {
  const { metrics, settings } = context;
  const scope = settings.metrics.isPublic ? 'public' : 'read';
  app.get(
    '/metrics',
    {
      config: { scope, teams: 'filtered', outlivesDatabase: true },
      // The Prometheus format is not part of the OpenAPI document.
      schema: { hide: true },
    },
    async (request, reply) => send(reply, await metrics.text(reachIn(request))),
  );
  const kumaText = kumaMetrics({ ...context, limit: settings.metrics.monitors }, metrics);
  app.get(
    '/kuma/metrics',
    // Kuma's clients send their key as a password.
    { config: { scope, teams: 'filtered', takesPassword: true }, schema: { hide: true } },
    async (request, reply) => send(reply, await kumaText(reachIn(request))),
  );
}

/** Scrapes that share a response all get it at once, and each writes megabytes. */
async function send(reply: FastifyReply, text: Buffer): Promise<FastifyReply> {
  await awaitSlice();
  return reply.type(METRICS_TYPE).header('cache-control', 'no-store').send(text);
}
