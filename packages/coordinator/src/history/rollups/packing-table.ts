/** Queries that move rounds and results into and out of blocks. */
import type { Result, Uuid7 } from '@trustmonitor/protocol';
import type { PackedResult } from '../../platform/store/blocks/block.ts';
import type { MonitorHour, Unpacked } from '../../platform/store/blocks/blocks-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { plainArray } from '../../platform/store/arrays.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { ROUND_COLUMNS } from '../../platform/store/rounds.ts';
import type { StoredRound } from '../../platform/store/stored-round.ts';
import { isOwn, type Shards } from './share-table.ts';

/**
 * This many of a monitor's newest rounds stay in rows, for readers that look back: rollups need the
 * preceding rounds, and incidents the last good results.
 */
const ROUNDS_IN_ROWS = 64;

const HOURS = 'unnest($1::text[], $2::timestamptz[]) as d (monitor, hour)';
const columnsOf = (hours: readonly MonitorHour[]): [string[], Date[]] => [
  hours.map(({ monitor }) => monitor),
  hours.map(({ hour }) => hour),
];

/**
 * Queues hours for packing from `dueAt` on. Null means at once, in the order of their first rounds: monitors
 * that are checked at the same moment share their pages on disk, so each page is rewritten once.
 */
export async function insertDueHours(
  tx: Queryable,
  hours: readonly MonitorHour[],
  dueAt: Date | null,
): Promise<void> {
  await tx.query(
    `insert into block_due (monitor, hour, due_at)
     select distinct monitor, hour, coalesce($3::timestamptz, (
              select opened_at from round where monitor = d.monitor and id >= uuid7_floor(d.hour)
                 and id < uuid7_floor(d.hour + interval '1 hour') order by id limit 1), hour)
       from ${HOURS} on conflict do nothing`,
    [...columnsOf(hours), dueAt],
  );
}

/** At most `limit` hours that are due for packing, the longest due first. */
export async function selectDueHours(
  db: Queryable,
  now: Date,
  limit: number,
  shards: Shards,
): Promise<MonitorHour[]> {
  const { rows } = await db.query<MonitorHour>(
    `select monitor, hour from block_due d where due_at <= $1 and ${isOwn('d.monitor', '$3')}
      order by due_at, hour limit $2`,
    [now, limit, shards],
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
              (select count(*) from (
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

/** Deletes and returns the closed rounds of these hours, in order. */
export async function takeRounds(
  tx: Queryable,
  hours: readonly MonitorHour[],
): Promise<StoredRound[]> {
  const times = hours.map(({ hour }) => hour.getTime());
  const { rows } = await tx.query<StoredRound>(
    `with taken as (
       delete from round r using ${HOURS}
        where r.monitor = d.monitor and r.id >= uuid7_floor(d.hour)
          and r.id < uuid7_floor(d.hour + interval '1 hour')
          -- Other partitions are not even planned for.
          and r.id >= uuid7_floor($3) and r.id < uuid7_floor($4)
       returning r.*)
     select ${ROUND_COLUMNS} from taken order by id`,
    [...columnsOf(hours), new Date(Math.min(...times)), new Date(Math.max(...times) + 3_600_000)],
  );
  return rows;
}

/** Deletes and returns these rounds' results, ordered by round, agent and attempt. */
export async function takeResults(
  tx: Queryable,
  rounds: readonly Uuid7[],
): Promise<PackedResult[]> {
  const { rows } = await tx.query<PackedResult>(
    `with taken as (
       delete from result where round = any($1::uuid[]) and round >= $2 and round <= $3 returning *)
     select round, leaf, batch_index as index, counted, ${epochMs('received_at')} as "receivedAtMs",
            coalesce(to_json(e.idx), to_json(encode(batch, 'hex'))) as batch
       from taken left join log_entry e on e.digest = taken.batch
      order by round, taken.agent, attempt`,
    [plainArray(rounds), rounds[0], rounds.at(-1)],
  );
  return rows;
}

const RESULT_VALUES = [
  ...['final', 'monitor', 'region', 'outcome', 'failure', 'duration_ms', 'counted', 'batch'],
  ...['batch_index', 'leaf', 'received_at', 'total_us'],
];

/** Restores the original rows. The `kept_` tables are exempt from retention. */
export async function restoreRows(
  tx: Queryable,
  { rounds, results }: Pick<Unpacked, 'rounds' | 'results'>,
  to: '' | 'kept_' = '',
): Promise<void> {
  await tx.query(
    `insert into ${to}round select * from json_populate_recordset(null::${to}round, $1)
     on conflict do nothing`,
    [JSON.stringify(rounds.map(roundRow))],
  );
  // A conflicting row arrived after packing: it was resent, or too late to count.
  await tx.query(
    `insert into ${to}result select * from json_populate_recordset(null::${to}result, $1)
     on conflict (round, agent, attempt) do update
       set ${RESULT_VALUES.map((column) => `${column} = excluded.${column}`).join(', ')}`,
    [JSON.stringify(results.map(resultRow))],
  );
}

function roundRow({ openedAtMs, closedAtMs, ...same }: StoredRound): object {
  return { ...same, opened_at: new Date(openedAtMs), closed_at: new Date(closedAtMs) };
}

function resultRow(stored: Unpacked['results'][number]): object {
  // Skip validation: it was verified on arrival, and must not block a rollup.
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

/** Those of these hours that are packed. */
export async function selectHoursToUnpack(
  tx: Queryable,
  hours: readonly MonitorHour[],
): Promise<MonitorHour[]> {
  const { rows } = await tx.query<MonitorHour>(
    `select distinct monitor, hour
       from unnest($1::text[], $2::timestamptz[]) as d (monitor, hour) join round_block using (monitor, hour)`,
    columnsOf(hours),
  );
  return rows;
}
