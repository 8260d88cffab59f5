/**
 * Reads rounds with all their results, whether they are rows, in the journal or in blocks.
 *
 * Data only moves into blocks, so a reader that takes those last misses nothing. It may see a round twice.
 */
import { HOUR_MS, MINUTE_MS, uuid7Time, type Result } from '@trustmonitor/protocol';
import { plainArray, textArray, timeArray } from '../arrays.ts';
import type { Queryable } from '../database.ts';
import { hourOf, readBlocks, readReported } from './blocks-table.ts';
import { LONGEST_STEADY_MS, selectJournalled, selectJournalledTimes } from './journal-table.ts';
import { ROUND_COLUMNS } from './rounds.ts';
import { epochMs } from '../sql-time.ts';
import {
  chooseResults,
  type ReportedRound,
  type StoredRound,
  type UnpackedResult,
  type WholeRound,
} from './stored-round.ts';

/** A bucket of one monitor, identified by its start time. */
export interface MonitorBucket {
  readonly monitor: string;
  readonly at: Date;
}

export const bucketKey = ({ monitor, at }: MonitorBucket): string => `${monitor} ${at.getTime()}`;

/** The `bucketKey` of a round's minute or hour. */
export const bucketKeyOf = ({ monitor, id }: StoredRound, widthMs: number): string =>
  `${monitor} ${Math.floor(uuid7Time(id) / widthMs) * widthMs}`;

/** The rounds of these minutes. */
export async function selectMinuteRounds(
  db: Queryable,
  minutes: readonly MonitorBucket[],
): Promise<WholeRound[]> {
  const found = await selectLooseRounds(db, minutes, MINUTE_MS);
  const wanted = new Set(minutes.map(bucketKey));
  // Even the current hour may be packed, if the clock was set back.
  const hours = minutes.map(({ monitor, at }) => ({ monitor, hour: hourOf(at.getTime()) }));
  for await (const packed of readBlocks(db, hours)) {
    found.push(...packed.filter(({ round }) => wanted.has(bucketKeyOf(round, MINUTE_MS))));
  }
  return withResultRows(db, found);
}

/** One monitor's rounds of these hours, some at a time. A round that was packed meanwhile comes twice. */
export async function* readHourRounds(
  db: Queryable,
  monitor: string,
  hoursMs: readonly number[],
): AsyncGenerator<readonly ReportedRound[]> {
  if (hoursMs.length === 0) return;
  const hours = [...new Set(hoursMs)].map((atMs) => ({ monitor, at: new Date(atMs) }));
  yield await withResultRows(db, await selectLooseRounds(db, hours, HOUR_MS));
  yield* readReported(
    db,
    hours.map(({ at }) => ({ monitor, hour: at })),
  );
}

/** The rounds that closed after `since`, except those of `olderHours`, which cost far less to read from their rollups. */
export async function selectClosedSince(
  db: Queryable,
  monitors: readonly string[],
  since: Date,
): Promise<{ rounds: WholeRound[]; olderHours: MonitorBucket[] }> {
  // Rounds are stored by their opening time, and last less than an hour.
  const { rows } = await db.query<StoredRound>(
    `select ${ROUND_COLUMNS} from round
      where monitor = any($1::text[]) and closed_at > $2 and id >= uuid7_floor($2::timestamptz - interval '1 hour')`,
    [monitors, since],
  );
  const range = { fromMs: since.getTime() - LONGEST_STEADY_MS, beforeMs: Infinity };
  const journalled = await selectJournalled(db, monitors, range);
  const loose = await withResultRows(db, [
    ...rows.map((round) => ({ round, results: [] })),
    ...journalled.filter(({ round }) => round.closedAtMs > since.getTime()),
  ]);
  const { rows: olderHours } = await db.query<MonitorBucket>(
    `select monitor, hour as at from round_block
      where monitor = any($1::text[]) and hour > $2::timestamptz - interval '1 hour'`,
    [monitors, since],
  );
  const packed = new Set(olderHours.map(bucketKey));
  return {
    rounds: loose.filter(({ round }) => !packed.has(bucketKeyOf(round, HOUR_MS))),
    olderHours,
  };
}

/** The rounds of these minutes or hours that are not in blocks, without the results that are rows. */
export async function selectLooseRounds(
  db: Queryable,
  buckets: readonly MonitorBucket[],
  widthMs: number,
): Promise<WholeRound[]> {
  const byTime = Map.groupBy(buckets, ({ at }) => at.getTime());
  const startsMs = [...byTime.keys()];
  // `offset 0` enforces index lookups.
  const { rows } = await db.query<StoredRound>(
    `select r.*
       from (select monitor, uuid7_floor(at) as lo, uuid7_floor(at + $3 * interval '1 millisecond') as hi
               from unnest($1::text[], $2::timestamptz[]) as b (monitor, at) offset 0) as d,
       lateral (select ${ROUND_COLUMNS} from round
                 where monitor = d.monitor and id >= d.lo and id < d.hi offset 0) as r`,
    [
      textArray(buckets.map(({ monitor }) => monitor)),
      timeArray(buckets.map(({ at }) => at.getTime())),
      widthMs,
    ],
  );
  const found: WholeRound[][] = [rows.map((round) => ({ round, results: [] }))];
  for (const fromMs of await selectJournalledTimes(db, startsMs, widthMs)) {
    const monitors = byTime.get(fromMs)?.map(({ monitor }) => monitor) ?? [];
    found.push(await selectJournalled(db, monitors, { fromMs, beforeMs: fromMs + widthMs }));
  }
  return found.flat();
}

/** Selects an `UnpackedResult`. */
export const RESULT_COLUMNS = `round, leaf, encode(batch, 'hex') as batch, batch_index as index, counted,
  ${epochMs('received_at')} as "receivedAtMs"`;

/**
 * Parameters for `round = any ((select $1::uuid[])::uuid[]) and round between $2 and $3`. The bounds prune partitions. Without
 * the subquery, the planner would weigh every id, which takes longer than to look them up.
 */
export function idsAndBounds(rounds: readonly WholeRound[]): unknown[] {
  const ids = rounds.map(({ round }) => round.id).toSorted();
  return [plainArray(ids), ids[0], ids.at(-1)];
}

/** Completes the rounds with their rows of `result`. */
async function withResultRows(db: Queryable, rounds: readonly WholeRound[]): Promise<WholeRound[]> {
  if (rounds.length === 0) return [];
  const { rows } = await db.query<UnpackedResult>(
    `select ${RESULT_COLUMNS} from result
      where round = any ((select $1::uuid[])::uuid[]) and round between $2 and $3`,
    idsAndBounds(rounds),
  );
  return mergeRounds(rounds, rows);
}

/** Each round once, in order, with the results of all its copies and of `rows`. */
export function mergeRounds(
  copies: readonly WholeRound[],
  rows: readonly UnpackedResult[],
): WholeRound[] {
  const byId = new Map<string, WholeRound>();
  for (const { round, results } of copies) {
    byId.set(round.id, { round, results: byId.get(round.id)?.results.concat(results) ?? results });
  }
  const rowsOf = Map.groupBy(rows, ({ round }) => round);
  return [...byId.values()]
    .toSorted((a, b) => (a.round.id < b.round.id ? -1 : 1))
    .map(({ round, results }) => ({
      round,
      results: chooseResults([...results, ...(rowsOf.get(round.id) ?? [])]),
    }));
}

/** What each agent finally said about the round's monitor, in time or not. */
export const listFinalResults = (whole: ReportedRound): { result: Result; counted: boolean }[] =>
  listResults(whole).filter(({ result }) => result.final);

/** Also earlier attempts, and what agents reported beside their votes. */
export function listResults({
  round,
  results,
}: ReportedRound): { result: Result; counted: boolean }[] {
  return results
    .map(({ leaf, counted }) => ({ result: JSON.parse(leaf) as Result, counted }))
    .filter(({ result }) => result.monitor === round.monitor);
}
