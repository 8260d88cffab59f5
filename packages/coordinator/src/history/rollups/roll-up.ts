/**
 * Rounds -> minutes -> hours -> days.
 *
 *     minute noted by a commit     -> minute written, its hour and day due
 *     hour due, and over           -> its minutes' block written, and the hour from that
 *     day due, over, no hour due   -> day written from its hours
 *
 * Once an hour is written, its rounds are packed (`pack-rounds.ts`). Each coordinator does this for its
 * shards (`share-table.ts`).
 *
 * A bucket is always rebuilt from all its parts, so rollups are idempotent and a late result only
 * makes its minute dirty again. The commit just records which minutes it wrote to, in one row.
 * Incrementing buckets in the commit would also be exactly-once, but would add a minute, hour and
 * day update per result to the transaction that everything waits for.
 *
 * A due bucket is read from its parts until it is written (`store/rollups/read.ts`), so readers never see the
 * delay.
 */
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { FULL_SPEED, type Pace } from '../../platform/offload/task.ts';
import type { Retention } from '../../platform/retention-periods.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { selectWholeSince } from '../../platform/store/partitions.ts';
import {
  deleteClosedSheets,
  deleteNotes,
  packParts,
  replaceRows,
  selectDirtyMinutes,
  selectDueBuckets,
  selectParts,
  storeMinutes,
  takeDue,
  WIDTH_MS,
  type CoarseLevel,
} from '../../platform/store/rollups/index.ts';
import {
  bucketKey,
  bucketKeyOf,
  insertDueHours,
  selectMinuteRounds,
  type MonitorBucket,
} from '../../platform/store/rounds/index.ts';
import type { Shards } from '../../platform/store/shards.ts';
import { lockMonitors } from './share-table.ts';
import { repeatStep, runStep } from './steps.ts';
import { sumMinute, sumParts } from './sums.ts';

/** A minute's rounds close shortly after it ends. Later results make it dirty again. */
const MINUTE_SETTLES_MS = 15_000;
/** The last hour is not packed, and late results seldom make a bucket due again. */
const COARSE_SETTLES_MS = { hour: 65 * MINUTE_MS, day: 75 * MINUTE_MS };

/** Enough for a whole minute (two for each commit), so that no monitor's minute is built twice. */
const NOTES_AT_ONCE = 5_000;
/** Per transaction. An hour is built from sixty times as many rows as a minute. */
const MINUTES_AT_ONCE = 500;
const COARSE_AT_ONCE = 250;

type RollupRetention = Pick<Retention, 'rawDays' | 'minuteDays'>;

/** Earlier minutes can be rolled up. */
export const firstOpenMinute = (nowMs: number): Date =>
  new Date(Math.floor((nowMs - MINUTE_SETTLES_MS) / MINUTE_MS) * MINUTE_MS);

/** Updates all rollups to `nowMs`, unless retention is running. Returns how many buckets were written. */
export async function rollUp(
  database: Database,
  kept: RollupRetention,
  nowMs: number,
): Promise<number> {
  const minutes = await rollUpMinutes(database, kept, nowMs, FULL_SPEED);
  return minutes + (await rollUpCoarse(database, nowMs, FULL_SPEED));
}

/**
 * A minute is rebuilt only while raw rows and minutes are kept for its whole day, and the day before: a
 * result that comes later than that stays raw. Notes are deleted last, so an interrupted pass is repeated.
 */
export async function rollUpMinutes(
  database: Database,
  { rawDays, minuteDays }: RollupRetention,
  nowMs: number,
  pace: Pace,
  shards: Shards = null,
): Promise<number> {
  const keptSinceMs = Math.floor(nowMs / DAY_MS - Math.min(rawDays, minuteDays) + 1) * DAY_MS;
  // Retention may be behind the clock, as after a week switched off.
  const since = new Date(Math.min(keptSinceMs, await selectWholeSince(database)));
  const range = { since, before: firstOpenMinute(nowMs), until: new Date(nowMs + DAY_MS) };
  let written = 0;
  for (;;) {
    const { notes, minutes } = await selectDirtyMinutes(database, range, NOTES_AT_ONCE, shards);
    if (notes.length === 0) return written;
    for (let at = 0; at < minutes.length; at += MINUTES_AT_ONCE) {
      const chunk = minutes.slice(at, at + MINUTES_AT_ONCE);
      const count = await runStep(database, (tx) => rollMinutes(tx, chunk));
      written += count;
      if (count === 0 || !(await pace())) return written;
    }
    await deleteNotes(database, notes, since);
  }
}

export async function rollUpCoarse(
  database: Database,
  nowMs: number,
  pace: Pace,
  shards: Shards = null,
): Promise<number> {
  const hours = await repeatStep(database, pace, (tx) => rollCoarse(tx, 'hour', nowMs, shards));
  await repeatStep(database, pace, deleteClosedSheets);
  return hours + (await repeatStep(database, pace, (tx) => rollCoarse(tx, 'day', nowMs, shards)));
}

async function rollMinutes(tx: Queryable, minutes: readonly MonitorBucket[]): Promise<number> {
  const monitors = minutes.map(({ monitor }) => monitor);
  await lockMonitors(tx, monitors);
  const rounds = await selectMinuteRounds(tx, minutes);
  const roundsOf = Map.groupBy(rounds, ({ round }) => bucketKeyOf(round, MINUTE_MS));
  const sums = await mapInSlices(minutes, (minute) => {
    const own = roundsOf.get(bucketKey(minute));
    return own === undefined ? [] : { monitor: minute.monitor, at: minute.at, ...sumMinute(own) };
  });
  await storeMinutes(tx, sums.flat());
  return minutes.length;
}

async function rollCoarse(
  tx: Queryable,
  level: CoarseLevel,
  nowMs: number,
  shards: Shards,
): Promise<number> {
  const lastStart = new Date(nowMs - WIDTH_MS[level] - COARSE_SETTLES_MS[level]);
  const due = await selectDueBuckets(tx, level, { lastStart, limit: COARSE_AT_ONCE, shards });
  if (due.length === 0) return 0;
  await lockMonitors(
    tx,
    due.map(({ monitor }) => monitor),
  );
  const buckets = await takeDue(tx, level, await selectParts(tx, level, due));
  if (buckets.length === 0) return 0;
  await replaceRows(tx, level, await mapInSlices(buckets, sumParts));
  if (level === 'hour') {
    await packParts(tx, level, buckets);
    const hours = buckets.map(({ monitor, at }) => ({ monitor, hour: at }));
    await insertDueHours(tx, hours);
  }
  return buckets.length;
}
