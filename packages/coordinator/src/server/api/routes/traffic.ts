/** Golden signals of real user traffic, by service and stage. */
import { ServiceName, Strict, Traffic, TrafficQuery, TrafficSource } from '@trustmonitor/protocol';
import Type from 'typebox';
import { trafficOf, trafficSources } from '../../../traffic/figures.ts';
import type { ApiContext, Router } from '../context.ts';
import { instantOf } from '../page.ts';

const READ = { scope: 'monitors:read' as const };
const tags = ['traffic'];

export function trafficRoutes(app: Router, { reader, clock }: ApiContext): void {
  app.get(
    '/v1/traffic',
    {
      config: READ,
      schema: {
        summary: 'List services that report traffic, with their requests of the last five minutes',
        tags,
        response: { 200: Type.Array(TrafficSource) },
      },
    },
    () => trafficSources(reader, clock()),
  );

  app.get(
    '/v1/traffic/:service',
    {
      config: READ,
      schema: {
        summary:
          'Show requests, errors, latency and saturation of a service; default: the last day',
        tags,
        params: Strict({ service: ServiceName }),
        querystring: TrafficQuery,
        response: { 200: Traffic },
      },
    },
    ({ params: { service }, query: { from, to, step } }) => {
      const fromMs = instantOf(from, '/from')?.getTime() ?? null;
      const toMs = instantOf(to, '/to')?.getTime() ?? null;
      return trafficOf(reader, service, { fromMs, toMs, ...(step && { step }) }, clock());
    },
  );
}
