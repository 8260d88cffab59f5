/**
 * Drops expired data: raw rounds, results and their batches, minute and hour rollups, delivered or
 * abandoned notifications, and unneeded checkpoints. Incident evidence is copied out first, and log
 * leaves are never dropped. The periods are in `platform/retention-periods.ts`.
 *
 * Checkpoints follow batches, because the remaining batches determine which are needed.
 */
import { expireCaptures } from '../screenshots/index.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { archiveTiles } from '../rollups/archive-log.ts';
import { dropPackedBatches } from '../rollups/pack-log.ts';
import { deleteRollupBlocks } from '../../platform/store/rollups/index.ts';
import { deleteDueHours, keepRounds } from '../../platform/store/rounds/index.ts';
import {
  DAY_MS,
  deleteFromDefault,
  dropPartition,
  firstUuidOf,
  isInDefault,
  lockForDrop,
  lockPartitions,
  PARTITIONED,
  selectExpired,
  type Holding,
  type PartitionedTable,
} from '../../platform/store/partitions.ts';
import {
  deleteBatches,
  deleteDone,
  selectNeededRounds,
  sweepCheckpoints,
  type Pending,
} from './retention-table.ts';
import type { Retention } from '../../platform/retention-periods.ts';

const ROWS_AT_ONCE = 5_000;
const TILES_AT_ONCE = 100;
/** Five minutes of a busy log (140 leaves a second), which takes a second to scan. */
const HEADS_AT_ONCE = 300;

const RAW_TABLES = PARTITIONED.flatMap(({ table, holds }) => (holds === 'raw' ? table : []));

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
  const kept = {
    raw: rawDays,
    minute: minuteDays,
    hour: hourDays,
    trafficStep: minuteDays,
    trafficHour: hourDays,
  };
  const cutoffDay = (data: Holding): number =>
    Math.min(firstKeptDay(nowMs, kept[data]), firstKeptDay(pending[data] ?? Infinity, 1));
  let dropped = 0;
  for (const { table, holds } of PARTITIONED)
    dropped += await expire(database, table, cutoffDay(holds));
  // A late result rebuilds its day from the hours, so those stay as long as the minutes.
  const minutesMs = cutoffDay('minute') * DAY_MS;
  const hoursMs = Math.min(minutesMs, cutoffDay('hour') * DAY_MS);
  await inParts(database, ROWS_AT_ONCE, (tx, n) => deleteRollupBlocks(tx, 'hour', minutesMs, n));
  await inParts(database, ROWS_AT_ONCE, (tx, n) => deleteRollupBlocks(tx, 'day', hoursMs, n));
  await deleteDueHours(database, cutoffDay('raw') * DAY_MS);
  // Allow an extra day, because these rows are dated by the database's clock.
  const beforeMs = (days: number): number => firstKeptMs(nowMs, days + 1);
  // Batches wait for their results: only dropping those shows which batches are evidence.
  const rawBeforeMs = (cutoffDay('raw') - 1) * DAY_MS;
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
  if (!RAW_TABLES.includes(table)) return;
  await keepRounds(tx, table, await selectNeededRounds(tx, sinceMs), firstUuidOf(beforeDay));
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
