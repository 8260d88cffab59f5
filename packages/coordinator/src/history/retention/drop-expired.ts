/**
 * Drops expired data: raw rounds, results and their batches, minute and hour rollups, delivered or
 * abandoned notifications, and unneeded checkpoints. Incident evidence is copied out first, and log
 * leaves are never dropped. The periods are in `platform/retention-periods.ts`.
 *
 * Results are dropped before rounds, because the rounds record which results existed. Checkpoints
 * follow batches, because the remaining batches determine which are needed.
 */
import { expireCaptures } from '../screenshots/index.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { backfillTimelines } from '../timeline/backfill.ts';
import { archiveTiles } from '../rollups/archive-log.ts';
import { dropPackedBatches } from '../rollups/pack-log.ts';
import { deleteRollupBlocks } from '../rollups/rollup-blocks-table.ts';
import {
  DAY_MS,
  deleteFromDefault,
  dropPartition,
  firstUuidOf,
  isInDefault,
  lockForDrop,
  lockPartitions,
  selectExpired,
  type PartitionedTable,
} from '../../platform/store/partitions.ts';
import {
  deleteBatches,
  deleteDone,
  deleteDueHours,
  keepPacked,
  keepResults,
  keepRounds,
  selectNeededRounds,
  sweepCheckpoints,
  type Pending,
} from './retention-table.ts';
import type { Retention } from '../../platform/retention-periods.ts';

const ROWS_AT_ONCE = 5_000;
const TILES_AT_ONCE = 100;
/** Five minutes of a busy log (140 leaves a second), which takes a second to scan. */
const HEADS_AT_ONCE = 300;

/** How long rounds wait for a conversion that fails. Without a limit, one monitor could fill the disk. */
const GRACE_DAYS = 7;

const KEEP = {
  result: keepResults,
  round: keepRounds,
  round_block: keepPacked,
} as const satisfies Partial<Record<PartitionedTable, typeof keepRounds>>;

/** The first fully retained day, in days since the epoch. */
const firstKeptDay = (nowMs: number, days: number): number => Math.floor(nowMs / DAY_MS) - days;

/** When that day began, in ms. */
export const firstKeptMs = (nowMs: number, days: number): number =>
  firstKeptDay(nowMs, days) * DAY_MS;

/**
 * Returns how many partitions were dropped. Days with `pending` work wait for a later run.
 * Several coordinators can run it concurrently.
 */
export async function applyRetention(
  database: Database,
  { rawDays, minuteDays, hourDays, deliveryDays }: Retention,
  nowMs: number,
  pending: Pending = {},
): Promise<number> {
  const expiries = [
    { table: 'result', days: rawDays },
    { table: 'round', days: rawDays },
    { table: 'round_block', days: rawDays },
    { table: 'rollup_minute', days: minuteDays },
    { table: 'verdict_minute', days: minuteDays },
    { table: 'rollup_hour', days: hourDays },
    { table: 'verdict_hour', days: hourDays },
    { table: 'traffic_step', days: minuteDays },
    { table: 'traffic_hour', days: hourDays },
  ] as const;
  const cutoffDay = (table: PartitionedTable, days: number): number =>
    Math.min(firstKeptDay(nowMs, days), firstKeptDay(pending[table] ?? Infinity, 1));
  // Only the rounds of an earlier release say exactly when each verdict applied.
  const expiring = await selectExpired(database, 'round', cutoffDay('round', rawDays));
  const hasFailed = expiring.length > 0 && (await backfillTimelines(database)).size > 0;
  let dropped = 0;
  for (const { table, days } of expiries) {
    const isNeeded = hasFailed && (table === 'round' || table === 'round_block');
    dropped += await expire(database, table, cutoffDay(table, days + (isNeeded ? GRACE_DAYS : 0)));
  }
  // A late result rebuilds its day from the hours, so those stay as long as the minutes.
  const minutesMs = cutoffDay('rollup_minute', minuteDays) * DAY_MS;
  const hoursMs = Math.min(minutesMs, cutoffDay('rollup_hour', hourDays) * DAY_MS);
  await inParts(database, ROWS_AT_ONCE, (tx, n) => deleteRollupBlocks(tx, 'minute', minutesMs, n));
  await inParts(database, ROWS_AT_ONCE, (tx, n) => deleteRollupBlocks(tx, 'hour', hoursMs, n));
  await deleteDueHours(database, cutoffDay('round', rawDays) * DAY_MS);
  // Allow an extra day, because these rows are dated by the database's clock.
  const beforeMs = (days: number): number => firstKeptMs(nowMs, days + 1);
  // Batches wait for their results: only dropping those shows which batches are evidence.
  const rawBeforeMs = (cutoffDay('result', rawDays) - 1) * DAY_MS;
  await inParts(database, ROWS_AT_ONCE, (tx, n) => deleteBatches(tx, rawBeforeMs, n));
  await inParts(database, TILES_AT_ONCE, (tx, n) => dropPackedBatches(tx, rawBeforeMs, n));
  await inParts(database, HEADS_AT_ONCE, (tx, n) => sweepCheckpoints(tx, rawBeforeMs, n));
  await inParts(database, ROWS_AT_ONCE, (tx, n) => deleteDone(tx, beforeMs(deliveryDays), n));
  await expireCaptures(database, nowMs);
  return dropped;
}

/** Shrinks the part of the log whose batches `applyRetention` has dropped. */
export async function archiveLog(database: Database): Promise<void> {
  await inParts(database, TILES_AT_ONCE, archiveTiles);
}

async function expire(
  database: Database,
  table: PartitionedTable,
  cutoffDay: number,
): Promise<number> {
  let dropped = 0;
  for (const day of await selectExpired(database, table, cutoffDay)) {
    await underLock(database, async (tx) => {
      await lockPartitions(tx, table);
      await keepEvidence(tx, table, day + 1, day * DAY_MS);
      await lockForDrop(tx, table);
      await dropPartition(tx, table, day);
    });
    dropped += 1;
  }
  if (!(await isInDefault(database, table, cutoffDay))) return dropped;
  await underLock(database, async (tx) => {
    await lockPartitions(tx, table);
    await keepEvidence(tx, table, cutoffDay, 0);
    await deleteFromDefault(tx, table, cutoffDay);
  });
  return dropped;
}

/**
 * Runs before the table is locked, so that the copy blocks no queries. Rows that arrive in between
 * are late or foreign, and were never counted.
 */
async function keepEvidence(
  tx: Queryable,
  table: PartitionedTable,
  beforeDay: number,
  sinceMs: number,
): Promise<void> {
  if (!(table === 'result' || table === 'round' || table === 'round_block')) return;
  await KEEP[table](tx, await selectNeededRounds(tx, sinceMs), firstUuidOf(beforeDay));
}

/** Repeats `work` in short transactions until it handles fewer than `limit` rows. */
async function inParts(
  database: Database,
  limit: number,
  work: (tx: Queryable, limit: number) => Promise<number>,
): Promise<void> {
  let done = limit;
  while (done === limit) done = await underLock(database, (tx) => work(tx, limit));
}

/** Waits for the lock: in a large network rollups hold it most of the time, and a skipped run leaves a day on disk. */
function underLock<T>(database: Database, work: (tx: Queryable) => Promise<T>): Promise<T> {
  return database.transaction(async (tx) => {
    await lock(tx, 'history');
    return work(tx);
  });
}
