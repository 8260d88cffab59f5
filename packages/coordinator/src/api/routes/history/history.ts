/** What was: a monitor's past in buckets, and its uptime over windows. */
import {
  HOUR_MS,
  History,
  HistoryQuery,
  MonitorSchedule,
  Slug,
  Strict,
  TrustMonitorError,
  Uptime,
  UptimeWindow,
  formatTimestamp,
  parseTimestamp,
} from '@trustmonitor/protocol';
import { selectLongestWaitMs } from '../../../core/rounds/pacing/limits-table.ts';
import { isOverdue, measurePunctuality } from '../../../core/rounds/punctuality.ts';
import { nextTick } from '../../../core/rounds/schedule.ts';
import { selectHistorySubject } from '../../../history/uptime/subject-table.ts';
import { historyOf, uptimeOf } from '../../../history/uptime/history.ts';
import { selectMonitor, type StoredMonitor } from '../../../platform/store/monitors.ts';
import { selectRounds } from '../../../platform/store/rounds/index.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ofMonitor } from '../../http/access/teams.ts';

const params = Strict({ id: Slug });

export function historyRoutes(app: Router, { database, reader, clock }: ApiContext): void {
  const api = endpoints(app, 'history');
  const subjectOf = async (id: string) => found(id, await selectHistorySubject(database, id));
  const monitorOf = async (id: string) => found(id, await selectMonitor(database, id));

  api.get('/v1/monitors/:id/history', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'Verdicts, results and latencies in aligned buckets, the last day by default',
    params,
    querystring: HistoryQuery,
    response: { 200: History },
    handler: async ({ params, query }) => {
      const times = { fromMs: timeOf(query.from, '/from'), toMs: timeOf(query.to, '/to') };
      return historyOf(reader, await subjectOf(params.id), { ...query, ...times }, clock());
    },
  });

  api.get('/v1/monitors/:id/uptime', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'Uptime over a window, with how much of it was measured',
    params,
    querystring: Strict({ window: UptimeWindow }),
    response: { 200: Uptime },
    handler: async ({ params, query }) =>
      uptimeOf(reader, await subjectOf(params.id), query.window, clock()),
  });

  api.get('/v1/monitors/:id/schedule', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'Show the punctuality of a monitor: lateness and missed rounds',
    params,
    response: { 200: MonitorSchedule },
    handler: async ({ params }) => scheduleOf(database, await monitorOf(params.id), clock()),
  });
}

function found<T>(id: string, monitor: T | null): T {
  if (monitor === null) throw new TrustMonitorError('not_found', `there is no monitor ${id}`);
  return monitor;
}

function timeOf(text: string | undefined, where: string): number | null {
  const at = text === undefined ? null : parseTimestamp(text);
  if (Number.isNaN(at))
    throw new TrustMonitorError('input.invalid', `${text} is not a valid timestamp`, { where });
  return at;
}

async function scheduleOf(
  db: Queryable,
  { definition, revision, state, lastRoundAt, updatedAt }: StoredMonitor,
  nowMs: number,
): Promise<MonitorSchedule> {
  const { id, intervalMs, enabled } = definition;
  const over = { fromMs: Math.max(nowMs - HOUR_MS, updatedAt.getTime()), toMs: nowMs };
  const rounds = await selectRounds(db, id, { fromMs: over.fromMs, beforeMs: over.toMs });
  const openings = rounds.flatMap((round) => (round.revision === revision ? round.openedAtMs : []));
  const quietSince = Math.max(
    lastRoundAt?.getTime() ?? 0,
    updatedAt.getTime(),
    state?.pausedUntil ?? 0,
  );
  const found = measurePunctuality(definition, openings, over);
  return {
    monitor: id,
    intervalMs,
    lastRoundAt: lastRoundAt?.toISOString() ?? null,
    nextTickAt: enabled
      ? formatTimestamp(nextTick(definition.id, definition.intervalMs, nowMs))
      : null,
    overdue: isOverdue(definition, quietSince + (await selectLongestWaitMs(db, id)), nowMs),
    since: formatTimestamp(over.fromMs),
    ...found,
    missed: enabled ? found.missed : 0,
  };
}
