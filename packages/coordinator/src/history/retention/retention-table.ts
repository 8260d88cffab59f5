/** Queries that delete expired data and preserve evidence. */
import { selectPacked } from '../../platform/store/blocks/blocks-table.ts';
import type { PartitionedTable } from '../../platform/store/partitions.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { keepAsRows } from '../rollups/packing-table.ts';
import { LINK_DAYS } from '../../platform/retention-periods.ts';

/**
 * Rounds since `sinceMs` that evidence needs or may need: those cited by a record, or in a streak
 * that a monitor's next record would cite.
 *
 * A record is written after its rounds, so older records can be skipped. The payload is read as
 * `json`, which, unlike `jsonb`, accepts every text that can be signed.
 */
export async function selectNeededRounds(db: Queryable, sinceMs: number): Promise<string[]> {
  const { rows } = await db.query<{ round: string }>(
    `select named.round->>'round' as round
       from (select envelope, recorded_at from record
             union all select envelope, recorded_at from held_record) as signed,
            json_array_elements(convert_from(decode(envelope->>'payload', 'base64'), 'UTF8')::json
                                  ->'predicate'->'rounds') as named (round)
      where recorded_at >= $1
     union
     select streak.round->>'id' from monitor_state,
            jsonb_array_elements(case jsonb_typeof(state->'streak'->'rounds')
                                   when 'array' then state->'streak'->'rounds' end)
              as streak (round)`,
    [new Date(sinceMs)],
  );
  return rows.map(({ round }) => round);
}

/** Columns are named explicitly, because their order may differ in the `kept_` tables. */
export const ROUND =
  'id, monitor, revision, opened_at, closed_at, verdict, required, members, votes';
export const RESULT =
  'round, agent, attempt, final, monitor, region, outcome, failure, duration_ms, counted, batch, ' +
  'batch_index, leaf, received_at, total_us';

/** Copies the given rounds that precede `before` to the permanent table. */
export async function keepRounds(
  tx: Queryable,
  rounds: readonly string[],
  before: string,
): Promise<void> {
  await tx.query(
    `insert into kept_round (${ROUND})
     select ${ROUND} from round where id = any($1::uuid[]) and id < $2 on conflict do nothing`,
    [rounds, before],
  );
}

/** The same for every result of these rounds, counted or not. */
export async function keepResults(
  tx: Queryable,
  rounds: readonly string[],
  before: string,
): Promise<void> {
  await tx.query(
    `insert into kept_result (${RESULT})
     select ${RESULT} from result where round = any($1::uuid[]) and round < $2 on conflict do nothing`,
    [rounds, before],
  );
}

/** The same for rounds that are packed: they become rows again. */
export async function keepPacked(
  tx: Queryable,
  rounds: readonly string[],
  before: string,
): Promise<void> {
  const packed = await selectPacked(
    tx,
    rounds.filter((id) => id < before),
  );
  if (packed.rounds.length > 0) await keepAsRows(tx, packed);
}

/** Drops hours that expired unpacked from the queue and the journal. */
export async function deleteDueHours(tx: Queryable, beforeMs: number): Promise<void> {
  await tx.query(
    `with dequeued as (delete from block_due where hour < $1)
     delete from journal where id < uuid7_floor(greatest($1, 'epoch'))`,
    [new Date(beforeMs)],
  );
}

/**
 * Deletes at most `limit` batches received before `beforeMs`. Keeps those that prove a retained
 * result, and each agent's newest, which its next batch chains to.
 */
export async function deleteBatches(
  tx: Queryable,
  beforeMs: number,
  limit: number,
): Promise<number> {
  const { rowCount } = await tx.query(
    `delete from batch where digest in (
       select digest from batch b
        where received_at < $1
          and not exists (select from kept_result k where k.batch = b.digest)
          and exists (select from batch n where n.agent = b.agent and n.seq > b.seq)
        limit $2)`,
    [new Date(beforeMs), limit],
  );
  return rowCount ?? 0;
}

/** Deletes at most `limit` notifications that were delivered or abandoned before `beforeMs`. */
export async function deleteDone(tx: Queryable, beforeMs: number, limit: number): Promise<number> {
  const { rowCount } = await tx.query(
    `delete from outbox where id in (
       select id from outbox
        where coalesce(delivered_at, given_up_at) < $1
          and (delivered_at is not null or given_up_at is not null)
          and not (channel like 'person-%' and created_at > now() - make_interval(days => $3))
        limit $2)`,
    [new Date(beforeMs), limit, LINK_DAYS],
  );
  return rowCount ?? 0;
}

/**
 * Examines at most `limit` checkpoints from before `beforeMs`, oldest first and each only once.
 * Needed ones are kept permanently and the others deleted. Returns how many were examined. A
 * checkpoint is needed if
 *
 * - a stored batch names it as seen by its agent; or
 * - it is the first cosigned checkpoint over a leaf whose document is still stored, so it proves
 *   that document and when it was logged.
 *
 * Each pass also keeps one more, so that every leaf has a checkpoint soon after it and the next
 * pass need not look further back. The newest cosigned checkpoint and any later ones are skipped.
 */
export async function sweepCheckpoints(
  tx: Queryable,
  beforeMs: number,
  limit: number,
): Promise<number> {
  // Scalar subqueries instead of `exists`, which the planner may turn into a hash of all batches.
  const { rows } = await tx.query<{ count: number }>(
    `with old as materialized (
       select size, note_digest, cosigned is not null as is_cosigned,
              coalesce((select max(p.size) from checkpoint p
                         where p.cosigned is not null and p.size < c.size), 0) as after
         from checkpoint c
        where may_go and created_at < $1
          and size < (select max(size) from checkpoint where cosigned is not null)
        order by created_at, size limit $2),
     needed as materialized (
       select size from old c
        where (select true from batch b where b.seen = c.note_digest limit 1)
           or (select true from log_leaves l where l.seen @> array[c.note_digest] limit 1)
           or is_cosigned and (
                select true from log_entry e
                 where e.idx >= c.after and e.idx < c.size
                   and (e.kind <> 'batch'
                        or (select true from batch b where b.digest = e.digest limit 1)
                        or (select batches is not null from log_leaves l where l.tile = e.idx / 256))
                 limit 1)
       union select max(size) from old where is_cosigned),
     kept as (update checkpoint set may_go = false where size in (select size from needed)),
     gone as (delete from checkpoint
               where size in (select size from old except select size from needed))
     select count(*)::int as count from old`,
    [new Date(beforeMs), limit],
  );
  return rows[0]?.count ?? 0;
}

/** By table, the earliest time that a rollup has yet to read from it. */
export type Pending = Partial<Record<PartitionedTable, number | undefined>>;

/** Minutes before `wholeSinceMs` are never rolled up. Due hours and days always are, however old. */
export async function selectOldestPending(db: Queryable, wholeSinceMs: number): Promise<Pending> {
  type Row = Record<'raw' | 'minute' | 'hour' | 'traffic', Date | null>;
  const { rows } = await db.query<Row>(
    `select dirty as raw, least(dirty, hour) as minute, least(dirty, hour, day) as hour,
            (select min(at) from traffic_due) as traffic
       from (select (select min(minute) from rollup_dirty where minute >= $1) as dirty,
                    (select min(at) from rollup_due where level = 'hour') as hour,
                    (select min(at) from rollup_due where level = 'day') as day) as oldest`,
    [new Date(wholeSinceMs)],
  );
  const [raw, minute, hour, traffic] = (['raw', 'minute', 'hour', 'traffic'] as const).map(
    (level) => rows[0]?.[level]?.getTime(),
  );
  return {
    result: raw,
    round: raw,
    round_block: raw,
    rollup_minute: minute,
    verdict_minute: minute,
    rollup_hour: hour,
    verdict_hour: hour,
    traffic_step: traffic,
  };
}
