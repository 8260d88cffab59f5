/** Finds each monitor's last good results. */
import {
  resultParser,
  uuid7Time,
  type Result,
  type Uuid7,
  type Verdict,
} from '@trustmonitor/protocol';
import { findPackedSince, packedHours, unpackBlock } from './blocks-table.ts';
import type { Queryable } from '../database.ts';
import { ROUNDS_BACK, type JournalIndex } from './journal-index.ts';
import {
  minuteOf,
  readJournal,
  readListedRows,
  selectJournalStarts,
  type JournalPart,
} from './journal-table.ts';
import type { WholeRound } from './stored-round.ts';

/** All of a small network's journal, and about a minute of it with 200,000 monitors. */
export const MAX_UNLISTED_ROWS = 5_000;

type Index = Pick<JournalIndex, 'listRows'>;

const GOOD = new Set<Verdict>(['up', 'degraded']);
const TWO_DAYS_MS = 2 * 86_400_000;

export interface Before {
  readonly monitor: string;
  readonly round: Uuid7;
}

/** One monitor's search, back in time. */
interface Search extends Before {
  /** By region. */
  readonly newest: Map<string, Result>;
  /** The good rounds that it has passed. */
  readonly passed: Set<Uuid7>;
}

/**
 * Each monitor's newest counted `up` result per region, from its last good rounds before `round`
 * and at most two days old. A total outage runs this for every monitor at once, so a search ends
 * as soon as it has all regions.
 *
 * With an `index`, the cost does not grow with the network. What that lacks, as after a takeover, is looked for
 * only in the journal's newest rows.
 */
export async function selectLastGood(
  db: Queryable,
  before: readonly Before[],
  index?: Index,
): Promise<Map<string, readonly Result[]>> {
  if (before.length === 0) return new Map();
  const searches = new Map<string, Search>(
    before.map((one) => [one.monitor, { ...one, newest: new Map(), passed: new Set() }]),
  );
  await searchRows(db, searches);
  const unfinished = await searchJournal(db, searches, index);
  const sinceMs = [...searches.values()]
    .filter(({ monitor, passed }) => unfinished.has(monitor) && passed.size < ROUNDS_BACK)
    .map(({ monitor, round }) => [monitor, uuid7Time(round) - TWO_DAYS_MS] as const);
  const packed = await findPackedSince(db, new Map(sinceMs));
  const found = new Map<string, readonly Result[]>();
  for (const [monitor, search] of searches) {
    if (packed.has(monitor)) await searchBlocks(db, search);
    const oldest = [...search.passed].toSorted().at(-ROUNDS_BACK) ?? '';
    const results = [...search.newest.values()].filter(({ round }) => round >= oldest);
    if (results.length > 0)
      found.set(
        monitor,
        results.toSorted((a, b) => (a.region < b.region ? -1 : 1)),
      );
  }
  return found;
}

/** `offset 0` enforces index lookups. In a table without statistics, a join would read all results for each monitor. */
async function searchRows(db: Queryable, searches: ReadonlyMap<string, Search>): Promise<void> {
  const { rows } = await db.query<{ monitor: string; ids: Uuid7[]; leaves: string[] }>(
    `select b.monitor, to_json(known.ids) as ids, to_json(array(
              select distinct on (r.region) r.leaf
                from unnest(known.ids) as id, lateral (select * from result where round = id offset 0) as r
               where r.counted and r.outcome = 'up'
               order by r.region, r.round desc, r.agent desc, r.attempt desc)) as leaves
       from unnest($1::text[], $2::uuid[]) as b (monitor, round),
       lateral (select array(
         select id from round
          where monitor = b.monitor and id < b.round and verdict in ('up', 'degraded')
            and id >= uuid7_floor(uuid7_time(b.round) - interval '2 days')
          order by id desc limit $3) as ids offset 0) as known`,
    [[...searches.keys()], [...searches.values()].map(({ round }) => round), ROUNDS_BACK],
  );
  for (const { monitor, ids, leaves } of rows) {
    const search = searches.get(monitor);
    if (search === undefined) continue;
    for (const id of ids) search.passed.add(id);
    for (const leaf of leaves) offerResult(search, leaf);
  }
}

/** Returns the monitors whose search goes on in the blocks. */
async function searchJournal(
  db: Queryable,
  searches: ReadonlyMap<string, Search>,
  index: Index | undefined,
): Promise<Set<string>> {
  const unfinished = new Set(searches.keys());
  const offerAll = async (parts: AsyncIterable<Pick<JournalPart, 'rounds'>>): Promise<void> => {
    for await (const { rounds } of parts) {
      for (const whole of rounds) {
        const search = searches.get(whole.round.monitor);
        if (search !== undefined && offerRound(search, whole)) unfinished.delete(search.monitor);
      }
      if (unfinished.size === 0) return;
    }
  };
  if (index) await offerAll(readListedRows(db, unfinished, (monitor) => index.listRows(monitor)));
  if (unfinished.size === 0) return unfinished;

  const starts = index ? await selectJournalStarts(db, MAX_UNLISTED_ROWS) : null;
  const times = [...searches.values()].map(({ round }) => uuid7Time(round));
  const fromMs = Math.max(Math.min(...times) - TWO_DAYS_MS, starts?.newestMs ?? 0);
  await offerAll(readJournal(db, unfinished, { fromMs, beforeMs: Math.max(...times) + 1 }));
  if (starts === null) return unfinished;

  for (const { monitor, newest } of searches.values()) {
    const [first] = index?.listRows(monitor) ?? [];
    const readSinceMs = Math.min(fromMs, first === undefined ? Infinity : minuteOf(first));
    if (readSinceMs <= starts.allMs || !unfinished.delete(monitor)) continue;
    // An unread row may have a later result, so an earlier one must not pass for the last.
    for (const [region, { round }] of newest)
      if (uuid7Time(round) < readSinceMs) newest.delete(region);
  }
  return unfinished;
}

async function searchBlocks(db: Queryable, search: Search): Promise<void> {
  const atMs = uuid7Time(search.round);
  const range = { fromMs: atMs - TWO_DAYS_MS, beforeMs: atMs };
  for await (const { block } of packedHours(db, search.monitor, range)) {
    const rounds = await unpackBlock(db, block);
    if (rounds.toReversed().some((whole) => offerRound(search, whole))) return;
  }
}

/** Returns whether older rounds can add nothing. */
function offerRound(search: Search, { round, results }: WholeRound): boolean {
  const { newest, passed } = search;
  if (round.id >= search.round || !GOOD.has(round.verdict)) return false;
  passed.add(round.id);
  for (const { leaf, counted } of results) if (counted) offerResult(search, leaf);
  const isNewer = (id = ''): boolean => id >= round.id;
  const isDone =
    round.members.every(({ region }) => isNewer(newest.get(region)?.round)) ||
    [...passed].filter(isNewer).length >= ROUNDS_BACK;
  // Rows from before may be of a region that has left.
  if (isDone)
    for (const [region, result] of newest) if (!isNewer(result.round)) newest.delete(region);
  return isDone;
}

function offerResult({ newest }: Search, leaf: string): void {
  const result = resultParser.parseJson(leaf, 'stored result');
  const known = newest.get(result.region)?.round ?? '';
  if (result.outcome === 'up' && result.round >= known) newest.set(result.region, result);
}
