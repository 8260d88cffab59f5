/** Golden signals of real user traffic, by service and stage. */
import {
  DAY_MS,
  MINUTE_MS,
  ServiceName,
  Strict,
  Traffic,
  TrafficExemplars,
  TrafficFlood,
  TrafficQuery,
  TrafficSource,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { fillTraceUrl, fillUrl } from '../../../messages/links.ts';
import { selectExemplars, type StoredExemplar } from '../../../alerting/traffic/exemplars-table.ts';
import { selectFloodSpans } from '../../../alerting/traffic/traffic-table.ts';
import { trafficOf, trafficSources } from '../../../alerting/traffic/figures.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { instantOf, TimeRange } from '../../http/pagination.ts';
import { outOfReach, type TeamGuard } from '../../http/access/teams.ts';

const ofService: TeamGuard = async ({ params }, reach, db) => {
  const { service } = params as { service: string };
  if (!(await reach.hasService(db, service))) throw outOfReach('service', service);
};

export function trafficRoutes(app: Router, context: ApiContext): void {
  const { reader, clock } = context;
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

  spikeRoutes(app, context);
}

const EXEMPLARS_SHOWN = 5;

/** What is behind a spike in a chart. */
function spikeRoutes(app: Router, { reader, clock, settings }: ApiContext): void {
  const api = endpoints(app, 'traffic');
  const common = {
    scope: 'monitors:read',
    teams: ofService,
    params: Strict({ service: ServiceName }),
    querystring: Strict(TimeRange('Reported')),
  } as const;
  const readSpan = (service: string, { from, to }: Pick<TrafficQuery, 'from' | 'to'>) => {
    const toMs = instantOf(to)?.getTime() ?? clock();
    return { service, toMs, fromMs: instantOf(from)?.getTime() ?? toMs - DAY_MS };
  };

  api.get('/v1/traffic/:service/exemplars', {
    ...common,
    operationId: 'listTrafficExemplars',
    summary: 'List failed and slow requests with their traces; default: the last day',
    response: { 200: TrafficExemplars },
    handler: async ({ params: { service }, query }) => {
      const show = ({ at, ...exemplar }: StoredExemplar) => {
        const { traceId, durationUs } = exemplar;
        const fromMs = at.getTime() - MINUTE_MS - Math.round((durationUs ?? 0) / 1_000);
        const focus = { service, traceId, fromMs, toMs: at.getTime() + MINUTE_MS };
        return {
          ...exemplar,
          at: at.toISOString(),
          traceUrl: fillTraceUrl(settings.traceUrlTemplate, traceId),
          logsUrl: fillUrl(settings.logsUrlTemplate, focus),
        };
      };
      const list = async (kind: keyof TrafficExemplars) =>
        (await selectExemplars(reader, readSpan(service, query), kind, EXEMPLARS_SHOWN)).map(show);
      return { failed: await list('failed'), slow: await list('slow') };
    },
  });

  api.get('/v1/traffic/:service/floods', {
    ...common,
    operationId: 'listTrafficFloods',
    summary: 'List the times at which a service was flooded, newest first; default: the last day',
    response: { 200: Type.Array(TrafficFlood) },
    handler: async ({ params: { service }, query }) => {
      const spans = await selectFloodSpans(reader, readSpan(service, query));
      return spans.map(({ from, to }) => ({ from: from.toISOString(), to: to.toISOString() }));
    },
  });
}
