/** The stored time of each coordinator. */
import type { ClockAnchor } from '@trustmonitor/timeouts';
import type { Queryable } from '../../platform/store/database.ts';
import { callFunction } from '../../platform/store/functions.ts';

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
             select 0, null, 0, extract(epoch from least(max(last_seen_at), $now))::bigint * 1000,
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
  type Row = { databaseMs: number; steps: Record<string, number> | null };
  const rows = await callFunction<Row>(db, 'store_clock_anchor', {
    coordinator_name: coordinator,
    new_boot: boot,
    new_uptime_ms: uptimeMs,
    new_at_ms: atMs,
    new_step_ms: stepMs,
    new_unconfirmed_ms: unconfirmedMs,
    new_held_ms: heldMs,
  });
  return { databaseMs: rows[0]?.databaseMs ?? Number.NaN, steps: rows[0]?.steps ?? {} };
}

export async function deleteOldAnchors(db: Queryable): Promise<void> {
  await db.query(
    `delete from clock_anchor
      where number not in (select number from clock_anchor order by number desc limit $1)`,
    [ANCHORS_KEPT],
  );
}
