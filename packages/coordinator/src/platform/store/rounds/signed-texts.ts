/** Every stored result of an hour, as it was signed: counted or not, and whether or not its round was closed. */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import { unpackResults, unpackRounds, type PackedHour } from './block.ts';
import { readJournal } from './journal-table.ts';

const ROWS_AT_ONCE = 1_000;
const BLOCKS_AT_ONCE = 64;

/** By the time of their rounds' ids. Data only moves into blocks, so those come last, and a result may come twice. */
export async function* readSignedTexts(db: Queryable, hourMs: number): AsyncGenerator<string[]> {
  yield* readRows(db, hourMs);
  const range = { fromMs: hourMs, beforeMs: hourMs + HOUR_MS };
  for await (const { rounds } of readJournal(db, null, range))
    yield rounds.flatMap(({ results }) => results.map(({ leaf }) => leaf));
  yield* readPacked(db, hourMs);
}

interface Row {
  readonly round: string;
  readonly agent: string;
  readonly attempt: number;
  readonly leaf: string;
}

async function* readRows(db: Queryable, hourMs: number): AsyncGenerator<string[]> {
  let last: Row | undefined;
  do {
    const { rows } = await db.query<Row>(
      `select round, agent, attempt, leaf from result
        where round >= coalesce($3::uuid, uuid7_floor($1)) and round < uuid7_floor($2)
          and ($3::uuid is null or (round, agent, attempt) > ($3::uuid, $4::text, $5::smallint))
        order by round, agent, attempt limit ${ROWS_AT_ONCE}`,
      [new Date(hourMs), new Date(hourMs + HOUR_MS), last?.round, last?.agent, last?.attempt],
    );
    yield rows.map(({ leaf }) => leaf);
    last = rows[ROWS_AT_ONCE - 1];
  } while (last !== undefined);
}

type Block = PackedHour & { readonly monitor: string };

async function* readPacked(db: Queryable, hourMs: number): AsyncGenerator<string[]> {
  let last: Block | undefined;
  do {
    const { rows } = await db.query<Block>(
      `select monitor, rounds, results from round_block
        where hour = $1 and monitor > $2 order by monitor limit ${BLOCKS_AT_ONCE}`,
      [new Date(hourMs), last?.monitor ?? ''],
    );
    for (const block of rows) {
      const rounds = await unpackRounds(block.monitor, block.rounds);
      yield (await unpackResults(rounds, block.results)).map(({ leaf }) => leaf);
    }
    last = rows[BLOCKS_AT_ONCE - 1];
  } while (last !== undefined);
}
