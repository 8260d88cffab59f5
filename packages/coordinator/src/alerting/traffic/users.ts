/** Findings from users' requests, which confirm or contradict an incident. */
import { findHarmedPeriod, usersFound, type UsersFound } from '@trustmonitor/alerting';
import {
  HOUR_MS,
  MINUTE_MS,
  SERVICE_LABEL,
  TRAFFIC_STEP_MS,
  type Monitor,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Explanation } from '../../platform/store/incidents.ts';
import { selectFloods, selectReporting, selectTraffic, type TrafficRow } from './traffic-table.ts';
import { reportedUntilMs, sumTraffic } from './figures.ts';
import { selectSources } from './sources-table.ts';
import { listUnread } from './unread.ts';

/** The baseline period. */
const BEFORE_MS = 30 * 60_000;
/** Users may be hit for so long before a monitor fails, and after it passes again. */
const UNNOTICED_MS = 10 * MINUTE_MS;
/** A flood precedes the outage that it causes. */
const FLOOD_BEFORE_MS = 5 * 60_000;
/** For a long incident, the first hours are enough. */
const LONGEST_HOURS = 6;

/** Those of the services for which `usersFindings` may find anything about failures that began at that time or later. */
export const findReporting = (
  db: Queryable,
  services: readonly string[],
  failedAtMs: number,
): Promise<Set<string>> => selectReporting(db, services, failedAtMs - TRAFFIC_STEP_MS - BEFORE_MS);

/** Takes the first failed check, and the first good one after it. Empty if the service has no traffic reports. */
export async function usersFindings(
  db: Queryable,
  { labels }: Pick<Monitor, 'labels'>,
  failedAtMs: number,
  endedAtMs: number | null,
): Promise<Explanation['findings']> {
  const service = labels[SERVICE_LABEL];
  if (service === undefined) return [];
  const stepMs = TRAFFIC_STEP_MS;
  const beganMs = Math.floor(failedAtMs / stepMs) * stepMs;
  const toMs = Math.min(endedAtMs ?? Infinity, beganMs + LONGEST_HOURS * HOUR_MS);
  const rows = await selectTraffic(db, {
    service,
    fromMs: beganMs - UNNOTICED_MS - BEFORE_MS,
    toMs: Math.min(toMs + UNNOTICED_MS, beganMs + LONGEST_HOURS * HOUR_MS),
    stepMs,
  });
  if (rows.length === 0) return [];
  const nowMs =
    (await db.query<{ now: Date }>('select $now as now')).rows[0]?.now.getTime() ?? toMs;
  const unread =
    endedAtMs === null ? listUnread(await selectSources(db, service, nowMs), nowMs) : [];
  const found = judgeOutage(rows, {
    failedAtMs,
    toMs,
    reportedMs: reportedUntilMs(nowMs),
    isUnread: unread.some((one) => one.isEssential),
    isOver: endedAtMs !== null,
  });
  const part = toMs < (endedAtMs ?? nowMs) ? ` (in the first ${LONGEST_HOURS} hours)` : '';
  const flood = (await selectFloods(db, beganMs - FLOOD_BEFORE_MS, toMs)).get(service);
  const values = { service: [service] };
  return [
    ...(found === null ? [] : [{ region: null, ...found, detail: found.detail + part, values }]),
    ...(flood === undefined ? [] : [{ region: null, code: 'users_flood', detail: flood, values }]),
  ];
}

interface Failure {
  readonly failedAtMs: number;
  readonly untilMs: number;
  readonly isUnread: boolean;
  /** Null while it lasts. */
  readonly end?: { readonly isCounted: boolean } | null;
}

/** As one monitor saw it. */
interface NoticedOutage extends Pick<Failure, 'failedAtMs' | 'isUnread'> {
  readonly toMs: number;
  readonly isOver: boolean;
  /** The end of the steps that agents have reported. */
  readonly reportedMs: number;
}

/** Takes the period from users' requests if they show it, so that all monitors of a service give the same figures. */
export function judgeOutage(
  rows: readonly TrafficRow[],
  { failedAtMs, toMs, isOver, reportedMs, isUnread }: NoticedOutage,
): UsersFound | null {
  // The newest step may hold only its first second.
  const completeMs = Math.min(reportedMs, rows.at(-1)?.at.getTime() ?? 0);
  const steps = [...Map.groupBy(rows, ({ at }) => at.getTime())]
    .filter(([atMs]) => atMs < completeMs)
    .map(([atMs, stages]) => ({ ...sumTraffic(stages), atMs }));
  const noticedUntilMs = Math.min(Math.ceil(toMs / TRAFFIC_STEP_MS) * TRAFFIC_STEP_MS, reportedMs);
  const isAllRead = !hasUnreadSteps(rows, failedAtMs, noticedUntilMs);
  // A good step follows the period, or a good check lies in its last one.
  const isCounted = (untilMs: number): boolean =>
    isAllRead && (untilMs < completeMs || (untilMs === noticedUntilMs && toMs <= completeMs));
  const judge = (fromMs: number, untilMs: number): UsersFound | null =>
    judgeUsers(
      rows.filter(({ at }) => at.getTime() + TRAFFIC_STEP_MS > fromMs - BEFORE_MS),
      {
        failedAtMs: fromMs,
        untilMs,
        isUnread,
        end: isOver ? { isCounted: isCounted(untilMs) } : null,
      },
    );
  const harmed = findHarmedPeriod(steps, { fromMs: failedAtMs, toMs });
  const found =
    harmed &&
    (isOver
      ? judge(harmed.fromMs, harmed.toMs)
      : judge(Math.min(harmed.fromMs, failedAtMs), noticedUntilMs));
  return found?.code === 'users_affected' ? found : judge(failedAtMs, noticedUntilMs);
}

/** `rows` are the steps before and during the failure, in the order of time. */
export function judgeUsers(
  rows: readonly TrafficRow[],
  { failedAtMs, untilMs, isUnread, end = null }: Failure,
): UsersFound | null {
  const endOf = ({ at }: TrafficRow): number => at.getTime() + TRAFFIC_STEP_MS;
  const last = rows.at(-1);
  if (last === undefined) return null;
  // An agent reports a step's first second with the step before, so the newest may be only that.
  const during = rows.filter(
    (row) => endOf(row) > failedAtMs && endOf(row) <= untilMs && row.at < last.at,
  );
  const isAllRead = !isUnread && !hasUnreadSteps(rows, failedAtMs, untilMs);
  const found = usersFound(
    sumTraffic(during),
    sumTraffic(rows.filter((row) => endOf(row) <= failedAtMs)),
    isAllRead ? sumTraffic(during.filter(({ at }) => at.getTime() >= failedAtMs)) : null,
    end,
  );
  if (isAllRead || found?.code === 'users_affected') return found;
  const detail =
    found === null
      ? "Users' requests could not be read"
      : `${found.detail}; others could not be read`;
  return { code: 'users_figures', detail };
}

/** Whether a stage that was in use lacks steps, as the metrics of a dead process do. The newest may be under way. */
function hasUnreadSteps(rows: readonly TrafficRow[], fromMs: number, untilMs: number): boolean {
  const used = rows.filter(
    ({ at, requests }) =>
      requests > 0 && at.getTime() >= fromMs - MINUTE_MS && at.getTime() < untilMs,
  );
  const [first, end] = [
    Math.ceil(fromMs / TRAFFIC_STEP_MS),
    Math.floor(untilMs / TRAFFIC_STEP_MS) - 1,
  ];
  return [...new Set(used.map(({ stage }) => stage))].some((stage) => {
    const steps = rows
      .filter((row) => row.stage === stage)
      .map(({ at }) => at.getTime() / TRAFFIC_STEP_MS);
    return new Set(steps.filter((step) => step >= first && step < end)).size < end - first;
  });
}
