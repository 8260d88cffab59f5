/**
 * The self-check's alert event and message, and the one row that says when we last watched. A crash may undo
 * an insert and give its id to a real alert, so nothing is deleted by its id alone.
 */
import type { AlertFacts } from '@trustmonitor/alerting';
import { SELF_CHECK_CHANNEL } from '../../../recipients/channels/outbox-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { epochMs } from '../../../platform/store/sql-time.ts';
import { UNFLUSHED } from '../../../platform/store/unflushed.ts';
import { STAGED_KEY } from '../../../messages/alerts-table.ts';

const STAGED_ALERT: AlertFacts = {
  key: STAGED_KEY,
  kind: 'self-check',
  monitor: null,
  severity: 'info',
  verdict: null,
  regionsDown: [],
  dependsOn: [],
  settleMs: 0,
  alerts: [],
};

interface StagedEvent {
  readonly id: string;
  /** The oldest event that was not routed yet, which may be this one. */
  readonly first: string;
}

/** Acknowledges an alert that never opened: routers of every release take a full turn, and notify nobody. */
export async function insertStagedEvent(db: Queryable): Promise<StagedEvent> {
  const { rows } = await db.query<StagedEvent>(
    `insert into alert_event (key, step, facts, message) values ($1, 'acknowledged', $2, '{}')
     returning id, least(id, (select min(id) from alert_event where routed_at is null)) as first, ${UNFLUSHED}`,
    [STAGED_ALERT.key, JSON.stringify(STAGED_ALERT)],
  );
  return rows[0] as StagedEvent;
}

/** Whether the router has got past `first`. If so, the event is deleted. */
export async function settleStagedEvent(
  db: Queryable,
  { id, first }: StagedEvent,
): Promise<boolean> {
  const { rows } = await db.query(
    `with waiting as (select from alert_event where id = $3 and routed_at is null),
     deleted as (
       delete from alert_event
        where id in (select id from alert_event
                      where id = $1 and key = $2 and not exists (table waiting) for update skip locked))
     select ${UNFLUSHED} where not exists (table waiting)`,
    [id, STAGED_ALERT.key, first],
  );
  return rows.length > 0;
}

export async function deleteStagedEvent(db: Queryable, id: string): Promise<void> {
  // A router that hangs may hold the row. Retention then drops it.
  await db.query(
    `delete from alert_event
      where id in (select id from alert_event where id = $1 and key = $2 for update skip locked)
     returning ${UNFLUSHED}`,
    [id, STAGED_ALERT.key],
  );
}

export async function insertStagedMessage(db: Queryable, payload: object): Promise<string> {
  const { rows } = await db.query<{ id: string }>(
    `insert into outbox (channel, keys, payload, created_at, next_attempt_at)
     values ($1, '{}', $2, $now, $now) returning id, ${UNFLUSHED}`,
    [SELF_CHECK_CHANNEL, JSON.stringify(payload)],
  );
  return rows[0]?.id ?? '';
}

/** Whether it was taken, and so is deleted. */
export async function settleStagedMessage(db: Queryable, id: string): Promise<boolean> {
  const { rows } = await db.query(
    `delete from outbox where id = $1 and channel = $2 and delivered_at is not null
     returning ${UNFLUSHED}`,
    [id, SELF_CHECK_CHANNEL],
  );
  return rows.length > 0;
}

export async function deleteStagedMessage(db: Queryable, id: string): Promise<void> {
  await db.query(`delete from outbox where id = $1 and channel = $2 returning ${UNFLUSHED}`, [
    id,
    SELF_CHECK_CHANNEL,
  ]);
}

/** Leaves out deleted and paused monitors. */
export async function countWatched(db: Queryable, most: number): Promise<number> {
  const { rows } = await db.query<{ count: number }>(
    `select count(*)::int as count from (
       select from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
        where m.deleted_at is null and (r.definition ->> 'enabled')::boolean limit $1) as watched`,
    [most],
  );
  return rows[0]?.count ?? 0;
}

export interface LastWatched {
  readonly atMs: number;
  /** The process that wrote it, and its machine's uptime then. */
  readonly process: string;
  readonly uptimeMs: number;
  /** Why watching ended after that, if a coordinator could store it. */
  readonly reason: string | null;
}

/** Null before the first self-check. Locks the row, so that only one coordinator notifies. */
export async function lockLastWatched(tx: Queryable): Promise<LastWatched | null> {
  const { rows } = await tx.query<LastWatched>(
    `select ${epochMs('at')} as "atMs", process, uptime_ms as "uptimeMs", reason
       from last_watched for update`,
  );
  return rows[0] ?? null;
}

export async function upsertLastWatched(
  tx: Queryable,
  { atMs, process, uptimeMs }: Omit<LastWatched, 'reason'>,
): Promise<void> {
  await tx.query(
    `insert into last_watched (at, process, uptime_ms) values ($1, $2, $3)
     on conflict (one) do update
       set at = excluded.at, process = excluded.process, uptime_ms = excluded.uptime_ms,
           reason = null`,
    [new Date(atMs), process, uptimeMs],
  );
}

/** As `upsertLastWatched`, outside a transaction, but only if the row is from `sinceMs` or later. */
export async function extendLastWatched(
  db: Queryable,
  { atMs, process, uptimeMs }: Omit<LastWatched, 'reason'>,
  sinceMs: number,
): Promise<boolean> {
  const { rows } = await db.query(
    `update last_watched set at = $1, process = $2, uptime_ms = $3, reason = null where at >= $4
     returning ${UNFLUSHED}`,
    [new Date(atMs), process, uptimeMs, new Date(sinceMs)],
  );
  return rows.length > 0;
}

/** The first reason stays. */
export async function updateGapReason(db: Queryable, reason: string): Promise<void> {
  await db.query('update last_watched set reason = $1 where reason is null', [reason]);
}

/** Whether a coordinator has notified that it lost the database soon after `atMs`. */
export async function wasDatabaseLost(
  db: Queryable,
  atMs: number,
  withinMs: number,
): Promise<boolean> {
  const { rows } = await db.query(
    `select from notice where topic = 'database.away' and began_at between $1 and $2 limit 1`,
    [new Date(atMs), new Date(atMs + withinMs)],
  );
  return rows.length > 0;
}
