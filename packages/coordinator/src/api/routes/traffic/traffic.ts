/** Golden signals of real user traffic, by service and stage. */
import { ServiceName, Strict, Traffic, TrafficQuery, TrafficSource } from '@trustmonitor/protocol';
import Type from 'typebox';
import { trafficOf, trafficSources } from '../../../alerting/traffic/figures.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { instantOf } from '../../http/pagination.ts';
import { outOfReach, type TeamGuard } from '../../http/access/teams.ts';

const ofService: TeamGuard = async ({ params }, reach, db) => {
  const { service } = params as { service: string };
  if (!(await reach.hasService(db, service))) throw outOfReach('service', service);
};

export function trafficRoutes(app: Router, { reader, clock }: ApiContext): void {
  const api = endpoints(app, 'traffic');
  api.get('/v1/traffic', {
    scope: 'monitors:read',
    summary: 'List services that report traffic, with their requests of the last five minutes',
    response: { 200: Type.Array(TrafficSource) },
    handler: () => trafficSources(reader, clock()),
  });

  api.get('/v1/traffic/:service', {
    scope: 'monitors:read',
    teams: ofService,
    summary: 'Show requests, errors, latency and saturation of a service; default: the last day',
    params: Strict({ service: ServiceName }),
    querystring: TrafficQuery,
    response: { 200: Traffic },
    handler: ({ params: { service }, query: { from, to, step } }) => {
      const fromMs = instantOf(from)?.getTime() ?? null;
      const toMs = instantOf(to)?.getTime() ?? null;
      return trafficOf(reader, service, { fromMs, toMs, ...(step && { step }) }, clock());
    },
  });
}
