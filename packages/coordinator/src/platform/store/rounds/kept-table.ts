/** What retention does with rounds: it drops their partitions, and keeps as rows what evidence needs. */
import { HOUR_MS, type Result } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import { selectPacked } from './blocks-table.ts';
import type { StoredRound, UnpackedResult } from './stored-round.ts';

/** For `partitions.ts`. Results are dropped first, because the rounds record which results existed. */
export const ROUND_PARTITIONS = {
  result: { key: 'round', isUuid: true, days: 1, holds: 'raw', emptyAfterMs: 6 * HOUR_MS },
  round: { key: 'id', isUuid: true, days: 1, holds: 'raw', emptyAfterMs: 6 * HOUR_MS },
  round_block: { key: 'hour', days: 1, holds: 'raw' },
} as const;

/** SQL: the digests of the batches that prove kept results, as `batch`. */
export const KEPT_BATCHES = '(select batch from kept_result)';

/** Columns are named explicitly, because their order may differ in the `kept_` tables. */
export const ROUND =
  'id, monitor, revision, opened_at, closed_at, verdict, required, members, votes';
export const RESULT =
  'round, agent, attempt, final, monitor, region, outcome, failure, duration_ms, counted, batch, ' +
  'batch_index, leaf, received_at, total_us';

/** Copies what one partitioned table has of those of these rounds that precede `before`, with all their results. */
export async function keepRounds(
  tx: Queryable,
  table: string,
  rounds: readonly string[],
  before: string,
): Promise<void> {
  if (table === 'round') {
    await tx.query(
      `insert into kept_round (${ROUND})
       select ${ROUND} from round where id = any($1::uuid[]) and id < $2 on conflict do nothing`,
      [rounds, before],
    );
  } else if (table === 'result') {
    await tx.query(
      `insert into kept_result (${RESULT})
       select ${RESULT} from result where round = any($1::uuid[]) and round < $2 on conflict do nothing`,
      [rounds, before],
    );
  } else {
    const older = rounds.filter((id) => id < before);
    const packed = await selectPacked(tx, older);
    if (packed.rounds.length > 0) await keepAsRows(tx, packed);
  }
}

/** Drops hours that expired unpacked from the queue and the journal. */
export async function deleteDueHours(tx: Queryable, beforeMs: number): Promise<void> {
  await tx.query(
    `with dequeued as (delete from block_due where hour < $1)
     delete from journal where id < uuid7_floor(greatest($1, 'epoch'))`,
    [new Date(beforeMs)],
  );
}

async function keepAsRows(
  tx: Queryable,
  { rounds, results }: { rounds: readonly StoredRound[]; results: readonly UnpackedResult[] },
): Promise<void> {
  await tx.query(
    `insert into kept_round select * from json_populate_recordset(null::kept_round, $1)
     on conflict do nothing`,
    [JSON.stringify(rounds.map(roundRow))],
  );
  // A conflicting row arrived after packing: it was resent, or too late to count.
  await tx.query(
    `insert into kept_result select * from json_populate_recordset(null::kept_result, $1)
     on conflict (round, agent, attempt) do update
       set final = excluded.final, monitor = excluded.monitor, region = excluded.region, outcome = excluded.outcome,
           failure = excluded.failure, duration_ms = excluded.duration_ms, counted = excluded.counted,
           batch = excluded.batch, batch_index = excluded.batch_index, leaf = excluded.leaf,
           received_at = excluded.received_at, total_us = excluded.total_us`,
    [JSON.stringify(results.map(resultRow))],
  );
}

function roundRow({ openedAtMs, closedAtMs, ...same }: StoredRound): object {
  return { ...same, opened_at: new Date(openedAtMs), closed_at: new Date(closedAtMs) };
}

function resultRow(stored: UnpackedResult): object {
  // Skip validation: it was verified on arrival, and must not block retention.
  const result = JSON.parse(stored.leaf) as Result;
  const { agent, attempt, final, monitor, region, outcome } = result;
  return {
    round: stored.round,
    agent,
    attempt,
    final,
    monitor,
    region,
    outcome,
    failure: result.failure?.class ?? null,
    duration_ms: result.durationMs,
    total_us: result.phases.totalUs,
    counted: stored.counted,
    batch: `\\x${stored.batch}`,
    batch_index: stored.index,
    leaf: stored.leaf,
    received_at: new Date(stored.receivedAtMs),
  };
}
