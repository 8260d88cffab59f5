/** Queries that delete expired data and preserve evidence. */
import { LINK_DAYS } from '../../platform/retention-periods.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Holding } from '../../platform/store/partitions.ts';
import { selectOldestDue } from '../../platform/store/rollups/index.ts';
import { KEPT_BATCHES } from '../../platform/store/rounds/index.ts';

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
          and not exists (select from ${KEPT_BATCHES} k where k.batch = b.digest)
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
          and not (channel like 'person-%' and created_at > $settled - make_interval(days => $3))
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

/** For each kind of data, the earliest time that a rollup has yet to read from it. */
export type Pending = Partial<Record<Holding, number | undefined>>;

export async function selectOldestPending(db: Queryable, wholeSinceMs: number): Promise<Pending> {
  const { rows } = await db.query<{ at: Date | null }>('select min(at) as at from traffic_due');
  return { ...(await selectOldestDue(db, wholeSinceMs)), trafficStep: rows[0]?.at?.getTime() };
}
