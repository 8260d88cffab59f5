/**
 * The journal holds steady rounds (`core/rounds/for-journal.ts`) from their commit until their hour is packed. It is only
 * appended to, a row for many rounds, and has no index entry for a round or a monitor.
 *
 * A round is here with all its counted results. Others, which came late or twice, are rows of `result`.
 */
import { fnv1a, HOUR_MS, MINUTE_MS, uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import { partsOf } from '../../runtime/parts.ts';
import { startSlices } from '../../runtime/yield.ts';
import { bytesArray, plainArray, textArray, timeArray } from '../arrays.ts';
import { markOf, type TimeRange } from './blocks-table.ts';
import type { Queryable } from '../database.ts';
import { performFunction, type Arguments } from '../functions.ts';
import type { WholeRound } from './stored-round.ts';
import { decodeEntries, encodeEntries } from './journal-entries.ts';

/** No round in the journal closed later than this after the time of its id. */
export const LONGEST_STEADY_MS = MINUTE_MS;

/** To read one round, its whole row is decompressed. */
const ROUNDS_IN_ROW = 128;
const ROWS_AT_ONCE = 32;

/** These are part of the stored form. */
const SLOTS = 4;
const PERIOD_MS = 30_000;

export const slotOf = (atMs: number): number => Math.floor(atMs / HOUR_MS) % SLOTS;

/**
 * Where a monitor's ticks fall in half a minute, at most intervals. Work that takes monitors in this order reads few
 * rows, because those that are checked together are stored together.
 */
export const phaseMs = (monitor: string): number => fnv1a(monitor) % PERIOD_MS;

/** Sorts by phase. Two monitors may share a key. */
const keyOf = (monitor: string): number => phaseMs(monitor) * 0x10000 + (fnv1a(monitor) >>> 16);

export const minuteOf = (round: Uuid7): number =>
  Math.floor(uuid7Time(round) / MINUTE_MS) * MINUTE_MS;

/** Rounds in their stored form. */
export interface JournalRows {
  readonly ids: readonly Uuid7[];
  /** For each row, the monitors of its rounds. */
  readonly monitors: readonly (readonly string[])[];
  readonly values: Arguments;
}

/** Also marks the rounds' minutes for rollup. */
export async function insertJournalRows(
  tx: Queryable,
  { ids, values }: JournalRows,
): Promise<void> {
  if (ids.length > 0) await performFunction(tx, 'append_to_journal', values);
}

export const appendToJournal = (tx: Queryable, all: readonly WholeRound[]): Promise<void> =>
  insertJournalRows(tx, encodeJournal(all));

export function encodeJournal(all: readonly WholeRound[]): JournalRows {
  const rows = splitIntoRows(all);
  const ids = rows.map(({ id }) => id);
  const rounds = rows.flatMap((row) => row.rounds);
  const monitors = rows.map((row) => row.rounds.map(({ round }) => round.monitor));
  let end = 0;
  const values = {
    journal_ids: plainArray(ids),
    journal_slots: plainArray(rows.map(({ minuteMs }) => slotOf(minuteMs))),
    journal_minutes: timeArray(rows.map(({ minuteMs }) => minuteMs)),
    journal_entries: bytesArray(rows.map((row) => encodeEntries(row.rounds))),
    journal_ends: plainArray(rows.map((row) => (end += row.rounds.length))),
    round_monitors: textArray(monitors.flat()),
    round_keys: plainArray(rounds.map(({ key }) => key)),
    round_marks: plainArray(rounds.map(({ round }) => markOf(round.id))),
  };
  return { ids, monitors, values };
}

interface NewRow {
  readonly id: Uuid7;
  readonly minuteMs: number;
  readonly rounds: readonly (WholeRound & { readonly key: number })[];
}

function splitIntoRows(all: readonly WholeRound[]): NewRow[] {
  const sorted = all
    .map(({ round, results }) => ({ round, results, key: keyOf(round.monitor) }))
    .toSorted((a, b) => a.key - b.key);
  const rows: NewRow[] = [];
  for (const [minuteMs, ofMinute] of Map.groupBy(sorted, ({ round }) => minuteOf(round.id))) {
    for (let at = 0; at < ofMinute.length; at += ROUNDS_IN_ROW) {
      const rounds = ofMinute.slice(at, at + ROUNDS_IN_ROW);
      const id = rounds.map(({ round }) => round.id).reduce((a, b) => (a > b ? a : b));
      rows.push({ id, minuteMs, rounds });
    }
  }
  return rows;
}

interface Row {
  readonly id: Uuid7;
  readonly keys: number[];
  readonly marks: number[];
  readonly entries: Buffer;
}

export interface JournalPart {
  /** These rounds, and all that follow, are older. */
  readonly endMs: number;
  readonly rounds: readonly WholeRound[];
}

/**
 * The rounds of these monitors, or of all, whose ids are in the range. Each monitor's come newest first. A reader that
 * has enough of a monitor may delete it from the set.
 */
export async function* readJournal(
  db: Queryable,
  monitors: ReadonlySet<string> | null,
  range: TimeRange,
): AsyncGenerator<JournalPart> {
  const isWanted = ({ round: { id, monitor } }: WholeRound): boolean =>
    uuid7Time(id) >= range.fromMs &&
    uuid7Time(id) < range.beforeMs &&
    (monitors?.has(monitor) ?? true);
  let before: Uuid7 | null = null;
  for (;;) {
    if (monitors?.size === 0) return;
    const wanted = monitors && new Set([...monitors].map(keyOf).toSorted((a, b) => a - b));
    const rows = await selectPage(db, wanted && [...wanted], range, before);
    for (const { id, keys, entries } of rows) {
      const rounds = decodeEntries(
        entries,
        keys.map((key) => wanted?.has(key) ?? true),
      );
      yield { endMs: uuid7Time(id) + 1, rounds: rounds.filter(isWanted).toReversed() };
      before = id;
    }
    if (rows.length < ROWS_AT_ONCE) return;
  }
}

/** `keys` ascend, as do a row's. `width_bucket` is a binary search: for the wanted keys in a row's range, and then for each. */
async function selectPage(
  db: Queryable,
  keys: readonly number[] | null,
  { fromMs, beforeMs }: TimeRange,
  before: Uuid7 | null,
): Promise<Omit<Row, 'marks'>[]> {
  const endMs = Math.ceil(beforeMs / MINUTE_MS) * MINUTE_MS;
  const { rows } = await db.query<Omit<Row, 'marks'>>(
    `select id, to_json(keys) as keys, entries from journal
      where id >= uuid7_floor($2)
        and id < coalesce($4::uuid, uuid7_floor($3), 'ffffffff-ffff-ffff-ffff-ffffffffffff')
        and case when $1::int[] is null then true
                 when width_bucket(keys[1] - 1, $1) = width_bucket(keys[cardinality(keys)], $1) then false
                 else exists (
                   select from (select unnest($1[width_bucket(keys[1] - 1, $1) + 1 :
                                                 width_bucket(keys[cardinality(keys)], $1)])) as wanted (key)
                    where keys[width_bucket(key, keys)] = key) end
      order by id desc limit ${ROWS_AT_ONCE}`,
    [
      keys && plainArray(keys),
      new Date(Math.max(0, fromMs)),
      Number.isFinite(endMs) ? new Date(Math.max(0, endMs)) : null,
      before,
    ],
  );
  return rows;
}

/** Those of these rows that are still there, in any order. */
export async function* readJournalRows(
  db: Queryable,
  ids: readonly Uuid7[],
): AsyncGenerator<{ readonly id: Uuid7; readonly rounds: readonly WholeRound[] }> {
  const pause = startSlices();
  for (let at = 0; at < ids.length; at += ROWS_AT_ONCE) {
    const { rows } = await db.query<{ id: Uuid7; size: number; entries: Buffer }>(
      'select id, cardinality(keys) as size, entries from journal where id = any($1::uuid[])',
      [plainArray(ids.slice(at, at + ROWS_AT_ONCE))],
    );
    for (const { id, size, entries } of rows) {
      await pause();
      yield { id, rounds: decodeEntries(entries, Array<boolean>(size).fill(true)) };
    }
  }
}

/** Like `readJournal`, but reads only the rows that `listRows` names for the monitors. */
export async function* readListedRows(
  db: Queryable,
  monitors: ReadonlySet<string>,
  listRows: (monitor: string) => readonly Uuid7[],
): AsyncGenerator<Pick<JournalPart, 'rounds'>> {
  const places = [...monitors].flatMap((monitor) =>
    listRows(monitor).map((id) => ({ id, monitor })),
  );
  const byRow = Map.groupBy(places, ({ id }) => id);
  const listWanted = (id: Uuid7): string[] =>
    (byRow.get(id) ?? []).flatMap(({ monitor }) => (monitors.has(monitor) ? monitor : []));
  for (const some of partsOf([...byRow.keys()].toSorted().toReversed(), ROWS_AT_ONCE)) {
    const ids = some.filter((id) => listWanted(id).length > 0);
    if (ids.length === 0) continue;
    const { rows } = await db.query<Omit<Row, 'marks'>>(
      'select id, to_json(keys) as keys, entries from journal where id = any($1::uuid[]) order by id desc',
      [plainArray(ids)],
    );
    for (const { id, keys, entries } of rows) {
      const wanted = new Set(listWanted(id).map(keyOf));
      const rounds = decodeEntries(
        entries,
        keys.map((key) => wanted.has(key)),
      );
      yield { rounds: rounds.filter(({ round }) => monitors.has(round.monitor)).toReversed() };
    }
  }
}

/** When the journal begins, and when its newest `count` rows do. Null if it has no more than those. */
export async function selectJournalStarts(
  db: Queryable,
  count: number,
): Promise<{ readonly allMs: number; readonly newestMs: number } | null> {
  const { rows } = await db.query<{ first: Uuid7; last: Uuid7 }>(
    `select (select id from journal order by id limit 1) as first, id as last
       from journal order by id desc offset $1 limit 1`,
    [count],
  );
  const [row] = rows;
  return row ? { allMs: minuteOf(row.first), newestMs: uuid7Time(row.last) + 1 } : null;
}

/** All of `readJournal`. */
export async function selectJournalled(
  db: Queryable,
  monitors: readonly string[],
  range: TimeRange,
): Promise<WholeRound[]> {
  const found: WholeRound[] = [];
  for await (const { rounds } of readJournal(db, new Set(monitors), range)) found.push(...rounds);
  return found;
}

export async function selectJournalledById(
  db: Queryable,
  ids: readonly Uuid7[],
): Promise<WholeRound[]> {
  if (ids.length === 0) return [];
  const [wanted, wantedMarks] = [new Set(ids), new Set(ids.map(markOf))];
  const { rows } = await db.query<Omit<Row, 'keys'>>(
    `select distinct on (j.id) j.id, to_json(marks) as marks, entries
       from unnest($1::uuid[], $2::timestamptz[], $3::smallint[]) as r (id, minute, mark),
       lateral (select * from journal
                 where id >= r.id and id < uuid7_floor(r.minute + interval '1 minute')
                   and r.mark = any (marks) offset 0) as j`,
    [ids, timeArray(ids.map(minuteOf)), plainArray(ids.map(markOf))],
  );
  return rows
    .flatMap(({ marks, entries }) =>
      decodeEntries(
        entries,
        marks.map((mark) => wantedMarks.has(mark)),
      ),
    )
    .filter(({ round }) => wanted.has(round.id));
}

/** Those of these whole minutes or hours in which the journal has any round. */
export async function selectJournalledTimes(
  db: Queryable,
  startsMs: readonly number[],
  widthMs: number,
): Promise<number[]> {
  const { rows } = await db.query<{ at: Date }>(
    `select at from unnest($1::timestamptz[]) as at
      where (select true from journal
              where id >= uuid7_floor(at) and id < uuid7_floor(at + $2 * interval '1 millisecond')
              order by id limit 1)`,
    [timeArray(startsMs), widthMs],
  );
  return rows.map(({ at }) => at.getTime());
}
