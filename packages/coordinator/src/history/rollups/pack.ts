/**
 * Packs rounds and results into blocks once their hour is rolled up, and unpacks them for late
 * results.
 *
 *     hour rolled up   -> due
 *     due              -> stays in rows while the monitor has few newer rounds
 *                      -> packed: the rows are replaced by one block in one transaction
 *     late result      -> its minute is dirty; the hour is unpacked for the rollup, and due again
 *
 * Even after a crash, an hour is either in rows or in its block. Hours written by older releases
 * start out due and follow the same steps.
 */
import { uuid7Time } from '@trustmonitor/protocol';
import { tryLock } from '../../platform/store/advisory-locks.ts';
import { packHour } from '../../platform/store/blocks/block.ts';
import {
  deleteBlocks,
  hourOf,
  insertBlocks,
  unpackBlock,
  type MonitorHour,
} from '../../platform/store/blocks/blocks-table.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import type { MonitorBucket } from './rollups-table.ts';
import { grouped } from './summary.ts';
import { lockMonitors, type Shards } from './share-table.ts';
import { FULL_SPEED, repeatStep } from './steps.ts';
import { packNextTile } from './pack-log.ts';
import {
  insertDueHours,
  restoreRows,
  selectDueHours,
  selectHoursToUnpack,
  takeDueHours,
  takeResults,
  takeRounds,
} from './packing-table.ts';

/** At a 30 s interval, an hour is 130 kB of rows. */
const HOURS_AT_ONCE = 16;
const MINUTE_MS = 60_000;
/**
 * Minutes this recent need no unpacking: the last hour and the newest `ROUNDS_IN_ROWS` rounds are
 * always in rows.
 */
const NEW_MS = 10 * MINUTE_MS;
/** Delay before repacking, because more late results may follow. */
const SETTLES_MS = 10 * MINUTE_MS;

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
}

/** Packs some of the due hours. Returns how many were examined; 0 if none is due. */
async function packSome(
  tx: Queryable,
  nowMs: number,
  shards: Shards,
  isLegacy: boolean,
): Promise<number> {
  const due = await selectDueHours(tx, new Date(nowMs), HOURS_AT_ONCE, shards);
  const looked = due.length;
  if (looked === 0) return 0;
  await lockMonitors(
    tx,
    due.map(({ monitor }) => monitor),
  );
  const hours = await takeDueHours(tx, due, new Date(nowMs));
  if (hours.length === 0) return looked;
  await unpack(tx, hours);
  const rounds = await takeRounds(tx, hours);
  if (rounds.length === 0) return looked;
  const results = await takeResults(
    tx,
    rounds.map(({ id }) => id),
  );
  const placeOf = new Map(rounds.map((round) => [round.id, keyOf(round)]));
  const resultsOf = grouped(results, ({ round }) => placeOf.get(round) ?? '');
  const blocks = [];
  for (const [place, own] of grouped(rounds, keyOf)) {
    const ownResults = resultsOf.get(place) ?? [];
    const [monitor = '', hour] = place.split(' ');
    blocks.push({
      monitor,
      hour: new Date(Number(hour)),
      ids: own.map(({ id }) => id),
      warned: ownResults.some(({ leaf }) => leaf.includes('"warnings":[{')),
      ...(await packHour(own, ownResults, isLegacy)),
    });
  }
  await insertBlocks(tx, blocks);
  return looked;
}

const keyOf = ({ monitor, id }: { readonly monitor: string; readonly id: string }): string =>
  `${monitor} ${hourOf(uuid7Time(id)).getTime()}`;

export const mayBePacked = ({ at }: MonitorBucket, nowMs: number): boolean =>
  at.getTime() <= nowMs - NEW_MS;

/** Restores the rows that the rollup of these minutes will read. */
export async function unpackFor(
  tx: Queryable,
  minutes: readonly MonitorBucket[],
  nowMs: number,
): Promise<void> {
  if (minutes.length === 0) return;
  const hours = await selectHoursToUnpack(
    tx,
    minutes.map(({ monitor, at }) => ({ monitor, hour: hourOf(at.getTime()) })),
  );
  for (let at = 0; at < hours.length; at += HOURS_AT_ONCE) {
    const some = hours.slice(at, at + HOURS_AT_ONCE);
    await unpack(tx, some);
    await insertDueHours(tx, some, new Date(nowMs + SETTLES_MS));
  }
}

async function unpack(tx: Queryable, hours: readonly MonitorHour[]): Promise<void> {
  for (const block of await deleteBlocks(tx, hours)) {
    await restoreRows(tx, await unpackBlock(tx, block));
  }
}
