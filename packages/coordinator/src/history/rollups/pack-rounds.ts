/**
 * Packs rounds and results into blocks once their hour is rolled up.
 *
 *     hour rolled up   -> due
 *     due              -> packed: its block is written from the journal and the rows, which are deleted
 *     late result      -> a row. Its minute and hour are rolled up again, and the block is written again with it
 *
 * Hours written by older releases start out due and follow the same steps.
 */
import { FULL_SPEED } from '../../platform/offload/task.ts';
import { tryLock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { packDueHours, selectDueHours, trimJournal } from '../../platform/store/rounds/index.ts';
import type { Shards } from '../../platform/store/shards.ts';
import { packNextTile } from './pack-log.ts';
import { lockMonitors } from './share-table.ts';
import { repeatStep } from './steps.ts';

/**
 * A round takes about 2 kB of memory. A row of the journal has rounds of up to several hundred neighbouring monitors, and
 * is decompressed again in each step that has one of them. So a large network spends memory on larger steps.
 */
const AT_ONCE = { small: { hours: 64, rounds: 5_000 }, large: { hours: 512, rounds: 10_000 } };

/** Alternates between due rounds and log tiles, which any coordinator may pack. */
export async function packDue(
  database: Database,
  nowMs: number,
  { pace = FULL_SPEED, shards = null as Shards, isLarge = false } = {},
): Promise<void> {
  await repeatStep(database, pace, async (tx) => {
    const hours = await packSome(tx, nowMs, shards, isLarge);
    const hasTile = (await tryLock(tx, 'tiles')) && (await packNextTile(tx, nowMs));
    return hours + Number(hasTile);
  });
  await trimJournal(database);
}

/** Packs some of the due hours. Returns how many were examined; 0 if none is due. */
async function packSome(
  tx: Queryable,
  nowMs: number,
  shards: Shards,
  isLarge: boolean,
): Promise<number> {
  const limit = isLarge ? AT_ONCE.large : AT_ONCE.small;
  const due = await selectDueHours(tx, new Date(nowMs), limit, shards);
  if (due.length === 0) return 0;
  await lockMonitors(
    tx,
    due.map(({ monitor }) => monitor),
  );
  await packDueHours(tx, due, new Date(nowMs));
  return due.length;
}
