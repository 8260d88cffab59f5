/**
 * Packs rounds and results into blocks once their hour is rolled up.
 *
 *     hour rolled up   -> due
 *     due              -> packed: its block is written from the journal and the rows, which are deleted
 *     late result      -> a row. Its minute and hour are rolled up again, and the block is written again with it
 *
 * Hours written by older releases start out due and follow the same steps.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import { grouped } from '../../platform/runtime/grouped.ts';
import { tryLock } from '../../platform/store/advisory-locks.ts';
import { packHour } from '../../platform/store/blocks/block.ts';
import {
  readBlocks,
  upsertBlocks,
  type MonitorHour,
  type NewBlock,
} from '../../platform/store/blocks/blocks-table.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import {
  bucketKey,
  bucketKeyOf,
  mergeRounds,
  selectLooseRounds,
} from '../../platform/store/whole-rounds.ts';
import { lockMonitors, type Shards } from './share-table.ts';
import { FULL_SPEED, repeatStep } from './steps.ts';
import { packNextTile } from './pack-log.ts';
import { selectBatchPlaces, selectDueHours, takeDueHours, takeRows } from './packing-table.ts';
import { trimJournal } from './trim-journal.ts';

/** A round takes about 2 kB of memory. Smaller steps read each row of the journal more often. */
const AT_ONCE = { hours: 64, rounds: 5_000 };

/** Alternates between due rounds and log tiles, which any coordinator may pack. `isLegacy`: see `packHour`. */
export async function packDue(
  database: Database,
  nowMs: number,
  { pace = FULL_SPEED, shards = null as Shards, isLegacy = false } = {},
): Promise<void> {
  await repeatStep(database, pace, async (tx) => {
    const hours = await packSome(tx, nowMs, shards, isLegacy);
    const hasTile = (await tryLock(tx, 'tiles')) && (await packNextTile(tx, nowMs, isLegacy));
    return hours + Number(hasTile);
  });
  await trimJournal(database);
}

/** Packs some of the due hours. Returns how many were examined; 0 if none is due. */
async function packSome(
  tx: Queryable,
  nowMs: number,
  shards: Shards,
  isLegacy: boolean,
): Promise<number> {
  const due = await selectDueHours(tx, new Date(nowMs), AT_ONCE, shards);
  const looked = due.length;
  if (looked === 0) return 0;
  await lockMonitors(
    tx,
    due.map(({ monitor }) => monitor),
  );
  const hours = await takeDueHours(tx, due, new Date(nowMs));
  if (hours.length > 0) await packHours(tx, hours, isLegacy);
  return looked;
}

async function packHours(
  tx: Queryable,
  hours: readonly MonitorHour[],
  isLegacy: boolean,
): Promise<void> {
  const buckets = hours.map(({ monitor, hour }) => ({ monitor, at: hour }));
  const found = await selectLooseRounds(tx, buckets, HOUR_MS);
  for await (const packed of readBlocks(tx, hours)) found.push(...packed);
  if (found.length === 0) return;
  const all = mergeRounds(found, await takeRows(tx, found));
  const digests = new Set(all.flatMap(({ results }) => results.map(({ batch }) => batch)));
  const places = await selectBatchPlaces(tx, [...digests]);
  const roundsOf = grouped(all, ({ round }) => bucketKeyOf(round, HOUR_MS));
  const blocks: NewBlock[] = [];
  for (const bucket of buckets) {
    const own = roundsOf.get(bucketKey(bucket));
    if (own === undefined) continue;
    const rounds = own.map(({ round }) => round);
    const results = own
      .flatMap((whole) => whole.results)
      .map((result) => ({ ...result, batch: places.get(result.batch) ?? result.batch }));
    blocks.push({
      monitor: bucket.monitor,
      hour: bucket.at,
      ids: rounds.map(({ id }) => id),
      warned: results.some(({ leaf }) => leaf.includes('"warnings":[{')),
      ...(await packHour(rounds, results, isLegacy)),
    });
  }
  await upsertBlocks(tx, blocks);
}
