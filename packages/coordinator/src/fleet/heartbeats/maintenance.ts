/**
 * A job may be stopped for maintenance, so a deadline that maintenance touches starts again at its end.
 * That happens once after each ping: otherwise a nightly window would hide a dead job permanently.
 */
import type { Span } from '@trustmonitor/evidence';
import type { Queryable } from '../../platform/store/database.ts';
import { NEXT_PING_MS, dueAfter, type Expected } from './expected.ts';
import {
  selectMaintenanceSince,
  type StoredHeartbeat,
  type WatchedHeartbeat,
} from './heartbeats-table.ts';

type Deadlines = Pick<StoredHeartbeat, 'dueAtMs' | 'runDueAtMs'>;

/** Pure. `windows` neither overlap nor touch. */
export function extendDeadlines(
  expected: Expected,
  { dueAtMs, runDueAtMs }: Deadlines,
  windows: readonly Span[],
): Deadlines {
  // A rare job whose ping was not due in the window keeps its deadline, or its alert would be days late.
  const isFrequent = 'periodMs' in expected && expected.periodMs <= NEXT_PING_MS;
  const extend = (deadlineMs: number): number => {
    const ends = windows
      .filter(
        ({ fromMs, toMs }) =>
          fromMs < deadlineMs && (isFrequent || toMs > deadlineMs - expected.graceMs),
      )
      .map(({ toMs }) => dueAfter(expected, toMs));
    return Math.max(deadlineMs, ...ends);
  };
  return { dueAtMs: extend(dueAtMs), runDueAtMs: runDueAtMs === null ? null : extend(runDueAtMs) };
}

/** Whether only our own downtime excuses the missing ping: see `planWarning`. */
export function isWarningDue(
  expected: Expected,
  { warnAtMs, lastOkAtMs }: Pick<WatchedHeartbeat, 'warnAtMs' | 'lastOkAtMs'>,
  windows: readonly Span[],
  nowMs: number,
): boolean {
  if (warnAtMs === null || warnAtMs >= nowMs) return false;
  // A coordinator of the previous release leaves `warnAtMs` when it takes a ping.
  const dueAtMs = lastOkAtMs === null ? warnAtMs : dueAfter(expected, lastOkAtMs);
  return extendDeadlines(expected, { dueAtMs, runDueAtMs: null }, windows).dueAtMs < nowMs;
}

/** The maintenance that may extend the deadlines that have passed, by monitor. */
export async function readMaintenance(
  db: Queryable,
  heartbeats: ReadonlyMap<string, Deadlines & { readonly warnAtMs?: number | null }>,
  nowMs: number,
): Promise<ReadonlyMap<string, readonly Span[]>> {
  const overdue = [...heartbeats]
    .filter(
      ([, { dueAtMs, runDueAtMs, warnAtMs }]) =>
        Math.min(dueAtMs, runDueAtMs ?? Infinity, warnAtMs ?? Infinity) < nowMs,
    )
    .map(([monitor]) => monitor);
  return Map.groupBy(await selectMaintenanceSince(db, overdue), ({ monitor }) => monitor);
}
