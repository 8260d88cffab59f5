/** Blocks of packed rounds: written and deleted whole, read by monitor and time or by round. */
import { uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import type { ReportedRound, StoredRound, UnpackedResult, WholeRound } from './stored-round.ts';
import { unpackResults, unpackRounds, type PackedHour, type PackedResult } from './block.ts';

export interface MonitorHour {
  readonly monitor: string;
  readonly hour: Date;
}

interface Block extends MonitorHour, PackedHour {}

const HOUR_MS = 3_600_000;
const COLUMNS = 'monitor, hour, rounds, results';

export const hourOf = (atMs: number): Date => new Date(Math.floor(atMs / HOUR_MS) * HOUR_MS);

/** The last 16 bits of the id, as PostgreSQL's smallint. */
export const markOf = (round: Uuid7): number => Number.parseInt(round.slice(-4), 16) - 0x8000;

export interface NewBlock extends MonitorHour, PackedHour {
  readonly ids: readonly Uuid7[];
  readonly warned: boolean;
}

/** Replaces those that exist. */
export async function upsertBlocks(tx: Queryable, blocks: readonly NewBlock[]): Promise<void> {
  await tx.query(
    `insert into round_block (monitor, hour, marks, warned, rounds, results)
     select monitor, hour, marks::smallint[], warned, rounds, results
       from unnest($1::text[], $2::timestamptz[], $3::text[], $4::bool[], $5::bytea[], $6::bytea[])
         as b (monitor, hour, marks, warned, rounds, results)
     on conflict (monitor, hour) do update
       set marks = excluded.marks, warned = excluded.warned, rounds = excluded.rounds, results = excluded.results`,
    [
      blocks.map(({ monitor }) => monitor),
      blocks.map(({ hour }) => hour),
      blocks.map(({ ids }) => `{${ids.map(markOf).join()}}`),
      blocks.map(({ warned }) => warned),
      blocks.map(({ rounds }) => rounds),
      blocks.map(({ results }) => results),
    ],
  );
}

export interface TimeRange {
  readonly fromMs: number;
  /** May be infinite. */
  readonly beforeMs: number;
}

const BLOCKS_AT_ONCE = 4;

/** Those of these monitors that have packed hours since their time. */
export async function findPackedSince(
  db: Queryable,
  sinceMs: ReadonlyMap<string, number>,
): Promise<Set<string>> {
  if (sinceMs.size === 0) return new Set();
  const { rows } = await db.query<{ monitor: string }>(
    `select monitor from unnest($1::text[], $2::timestamptz[]) as d (monitor, hour)
      where (select true from round_block where monitor = d.monitor and hour >= d.hour order by hour desc limit 1)`,
    [[...sinceMs.keys()], [...sinceMs.values()].map(hourOf)],
  );
  return new Set(rows.map(({ monitor }) => monitor));
}

/** A monitor's packed hours that overlap the range, newest first. */
export async function* packedHours(
  db: Queryable,
  monitor: string,
  { fromMs, beforeMs }: TimeRange,
): AsyncGenerator<{ endMs: number; block: Block }> {
  let before = Number.isFinite(beforeMs) ? new Date(beforeMs) : 'infinity';
  for (;;) {
    const { rows } = await db.query<Block>(
      `select ${COLUMNS} from round_block
        where monitor = $1 and hour >= $2 and hour < $3 order by hour desc limit $4`,
      [monitor, hourOf(fromMs), before, BLOCKS_AT_ONCE],
    );
    for (const block of rows) {
      yield { endMs: block.hour.getTime() + HOUR_MS, block };
      before = block.hour;
    }
    if (rows.length < BLOCKS_AT_ONCE) return;
  }
}

async function selectBlocks(db: Queryable, hours: readonly MonitorHour[]): Promise<Block[]> {
  if (hours.length === 0) return [];
  const { rows } = await db.query<Block>(
    `select b.* from (select distinct * from unnest($1::text[], $2::timestamptz[])) as d (monitor, hour),
       lateral (select ${COLUMNS} from round_block where monitor = d.monitor and hour = d.hour offset 0) as b`,
    [hours.map(({ monitor }) => monitor), hours.map(({ hour }) => hour)],
  );
  return rows;
}

/** The contents of those of these hours that are packed, a block at a time. */
export async function* readBlocks(
  db: Queryable,
  hours: readonly MonitorHour[],
): AsyncGenerator<WholeRound[]> {
  for (const block of await selectBlocks(db, hours)) yield await unpackBlock(db, block);
}

/** Like `readBlocks`, but in one statement, because it looks up no batches. */
export async function* readReported(
  db: Queryable,
  hours: readonly MonitorHour[],
): AsyncGenerator<ReportedRound[]> {
  for (const block of await selectBlocks(db, hours)) {
    const rounds = await unpackRounds(block.monitor, block.rounds);
    const resultsOf = Map.groupBy(await unpackResults(rounds, block.results), ({ round }) => round);
    yield rounds.map((round) => ({ round, results: resultsOf.get(round.id) ?? [] }));
  }
}

export async function unpackBlock(db: Queryable, block: Block): Promise<WholeRound[]> {
  const rounds = await unpackRounds(block.monitor, block.rounds);
  const results = await withDigests(db, await unpackResults(rounds, block.results));
  const resultsOf = Map.groupBy(results, ({ round }) => round);
  return rounds.map((round) => ({ round, results: resultsOf.get(round.id) ?? [] }));
}

/** The packed rounds with these ids, and their results. `warned` skips blocks without warnings. */
export async function selectPacked(
  db: Queryable,
  ids: readonly Uuid7[],
  { warned = false } = {},
): Promise<{ rounds: StoredRound[]; results: UnpackedResult[] }> {
  const found = { rounds: [] as StoredRound[], results: [] as UnpackedResult[] };
  if (ids.length === 0) return found;
  const wanted = new Set(ids);
  const hours = new Set(ids.map((id) => hourOf(uuid7Time(id)).getTime()));
  const { rows } = await db.query<Block>(
    `select ${COLUMNS} from round_block
      where hour = any($1::timestamptz[]) and marks && $2::smallint[] and (warned or not $3)`,
    [[...hours].map((at) => new Date(at)), ids.map(markOf), warned],
  );
  for (const block of rows) {
    const rounds = await unpackRounds(block.monitor, block.rounds);
    const here = rounds.filter(({ id }) => wanted.has(id));
    // Another round may have the same mark.
    if (here.length === 0) continue;
    const results = await unpackResults(rounds, block.results);
    found.rounds.push(...here);
    found.results.push(
      ...(await withDigests(
        db,
        results.filter(({ round }) => wanted.has(round)),
      )),
    );
  }
  return found;
}

async function withDigests(
  db: Queryable,
  results: readonly PackedResult[],
): Promise<UnpackedResult[]> {
  const places = new Set(results.map(({ batch }) => batch).filter((b) => typeof b === 'number'));
  // Even if there are none: a transaction that unpacks many blocks must not look idle.
  const { rows } = await db.query<{ idx: string; digest: string }>(
    `select idx, encode(digest, 'hex') as digest from log_entry where idx = any($1::bigint[])`,
    [[...places]],
  );
  const digests = new Map(rows.map(({ idx, digest }) => [Number(idx), digest]));
  return results.map((result) => {
    const { batch } = result;
    return { ...result, batch: typeof batch === 'number' ? (digests.get(batch) ?? '') : batch };
  });
}
