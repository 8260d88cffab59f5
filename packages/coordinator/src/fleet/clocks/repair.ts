/**
 * Repairs what a clock that was ahead has left: working state that would wait for its time to come.
 * History and signed documents keep their dates.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Database } from '../../platform/store/database.ts';
import { isLocked } from '../../platform/store/faults.ts';
import { ownTables } from '../../platform/store/migrate.ts';
import { hasSignsOfLifeAfter, settleAllCohorts } from '../../platform/store/signs-of-life.ts';
import {
  clampColumns,
  clampStates,
  hasFutureTimes,
  pullDeadlines,
  reopenSlaMonths,
  selectClockDefaults,
  setNetworkDefaults,
} from './repair-table.ts';

/** Coordinators' clocks may differ by this much, and it delays a round no longer. */
const SLACK_MS = 30_000;

const timesAt = (nowMs: number) => ({ now: new Date(nowMs), limit: new Date(nowMs + SLACK_MS) });

export async function repairFutureTimes(
  database: Database,
  nowMs: number,
  log: Logger,
): Promise<void> {
  const times = timesAt(nowMs);
  const hasFutureRounds = await hasSignsOfLifeAfter(database, times.limit.getTime());
  if (!hasFutureRounds && !(await hasFutureTimes(database, times))) return;
  const rows = await database.transaction(async (tx) => {
    await settleAllCohorts(tx);
    const today = new Date(Math.floor(nowMs / DAY_MS) * DAY_MS);
    await reopenSlaMonths(tx, today, times);
    await pullDeadlines(tx, times);
    return (await clampStates(tx, times)) + (await clampColumns(tx, times));
  });
  log.warn({ rows }, 'repaired times that were stored in the future');
}

/** After a step of the database's clock alone. States keep their deadlines, which the coordinator has dated rightly. */
export async function repairDefaults(
  database: Database,
  nowMs: number,
  log: Logger,
): Promise<void> {
  const times = timesAt(nowMs);
  if (!(await hasFutureTimes(database, times))) return;
  const rows = await database.transaction((tx) => clampColumns(tx, times));
  log.warn({ rows }, 'repaired times that were stored in the future');
}

/**
 * Turns each `default now()` of the migrations into the network's time. If a table is locked, as
 * by a backup, that waits for the next start.
 */
export async function dateByNetworkTime(database: Database): Promise<void> {
  const columns = await selectClockDefaults(database, await ownTables());
  if (columns.length === 0) return;
  try {
    await database.transaction((tx) => setNetworkDefaults(tx, columns));
  } catch (error) {
    if (!isLocked(error)) throw error;
  }
}
