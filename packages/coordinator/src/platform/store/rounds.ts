/** Closed rounds. A round that was open when a coordinator stopped is not stored: it decided nothing. */
import { uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import { unpackRounds } from './blocks/block.ts';
import { packedHours, selectPacked, type TimeRange } from './blocks/blocks-table.ts';
import { readJournal, selectJournalled, selectJournalledById } from './journal/journal-table.ts';
import type { Queryable } from './database.ts';
import { epochMs } from './sql-time.ts';
import { plainArray, textArray, timeArray } from './arrays.ts';
import type { StoredRound } from './stored-round.ts';

export type { StoredRound };

/** Writes closed rounds and marks their minutes for rollup. */
export async function insertRounds(tx: Queryable, rounds: readonly StoredRound[]): Promise<void> {
  if (rounds.length === 0) return;
  await tx.query(
    `with stored as (
       insert into round (id, monitor, revision, opened_at, closed_at, verdict, required,
                          members, votes)
       select * from unnest($1::uuid[], $2::text[], $3::int[], $4::timestamptz[],
                            $5::timestamptz[], $6::text[], $7::int[], $8::text[]::jsonb[],
                            $9::text[]::jsonb[])
       returning id, monitor)
     insert into rollup_dirty (minute, monitors)
     select date_bin('1 minute', uuid7_time(id), 'epoch'), array_agg(distinct monitor)
       from stored group by 1`,
    [
      plainArray(rounds.map((round) => round.id)),
      textArray(rounds.map((round) => round.monitor)),
      plainArray(rounds.map((round) => round.revision)),
      timeArray(rounds.map((round) => round.openedAtMs)),
      timeArray(rounds.map((round) => round.closedAtMs)),
      textArray(rounds.map((round) => round.verdict)),
      plainArray(rounds.map((round) => round.required)),
      textArray(rounds.map((round) => JSON.stringify(round.members))),
      textArray(rounds.map((round) => JSON.stringify(round.votes))),
    ],
  );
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

/**
 * One page of a monitor's rounds, newest first. Ids begin with the time that the round was opened:
 * all three bounds are ranges of one index.
 */
export async function selectRoundPage(
  db: Queryable,
  monitor: string,
  filter: RoundFilter,
  limit: number,
): Promise<StoredRound[]> {
  const { from, to, before } = filter;
  const { rows } = await db.query<StoredRound>(
    `select ${ROUND_COLUMNS} from round
      where monitor = $1
        and id >= coalesce(uuid7_floor($2), '00000000-0000-0000-0000-000000000000')
        and id < coalesce(least(uuid7_floor($3), $4::uuid),
                          'ffffffff-ffff-ffff-ffff-ffffffffffff')
      order by id desc limit $5`,
    [monitor, from, to, before, limit],
  );
  return withPacked(db, monitor, { filter, limit }, rows);
}

/** Adds the rounds in the journal and in blocks, as far back as the page reaches. */
async function withPacked(
  db: Queryable,
  monitor: string,
  { filter, limit }: { readonly filter: RoundFilter; readonly limit: number },
  inRows: readonly StoredRound[],
): Promise<StoredRound[]> {
  const { from, to, before } = filter;
  const [fromMs, toMs] = [from?.getTime() ?? 0, to?.getTime() ?? Infinity];
  const beforeMs = Math.min(toMs, before === null ? Infinity : uuid7Time(before) + 1);
  const isWanted = ({ id }: StoredRound): boolean =>
    uuid7Time(id) >= fromMs && uuid7Time(id) < toMs && (before === null || id < before);
  let page = [...inRows];
  const add = (rounds: readonly StoredRound[]): void => {
    page = newestFirst([...page, ...rounds.filter(isWanted)]).slice(0, limit);
  };
  const reachMs = (): number => {
    const last = page[limit - 1];
    return last === undefined ? fromMs : uuid7Time(last.id);
  };
  const journal = readJournal(db, new Set([monitor]), { fromMs: reachMs(), beforeMs });
  for await (const { endMs, rounds } of journal) {
    if (endMs <= reachMs()) break;
    add(rounds.map(({ round }) => round));
  }
  for await (const { endMs, block } of packedHours(db, monitor, { fromMs: reachMs(), beforeMs })) {
    if (endMs <= reachMs()) break;
    add(await unpackRounds(monitor, block.rounds));
  }
  return page;
}

/** Each once: a round stays in the journal for a while after it is packed. */
const newestFirst = (rounds: readonly StoredRound[]): StoredRound[] =>
  [...new Map(rounds.map((round) => [round.id, round])).values()].toSorted((a, b) =>
    a.id < b.id ? 1 : -1,
  );

/** A monitor's rounds in the range that are not rows. Some may lie just outside it. */
export async function selectPackedRounds(
  db: Queryable,
  monitor: string,
  range: TimeRange,
): Promise<StoredRound[]> {
  const found = (await selectJournalled(db, [monitor], range)).map(({ round }) => round);
  for await (const { block } of packedHours(db, monitor, range)) {
    found.push(...(await unpackRounds(monitor, block.rounds)));
  }
  return newestFirst(found);
}

/** When the rounds of a revision were opened between two times of the last hour, in milliseconds, in order. */
export async function selectOpenings(
  db: Queryable,
  { monitor, revision }: { readonly monitor: string; readonly revision: number },
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): Promise<number[]> {
  const { rows } = await db.query<{ opened_at: Date }>(
    `select opened_at from round
      where monitor = $1 and revision = $2 and id >= uuid7_floor($3) and id < uuid7_floor($4)
      order by id`,
    [monitor, revision, new Date(fromMs), new Date(toMs)],
  );
  const journalled = await selectJournalled(db, [monitor], { fromMs, beforeMs: toMs });
  return [
    ...rows.map((row) => row.opened_at.getTime()),
    ...journalled.flatMap(({ round }) => (round.revision === revision ? round.openedAtMs : [])),
  ].toSorted((a, b) => a - b);
}
