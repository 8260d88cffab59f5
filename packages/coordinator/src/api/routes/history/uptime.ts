/** `GET /v1/uptime`: uptime, state and last latency of all monitors, or of one page of them. */
import type { Span } from '@trustmonitor/evidence';
import {
  aboutField,
  DAY_MS,
  Strict,
  TrustMonitorError,
  UPTIME_CSV,
  UptimeOverview,
  formatTimestamp,
  RequestTime,
} from '@trustmonitor/protocol';
import { listRegionsIn } from '@trustmonitor/quorum';
import Type from 'typebox';
import { readTimelines, type Timelines } from '../../../history/timeline/timelines.ts';
import { readMaintenanceState } from '../../../history/uptime/maintenance-state.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import type { MonitorRow } from '../../../platform/store/monitor-lists.ts';
import { Listing } from '../../../publishing/overview/listing.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { FormatQuery, jsonOrCsv, sendCsv } from '../../http/csv.ts';
import { endpoints } from '../../http/endpoints.ts';
import { MonitorSelection } from '../../http/monitor-selection.ts';
import { instantOf } from '../../http/pagination.ts';
import { showTeams } from '../../../platform/teams/index.ts';
import { ListParameters, selectPage } from './uptime-list.ts';

const Query = Strict({
  ...MonitorSelection,
  ...FormatQuery,
  from: Type.Optional(RequestTime('Start of the period. Default: a day before its end.')),
  to: Type.Optional(RequestTime('End of the period, exclusive. Default: now.')),
  ...ListParameters,
});

export function uptimeRoutes(app: Router, { database, reader, clock }: ApiContext): void {
  const listing = new Listing(database, reader);
  app.addHook('onClose', (_app, done) => {
    listing.close();
    done();
  });
  endpoints(app, 'history').get('/v1/uptime', {
    config: { isLong: true },
    scope: 'monitors:read',
    teams: 'filtered',
    operationId: 'getUptimeOverview',
    summary: 'Show uptime, state and last latency of all monitors, over any period',
    querystring: Query,
    response: { 200: jsonOrCsv(UptimeOverview) },
    handler: async (request, reply) => {
      const { query } = request;
      const nowMs = clock();
      const toMs = Math.min(instantOf(query.to)?.getTime() ?? nowMs, nowMs);
      const fromMs = instantOf(query.from)?.getTime() ?? toMs - DAY_MS;
      if (fromMs >= toMs) {
        throw new TrustMonitorError(
          'input.invalid',
          aboutField('/from', 'must be before to, and in the past'),
          {
            where: '/from',
          },
        );
      }
      const span = { fromMs, toMs };
      const { rows, ...counts } = await selectPage(request, { database, listing }, span, nowMs);
      const born = new Map(rows.map(({ id, createdAt }) => [id, [createdAt.getTime()]]));
      const timelines = await readTimelines(reader, [...born.keys()], span, nowMs, {
        cutsMs: (id) => born.get(id) ?? [],
      });
      const maintenance = await readMaintenanceState(database, nowMs);
      const overview: UptimeOverview = {
        from: formatTimestamp(span.fromMs),
        to: formatTimestamp(span.toMs),
        ...counts,
        data: await mapInSlices(rows, (row) => ({
          ...show(row, timelines, span),
          ...maintenance(row),
        })),
      };
      return query.format === 'csv'
        ? sendCsv(reply, 'uptime', UPTIME_CSV, overview.data)
        : overview;
    },
  });
}

function show(
  row: MonitorRow,
  { measure, qualify }: Timelines,
  { fromMs, toMs }: Span,
): UptimeOverview['data'][number] {
  const { id, name, group, labels, state, latencyUs, lastRoundAt, flappingSince, owner } = row;
  const whole = measure(id);
  const { measuredMs, downMs, uptime } = whole;
  const bornMs = row.createdAt.getTime();
  const lived = bornMs <= fromMs ? whole : measure(id, { fromMs: bornMs, toMs });
  return {
    monitor: id,
    name,
    type: row.type,
    ...(row.address !== null && { address: row.address }),
    ...(row.port !== null && { port: row.port }),
    group,
    ...(row.client !== null && { client: row.client }),
    labels: { ...labels },
    ...showTeams(row),
    state,
    ...(row.unknownReason !== null && { unknownReason: row.unknownReason }),
    ...(state === 'partial' &&
      row.regional && { regionsDown: listRegionsIn({ regional: row.regional }, 'down') }),
    measuredMs,
    expectedMs: lived.measuredMs + lived.unmeasuredMs,
    downMs,
    uptime,
    ...qualify([id]),
    latencyUs: latencyUs === null ? null : Math.round(latencyUs),
    lastRoundAt: lastRoundAt?.toISOString() ?? null,
    flapping: flappingSince && { since: flappingSince.toISOString() },
    owner,
  };
}
