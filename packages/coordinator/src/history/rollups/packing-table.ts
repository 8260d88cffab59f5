/** Queries that move rounds and results into blocks. */
import type { Result } from '@trustmonitor/protocol';
import type { MonitorHour } from '../../platform/store/blocks/blocks-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { phaseMs } from '../../platform/store/journal/journal-table.ts';
import type { StoredRound, UnpackedResult, WholeRound } from '../../platform/store/stored-round.ts';
import { idsAndBounds, RESULT_COLUMNS } from '../../platform/store/whole-rounds.ts';
import { isOwn, type Shards } from './share-table.ts';

/** Earlier releases expect this many of a monitor's newest rounds in rows. */
const ROUNDS_IN_ROWS = 64;

const HOURS = 'unnest($1::text[], $2::timestamptz[]) as d (monitor, hour)';
const columnsOf = (hours: readonly MonitorHour[]): [string[], Date[]] => [
  hours.map(({ monitor }) => monitor),
  hours.map(({ hour }) => hour),
];

/** Queues hours for packing, in the order of their monitors' phases. */
export async function insertDueHours(tx: Queryable, hours: readonly MonitorHour[]): Promise<void> {
  await tx.query(
    `insert into block_due (monitor, hour, due_at)
     select * from unnest($1::text[], $2::timestamptz[], $3::timestamptz[]) on conflict do nothing`,
    [
      ...columnsOf(hours),
      hours.map(({ monitor, hour }) => new Date(hour.getTime() + phaseMs(monitor))),
    ],
  );
}

/** The hours that have been due for longest. The last may exceed the limit of rounds. */
export async function selectDueHours(
  db: Queryable,
  now: Date,
  limit: { readonly hours: number; readonly rounds: number },
  shards: Shards,
): Promise<MonitorHour[]> {
  const { rows } = await db.query<MonitorHour>(
    `select monitor, hour
       from (select monitor, hour, sum((select up + degraded + partial + down + unknown from verdict_hour
                                         where monitor = due.monitor and at = due.hour))
                      over (rows between unbounded preceding and 1 preceding) as earlier
               from (select monitor, hour from block_due d where due_at <= $1 and ${isOwn('d.monitor', '$3')}
                      order by due_at, hour limit $2) as due) as counted
      where coalesce(earlier, 0) < $4`,
    [now, limit.hours, shards, limit.rounds],
  );
  return rows;
}

/**
 * Dequeues those of these hours that are still due, and returns those that can be packed. The others' monitors
 * have too few newer rounds, so they are retried in an hour.
 */
export async function takeDueHours(
  tx: Queryable,
  hours: readonly MonitorHour[],
  now: Date,
): Promise<MonitorHour[]> {
  const { rows } = await tx.query<{ monitor: string; hour: Date; ready: boolean }>(
    `with due as materialized (
       select monitor, hour,
              exists (select from journal_enabled) or (select count(*) from (
                 select from round r
                  where r.monitor = d.monitor and r.id >= uuid7_floor(d.hour + interval '1 hour')
                  limit $4) as newer) = $4 as ready
         from ${HOURS} join block_due using (monitor, hour) where due_at <= $3),
     later as (
       update block_due b set due_at = $3 + interval '1 hour' from due
        where not ready and b.monitor = due.monitor and b.hour = due.hour),
     taken as (
       delete from block_due b using due
        where ready and b.monitor = due.monitor and b.hour = due.hour)
     select monitor, hour, ready from due`,
    [...columnsOf(hours), now, ROUNDS_IN_ROWS],
  );
  return rows.filter(({ ready }) => ready);
}

/** Deletes the rows of these rounds, and returns those of their results. */
export async function takeRows(
  tx: Queryable,
  rounds: readonly WholeRound[],
): Promise<UnpackedResult[]> {
  const { rows } = await tx.query<UnpackedResult>(
    `with rounds as (delete from round where id = any ($1::uuid[]) and id between $2 and $3)
     delete from result where round = any ($1::uuid[]) and round between $2 and $3
     returning ${RESULT_COLUMNS}`,
    idsAndBounds(rounds),
  );
  return rows;
}

/** By hex digest. Unlike `selectLogIndexes`, it leaves out archived leaves, by which a block could not find its batches. */
export async function selectBatchPlaces(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, number>> {
  const { rows } = await db.query<{ digest: string; idx: number }>(
    `select encode(digest, 'hex') as digest, idx::float8 from log_entry
      where digest = any (array(select decode(d, 'hex') from unnest($1::text[]) as d))`,
    [digests],
  );
  return new Map(rows.map(({ digest, idx }) => [digest, idx]));
}

const RESULT_VALUES = [
  ...['final', 'monitor', 'region', 'outcome', 'failure', 'duration_ms', 'counted', 'batch'],
  ...['batch_index', 'leaf', 'received_at', 'total_us'],
];

/** Copies rounds from blocks to the tables that are exempt from retention. */
export async function keepAsRows(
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
       set ${RESULT_VALUES.map((column) => `${column} = excluded.${column}`).join(', ')}`,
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
