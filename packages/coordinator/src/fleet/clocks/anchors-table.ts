/** The stored time of each coordinator. */
import type { ClockAnchor } from '@trustmonitor/timeouts';
import type { Queryable } from '../../platform/store/database.ts';
import { UNFLUSHED } from '../../platform/store/unflushed.ts';

export interface StoredAnchor extends ClockAnchor {
  readonly stepMs: number;
  readonly unconfirmedMs: number;
  readonly heldMs: number;
}

/** More than ever run at once. */
const ANCHORS_KEPT = 32;

/** The newest first. Until the first is written, the last keepalive that was stored stands in. */
export async function selectAnchors(db: Queryable): Promise<StoredAnchor[]> {
  const { rows } = await db.query<StoredAnchor>(
    `select boot, uptime_ms::float8 as "uptimeMs", at_ms::float8 as "atMs",
            step_ms::float8 as "stepMs", unconfirmed_ms::float8 as "unconfirmedMs",
            held_ms::float8 as "heldMs"
       from (select number, boot, uptime_ms, at_ms, step_ms, unconfirmed_ms, held_ms
               from clock_anchor
              union all
             select 0, null, 0, extract(epoch from least(max(last_seen_at), now()))::bigint * 1000,
                    0, 0, 0
               from agent_status having count(*) > 0) as anchor
      order by number desc`,
  );
  return rows;
}

/** Returns the database's own time, and the steps of the other running coordinators' system clocks. */
export async function upsertAnchor(
  db: Queryable,
  coordinator: string,
  { boot, uptimeMs, atMs, stepMs, unconfirmedMs, heldMs }: StoredAnchor,
): Promise<{ databaseMs: number; steps: Record<string, number> }> {
  const { rows } = await db.query<{ databaseMs: number; steps: Record<string, number> | null }>(
    `insert into clock_anchor (coordinator, boot, uptime_ms, at_ms, step_ms, unconfirmed_ms, held_ms)
     values ($1, $2, $3, $4, $5, $6, $7)
     on conflict (coordinator) do update
       set number = excluded.number, boot = excluded.boot, uptime_ms = excluded.uptime_ms,
           at_ms = excluded.at_ms, step_ms = excluded.step_ms,
           unconfirmed_ms = excluded.unconfirmed_ms, held_ms = excluded.held_ms
     returning ${UNFLUSHED}, date_part('epoch', clock_timestamp()) * 1000 as "databaseMs",
               (select json_object_agg(other.coordinator, other.step_ms) from clock_anchor other
                 where other.coordinator <> $1 and other.coordinator = any (array(
                   select name from coordinator where expires_at > clock_timestamp()))) as steps`,
    [coordinator, boot, uptimeMs, atMs, stepMs, unconfirmedMs, heldMs],
  );
  return { databaseMs: rows[0]?.databaseMs ?? Number.NaN, steps: rows[0]?.steps ?? {} };
}

export async function deleteOldAnchors(db: Queryable): Promise<void> {
  await db.query(
    `delete from clock_anchor
      where number not in (select number from clock_anchor order by number desc limit $1)`,
    [ANCHORS_KEPT],
  );
}
