/** Signed results, one row per attempt, and the batches that prove them. */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import {
  resultParser,
  warningsOf,
  type Result,
  type Uuid7,
  type Warning,
} from '@trustmonitor/protocol';
import { selectPacked } from './blocks/blocks-table.ts';
import { selectPackedBatches } from './blocks/log-tiles-table.ts';
import { selectArchivedIndexes } from './blocks/log-archive-table.ts';
import type { Queryable } from './database.ts';
import { plainArray, textArray } from './arrays.ts';
import { selectJournalledById } from './journal/journal-table.ts';
import { chooseResults, type UnpackedResult } from './stored-round.ts';
import { RESULT_COLUMNS } from './whole-rounds.ts';
import type { BatchRow } from './stored-batch.ts';

export interface ResultRow {
  readonly result: Result;
  /** The signed canonical text of the result. */
  readonly leaf: string;
  /** Digest of the batch payload, in hex, and the result's place in the batch. */
  readonly batch: string;
  readonly index: number;
  /** Whether it counted as a vote. Late, duplicate and foreign results are only stored. */
  readonly counted: boolean;
}

/**
 * Writes results and marks their minutes for rollup. The first stored result wins, unless it was
 * not counted and the new one is. Otherwise an agent could displace a counted vote by first sending
 * the same attempt under another monitor's name.
 */
export async function insertResults(tx: Queryable, rows: readonly ResultRow[]): Promise<void> {
  if (rows.length === 0) return;
  await tx.query(
    `with stored as (
       insert into result (round, agent, attempt, final, monitor, region, outcome, failure,
                           duration_ms, total_us, counted, batch, batch_index, leaf)
       select distinct on (round, agent, attempt)
              round, agent, attempt, final, monitor, region, outcome, failure, duration_ms,
              total_us, counted, decode(batch, 'hex'), batch_index, leaf
         from unnest($1::uuid[], $2::text[], $3::smallint[], $4::bool[], $5::text[], $6::text[],
                     $7::text[], $8::text[], $9::bigint[], $10::bigint[], $11::bool[], $12::text[],
                     $13::smallint[], $14::text[]) with ordinality
           as incoming (round, agent, attempt, final, monitor, region, outcome, failure,
                        duration_ms, total_us, counted, batch, batch_index, leaf, place)
        order by round, agent, attempt, counted desc, place
       on conflict (round, agent, attempt) do update
         set final = excluded.final, monitor = excluded.monitor, region = excluded.region,
             outcome = excluded.outcome, failure = excluded.failure,
             duration_ms = excluded.duration_ms, total_us = excluded.total_us, counted = true,
             batch = excluded.batch, batch_index = excluded.batch_index, leaf = excluded.leaf,
             received_at = excluded.received_at
         where excluded.counted and not result.counted
       returning round, monitor)
     insert into rollup_dirty (minute, monitors)
     select date_bin('1 minute', uuid7_time(round), 'epoch'), array_agg(distinct monitor)
       from stored group by 1`,
    [
      plainArray(rows.map((row) => row.result.round)),
      textArray(rows.map((row) => row.result.agent)),
      plainArray(rows.map((row) => row.result.attempt)),
      plainArray(rows.map((row) => row.result.final)),
      textArray(rows.map((row) => row.result.monitor)),
      textArray(rows.map((row) => row.result.region)),
      textArray(rows.map((row) => row.result.outcome)),
      rows.map((row) => row.result.failure?.class ?? null),
      plainArray(rows.map((row) => row.result.durationMs)),
      plainArray(rows.map((row) => row.result.phases.totalUs)),
      plainArray(rows.map((row) => row.counted)),
      textArray(rows.map((row) => row.batch)),
      plainArray(rows.map((row) => row.index)),
      textArray(rows.map((row) => row.leaf)),
    ],
  );
}

export interface StoredResult extends ResultRow {
  readonly receivedAtMs: number;
}

/** Every result of the given rounds, in order of round, agent and attempt. */
export async function selectResults(
  db: Queryable,
  rounds: readonly Uuid7[],
): Promise<StoredResult[]> {
  const { rows } = await db.query<UnpackedResult>(
    `select ${RESULT_COLUMNS} from kept_result where round = any($1::uuid[])
     union all
     select ${RESULT_COLUMNS} from result r where round = any($1::uuid[])
        and not exists (select from kept_result k where k.round = r.round)`,
    [rounds],
  );
  // A round's counted results are all in one place.
  const inRows = new Set(rows.flatMap(({ round, counted }) => (counted ? round : [])));
  const others = rounds.filter((round) => !inRows.has(round));
  const journalled = (await selectJournalledById(db, others)).flatMap(({ results }) => results);
  const packed = await selectPacked(db, others);
  return chooseResults([...packed.results, ...journalled, ...rows]).map(
    ({ round: _round, ...stored }) => ({
      ...stored,
      result: resultParser.parseJson(stored.leaf, 'stored result'),
    }),
  );
}

export interface StoredWarnings {
  readonly round: Uuid7;
  readonly region: string;
  readonly warnings: readonly Warning[];
}

/** The warnings in these rounds' votes, in order. Votes without warnings are omitted. */
export async function selectWarnings(
  db: Queryable,
  rounds: readonly Uuid7[],
): Promise<StoredWarnings[]> {
  // Most results have no warnings, and filtering in SQL is cheaper than parsing them. The journal has none.
  const { rows } = await db.query<{ leaf: string }>(
    `select leaf from (
       select round, region, counted, final, leaf from kept_result
       union select round, region, counted, final, leaf from result) as known
      where round = any($1::uuid[]) and counted and final
        and position('"warnings":[{' in leaf) > 0`,
    [rounds],
  );
  const packed = await selectPacked(db, rounds, { warned: true });
  const inBlocks = packed.results.filter(({ counted }) => counted);
  return [...rows, ...inBlocks]
    .map(({ leaf }) => resultParser.parseJson(leaf, 'stored result'))
    .filter((result) => result.final && warningsOf(result).length > 0)
    .toSorted((a, b) => (`${a.round} ${a.region}` < `${b.round} ${b.region}` ? -1 : 1))
    .map((result) => ({
      round: result.round,
      region: result.region,
      warnings: warningsOf(result),
    }));
}

export type { BatchRow };

/**
 * Stores new batches and returns their digests. A batch that is already in the log is not stored
 * again, even if retention has deleted it.
 */
export async function insertBatches(
  tx: Queryable,
  rows: readonly BatchRow[],
): Promise<ReadonlySet<string>> {
  if (rows.length === 0) return new Set();
  const inserted = await tx.query<{ digest: string; may_be_archived: boolean }>(
    `insert into batch (digest, agent, seq, envelope, leaf_hashes)
     select decode(digest, 'hex'), agent, seq, envelope, decode(leaf_hashes, 'hex')
       from unnest($1::text[], $2::text[], $3::bigint[], $4::text[], $5::text[])
         as incoming (digest, agent, seq, envelope, leaf_hashes)
      where not exists (select from log_entry e where e.digest = decode(incoming.digest, 'hex'))
     on conflict (digest) do nothing
     returning encode(digest, 'hex') as digest,
       -- A batch is logged after the checkpoint that it names, so new ones need no search.
       coalesce((select size from checkpoint where note_digest = seen), 0)
         < (select tiles * ${TILE_WIDTH} from log_archive) as may_be_archived`,
    [
      rows.map((row) => row.digest),
      rows.map((row) => row.agent),
      rows.map((row) => row.seq),
      rows.map((row) => row.envelope),
      rows.map((row) => row.leafHashes.join('')),
    ],
  );
  const old = inserted.rows.flatMap((row) => (row.may_be_archived ? row.digest : []));
  const archived = await selectArchivedIndexes(tx, old);
  for (const digest of archived.keys()) await deleteBatch(tx, digest);
  return new Set(inserted.rows.flatMap(({ digest }) => (archived.has(digest) ? [] : digest)));
}

async function deleteBatch(tx: Queryable, digest: string): Promise<void> {
  await tx.query("delete from batch where digest = decode($1, 'hex')", [digest]);
}

/** The newest batch of an agent's chain; null before its first. */
export async function selectNewestBatch(
  db: Queryable,
  agent: string,
): Promise<{ seq: number; digest: string } | null> {
  const { rows } = await db.query<{ seq: string; digest: string }>(
    `select seq, encode(digest, 'hex') as digest from batch
      where agent = $1 order by seq desc limit 1`,
    [agent],
  );
  return rows[0] === undefined ? null : { ...rows[0], seq: Number(rows[0].seq) };
}

/** The batches with these digests, by digest. */
export async function selectBatches(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, BatchRow>> {
  const { rows } = await db.query<{
    digest: string;
    agent: string;
    seq: string;
    envelope: string;
    leaf_hashes: string;
  }>(
    `select encode(digest, 'hex') as digest, agent, seq, envelope,
            encode(leaf_hashes, 'hex') as leaf_hashes
       from batch where digest = any (select decode(d, 'hex') from unnest($1::text[]) as d)`,
    [digests],
  );
  const found = new Map<string, BatchRow>(
    rows.map((row) => [
      row.digest,
      {
        digest: row.digest,
        agent: row.agent,
        seq: Number(row.seq),
        envelope: row.envelope,
        leafHashes: row.leaf_hashes.match(/.{64}/g) ?? [],
      },
    ]),
  );
  const packed = await selectPackedBatches(
    db,
    digests.filter((digest) => !found.has(digest)),
  );
  for (const { digest, agent, seq, envelope, leafHashes } of packed) {
    found.set(digest, { digest, agent, seq, envelope, leafHashes });
  }
  return found;
}
