/** Closed rounds. A round that was open when a coordinator stopped is not stored: it decided nothing. */
import { uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import { plainArray, textArray, timeArray } from '../arrays.ts';
import type { Queryable } from '../database.ts';
import { performFunction } from '../functions.ts';
import { epochMs } from '../sql-time.ts';
import { unpackRounds } from './block.ts';
import { findPackedSince, packedHours, selectPacked, type TimeRange } from './blocks-table.ts';
import { readJournal, selectJournalled, selectJournalledById } from './journal-table.ts';
import type { StoredRound } from './stored-round.ts';

/** Writes closed rounds and marks their minutes for rollup. */
export async function insertRounds(tx: Queryable, rounds: readonly StoredRound[]): Promise<void> {
  if (rounds.length === 0) return;
  await performFunction(tx, 'insert_rounds', {
    ids: plainArray(rounds.map((round) => round.id)),
    monitor_ids: textArray(rounds.map((round) => round.monitor)),
    revisions: plainArray(rounds.map((round) => round.revision)),
    openings: timeArray(rounds.map((round) => round.openedAtMs)),
    closings: timeArray(rounds.map((round) => round.closedAtMs)),
    verdicts: textArray(rounds.map((round) => round.verdict)),
    quorums: plainArray(rounds.map((round) => round.required)),
    member_lists: textArray(rounds.map((round) => JSON.stringify(round.members))),
    vote_lists: textArray(rounds.map((round) => JSON.stringify(round.votes))),
  });
}

/** Selects a `StoredRound`. */
export const ROUND_COLUMNS = `id, monitor, revision, ${epochMs('opened_at')} as "openedAtMs",
  ${epochMs('closed_at')} as "closedAtMs", verdict, required, members, votes`;

export async function selectRound(db: Queryable, id: Uuid7): Promise<StoredRound | null> {
  const { rows } = await db.query<StoredRound>(
    `select ${ROUND_COLUMNS} from round where id = $1
     union select ${ROUND_COLUMNS} from kept_round where id = $1`,
    [id],
  );
  return (
    rows[0] ??
    (await selectJournalledById(db, [id]))[0]?.round ??
    (await selectPacked(db, [id])).rounds[0] ??
    null
  );
}

export interface RoundFilter {
  /** Range of opening times: `from` is inclusive, `to` exclusive. */
  readonly from: Date | null;
  readonly to: Date | null;
  readonly before: Uuid7 | null;
}

/** One page of a monitor's rounds, newest first. */
export async function selectRoundPage(
  db: Queryable,
  monitor: string,
  filter: RoundFilter,
  limit: number,
): Promise<StoredRound[]> {
  return (await selectRoundPages(db, new Map([[monitor, filter]]), limit)).get(monitor) ?? [];
}

/**
 * A page for each monitor. Ids begin with the time that the round was opened: all three bounds are ranges of one index.
 * `skipsJournal` leaves out recent steady rounds, which are the costly ones to find.
 */
export async function selectRoundPages(
  db: Queryable,
  filters: ReadonlyMap<string, RoundFilter>,
  limit: number,
  { skipsJournal = false } = {},
): Promise<Map<string, StoredRound[]>> {
  const bounds = (['from', 'to', 'before'] as const).map((name) =>
    [...filters.values()].map((filter) => filter[name]),
  );
  const { rows } = await db.query<StoredRound>(
    `select page.*
       from unnest($1::text[], $2::timestamptz[], $3::timestamptz[], $4::uuid[]) as f (monitor, since, until, before),
       lateral (select ${ROUND_COLUMNS} from round
                 where monitor = f.monitor
                   and id >= coalesce(uuid7_floor(f.since), '00000000-0000-0000-0000-000000000000')
                   and id < coalesce(least(uuid7_floor(f.until), f.before), 'ffffffff-ffff-ffff-ffff-ffffffffffff')
                 order by id desc limit $5) as page`,
    [[...filters.keys()], ...bounds, limit],
  );
  const pages = new Map(
    [...filters].map(([monitor, filter]) => [monitor, new Page(filter, limit)]),
  );
  addToPages(pages, rows);
  if (!skipsJournal) await addJournalled(db, pages);
  await addPacked(db, pages);
  return new Map([...pages].map(([monitor, { rounds }]) => [monitor, rounds]));
}

/** The newest rounds found so far. Its range is where others could still be that belong on it. */
class Page implements TimeRange {
  rounds: StoredRound[] = [];
  fromMs: number;
  readonly beforeMs: number;
  readonly #before: Uuid7 | null;
  readonly #limit: number;

  constructor({ from, to, before }: RoundFilter, limit: number) {
    this.fromMs = from?.getTime() ?? 0;
    this.beforeMs = Math.min(
      to?.getTime() ?? Infinity,
      before === null ? Infinity : uuid7Time(before) + 1,
    );
    this.#before = before;
    this.#limit = limit;
  }

  add(rounds: readonly StoredRound[]): void {
    const isWanted = ({ id }: StoredRound): boolean =>
      uuid7Time(id) >= this.fromMs &&
      uuid7Time(id) < this.beforeMs &&
      (this.#before === null || id < this.#before);
    this.rounds = newestFirst([...this.rounds, ...rounds.filter(isWanted)]).slice(0, this.#limit);
    const last = this.rounds[this.#limit - 1];
    if (last !== undefined) this.fromMs = uuid7Time(last.id);
  }
}

type Pages = ReadonlyMap<string, Page>;

function addToPages(pages: Pages, rounds: readonly StoredRound[]): void {
  for (const [id, own] of Map.groupBy(rounds, ({ monitor }) => monitor)) pages.get(id)?.add(own);
}

async function addJournalled(db: Queryable, pages: Pages): Promise<void> {
  const unfinished = new Set(pages.keys());
  const range = {
    fromMs: Math.min(...[...pages.values()].map(({ fromMs }) => fromMs)),
    beforeMs: Math.max(...[...pages.values()].map(({ beforeMs }) => beforeMs)),
  };
  for await (const { endMs, rounds } of readJournal(db, unfinished, range)) {
    for (const [monitor, { fromMs }] of pages) if (endMs <= fromMs) unfinished.delete(monitor);
    if (unfinished.size === 0) break;
    addToPages(
      pages,
      rounds.map(({ round }) => round),
    );
  }
}

async function addPacked(db: Queryable, pages: Pages): Promise<void> {
  const packed = await findPackedSince(
    db,
    new Map([...pages].map(([monitor, { fromMs }]) => [monitor, fromMs])),
  );
  for (const [monitor, page] of pages) {
    if (!packed.has(monitor)) continue;
    for await (const { endMs, block } of packedHours(db, monitor, page)) {
      if (endMs <= page.fromMs) break;
      page.add(await unpackRounds(monitor, block.rounds));
    }
  }
}

/** Each once: a round stays in the journal for a while after it is packed. */
const newestFirst = (rounds: readonly StoredRound[]): StoredRound[] =>
  [...new Map(rounds.map((round) => [round.id, round])).values()].toSorted((a, b) =>
    a.id < b.id ? 1 : -1,
  );

/** A monitor's rounds that opened in a finite range, oldest first. */
export async function selectRounds(
  db: Queryable,
  monitor: string,
  range: TimeRange,
): Promise<StoredRound[]> {
  const { fromMs, beforeMs } = range;
  const { rows } = await db.query<StoredRound>(
    `select ${ROUND_COLUMNS} from round where monitor = $1 and id >= uuid7_floor($2) and id < uuid7_floor($3)`,
    [monitor, new Date(Math.max(0, fromMs)), new Date(Math.max(0, beforeMs))],
  );
  const found = [rows, (await selectJournalled(db, [monitor], range)).map(({ round }) => round)];
  // Last, because the others may be packed meanwhile.
  for await (const { block } of packedHours(db, monitor, range)) {
    const packed = await unpackRounds(monitor, block.rounds);
    found.push(packed.filter(({ id }) => uuid7Time(id) >= fromMs && uuid7Time(id) < beforeMs));
  }
  return newestFirst(found.flat()).toReversed();
}

/** Each monitor's last round, if it has one. This is quickest for those that are not steady. */
export async function selectLastRounds(
  db: Queryable,
  monitors: readonly string[],
): Promise<StoredRound[]> {
  const { rows } = await db.query<StoredRound>(
    `select last.* from unnest($1::text[]) as u (monitor),
       lateral (select ${ROUND_COLUMNS} from round where monitor = u.monitor order by id desc limit 1) as last
      where not exists (select from current_state(u.monitor) where steady_round > last.id)`,
    [monitors],
  );
  const inRows = new Map(rows.map((round) => [round.monitor, [round]]));
  const ever = { from: null, to: null, before: null };
  const found: StoredRound[] = [];
  for (const id of monitors)
    found.push(...(inRows.get(id) ?? (await selectRoundPage(db, id, ever, 1))));
  return found;
}

/** No round of a release without timelines that is still kept is older; null if there is none. */
export async function selectFirstRoundMs(db: Queryable, monitor: string): Promise<number | null> {
  const { rows } = await db.query<{ at: Date | null }>(
    `select least((select uuid7_time(id) from round where monitor = $1 order by id limit 1),
                  (select min(hour) from round_block where monitor = $1)) as at`,
    [monitor],
  );
  return rows[0]?.at?.getTime() ?? null;
}
