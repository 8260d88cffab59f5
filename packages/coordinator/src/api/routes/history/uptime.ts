/** `GET /v1/uptime`: uptime, state and last latency of all monitors in one response. */
import type { Grid } from '@trustmonitor/alerting';
import { measuredOf, uptimeOf } from '@trustmonitor/evidence';
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  Strict,
  TrustMonitorError,
  UptimeOverview,
  formatTimestamp,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import {
  selectVerdictSums,
  timeOf,
  type VerdictSums,
} from '../../../history/uptime/slo-sums-table.ts';
import { excludedTimes } from '../../../history/uptime/excluded-times.ts';
import { selectMonitorRows, type MonitorRow } from '../../../platform/store/monitor-lists.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { MonitorSelection, filterOf } from '../../http/monitor-selection.ts';
import { Instant, instantOf } from '../../http/page.ts';
import { grouped } from '../../../history/rollups/summary.ts';
import { reachIn } from '../../http/access/teams.ts';
import { showTeams } from '../../../platform/teams/index.ts';

/** The approximate lag of rollups. */
const ROLLING_MS = 2 * MINUTE_MS;

/** Periods up to these lengths begin at a whole minute, and at a whole hour. */
const IN_MINUTES_MS = 2 * HOUR_MS;
const IN_HOURS_MS = 3 * DAY_MS;

const Query = Strict({
  ...MonitorSelection,
  from: Type.Optional(Instant('Start of the period. Default: a day before its end.')),
  to: Type.Optional(Instant('End of the period, exclusive. Default: now.')),
});

export function uptimeRoutes(app: Router, { database, reader, clock, settings }: ApiContext): void {
  endpoints(app, 'history').get('/v1/uptime', {
    scope: 'monitors:read',
    teams: 'filtered',
    operationId: 'getUptimeOverview',
    summary: 'Show uptime, state and last latency of all monitors, over any retained period',
    querystring: Query,
    response: { 200: UptimeOverview },
    handler: async (request): Promise<UptimeOverview> => {
      const { query } = request;
      const settledMs = clock() - ROLLING_MS;
      const toMs = Math.min(instantOf(query.to, '/to')?.getTime() ?? settledMs, settledMs);
      const fromMs = instantOf(query.from, '/from')?.getTime() ?? toMs - DAY_MS;
      if (fromMs >= toMs) {
        throw new TrustMonitorError('input.invalid', '/from must be before to', { where: '/from' });
      }
      const { minuteDays, hourDays } = settings.retention;
      const grid = gridOf(fromMs, toMs, {
        minutesFromMs: settledMs - minuteDays * DAY_MS,
        hoursFromMs: settledMs - hourDays * DAY_MS,
      });
      const rows = await selectMonitorRows(
        database,
        filterOf(query, await reachIn(request).ids(database)),
      );
      const ids = rows.map(({ id }) => id);
      const span = { fromMs: grid.startsMs[0] ?? grid.toMs, toMs: grid.toMs };
      const excluded = await excludedTimes(database, ids, span);
      const sums = await selectVerdictSums(reader, ids, { grid, excluded });
      const byMonitor = new Map(sums.map((sum) => [sum.monitor, sum]));
      const excludedOf = grouped(excluded, ({ monitor }) => monitor);
      return {
        from: formatTimestamp(span.fromMs),
        to: formatTimestamp(span.toMs),
        total: rows.length,
        data: rows.map((row) =>
          show(row, byMonitor.get(row.id), expectedMsOf(row, span, excludedOf.get(row.id))),
        ),
      };
    },
  });
}

/**
 * Days, then hours, then minutes up to the end of the period. Once minutes have expired it ends at
 * a whole hour, and once hours have, at a whole day. A short period is read in finer rows from its
 * start, since rounding that down would double it.
 */
function gridOf(
  fromMs: number,
  toMs: number,
  kept: Pick<Grid, 'minutesFromMs' | 'hoursFromMs'>,
): Grid {
  const floorTo = (at: number, width: number): number => Math.floor(at / width) * width;
  const finest =
    toMs - HOUR_MS > kept.minutesFromMs
      ? MINUTE_MS
      : toMs - DAY_MS > kept.hoursFromMs
        ? HOUR_MS
        : DAY_MS;
  const end = floorTo(toMs, finest);
  const finerThan = (width: number, longestMs: number, keptFromMs: number): number => {
    const isShort = fromMs > Math.max(end - longestMs, keptFromMs);
    return floorTo(isShort && fromMs % width !== 0 ? Math.min(fromMs, end) : end, width);
  };
  const minutesFromMs = finerThan(HOUR_MS, IN_MINUTES_MS, kept.minutesFromMs);
  const hoursFromMs = finerThan(DAY_MS, IN_HOURS_MS, kept.hoursFromMs);
  const width = fromMs >= minutesFromMs ? MINUTE_MS : fromMs >= hoursFromMs ? HOUR_MS : DAY_MS;
  return { toMs: end, minutesFromMs, hoursFromMs, startsMs: [floorTo(fromMs, width)] };
}

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

function expectedMsOf(
  { createdAt }: MonitorRow,
  span: Span,
  excluded: readonly Span[] = [],
): number {
  const lengthOf = ({ fromMs, toMs }: Span): number =>
    Math.max(0, toMs - Math.max(fromMs, createdAt.getTime()));
  return excluded.reduce((left, one) => left - lengthOf(one), lengthOf(span));
}

const NOTHING = { measuredMs: 0, badMs: 0 };

function show(
  row: MonitorRow,
  sums: VerdictSums | undefined,
  expectedMs: number,
): UptimeOverview['data'][number] {
  const { id, name, group, labels, state, latencyUs, lastRoundAt, flappingSince, owner } = row;
  const measured = sums === undefined ? NOTHING : measuredOf(timeOf(sums));
  const { measuredMs, badMs: downMs } = measured;
  return {
    monitor: id,
    name,
    group,
    labels: { ...labels },
    ...showTeams(row),
    state,
    measuredMs,
    expectedMs,
    downMs,
    uptime: uptimeOf(measured),
    latencyUs: latencyUs === null ? null : Math.round(latencyUs),
    lastRoundAt: lastRoundAt?.toISOString() ?? null,
    flapping: flappingSince && { since: flappingSince.toISOString() },
    owner,
  };
}
