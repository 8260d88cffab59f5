/** Stored maintenance windows, and how far ahead each is announced. */
import type { MaintenanceWindow, OwnerName, Claim } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

export interface StoredWindow {
  readonly definition: MaintenanceWindow;
  /** The owner that manages it as code, or null. */
  readonly owner: OwnerName | null;
  readonly claim: Claim | null;
  /** Occurrences that start earlier are announced or skipped. */
  readonly plannedUntilMs: number;
  /** When it is ended, unless its lease is renewed; null without a lease. */
  readonly leaseUntilMs: number | null;
  readonly createdAtMs: number;
}

export type WrittenWindow = Pick<StoredWindow, 'definition' | 'owner' | 'claim'>;

const SELECT = `select definition, owner, claim, ${epochMs('planned_until')} as "plannedUntilMs",
  ${epochMs('lease_until')} as "leaseUntilMs", ${epochMs('created_at')} as "createdAtMs"
  from maintenance_window where removed_at is null`;

export async function selectWindow(db: Queryable, id: string): Promise<StoredWindow | null> {
  const { rows } = await db.query<StoredWindow>(`${SELECT} and id = $1`, [id]);
  return rows[0] ?? null;
}

/** One page, by id. */
export async function selectWindowPage(
  db: Queryable,
  after: string,
  limit: number,
): Promise<StoredWindow[]> {
  const { rows } = await db.query<StoredWindow>(`${SELECT} and id > $1 order by id limit $2`, [
    after,
    limit,
  ]);
  return rows;
}

export async function selectWindowsById(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, StoredWindow>> {
  const { rows } = await db.query<StoredWindow>(`${SELECT} and id = any($1::text[])`, [ids]);
  return new Map(rows.map((row) => [row.definition.id, row]));
}

export async function selectRecurringWindows(db: Queryable): Promise<StoredWindow[]> {
  const { rows } = await db.query<StoredWindow>(
    `${SELECT} and definition -> 'schedule' ->> 'type' = 'cron' order by id`,
  );
  return rows;
}

/** Those that recur, or whose occurrence is neither over nor cancelled. */
export async function selectLiveWindows(db: Queryable): Promise<StoredWindow[]> {
  const { rows } = await db.query<StoredWindow>(
    `${SELECT} and (definition -> 'schedule' ->> 'type' = 'cron' or id in (
       select window_id from maintenance_occurrence where ends_at > $now and ends_at > starts_at)) order by id`,
  );
  return rows;
}

/** Those whose ids end as `nestedWindowId` makes them, by id. */
export async function selectNumberedWindows(db: Queryable): Promise<StoredWindow[]> {
  const { rows } = await db.query<StoredWindow>(`${SELECT} and id ~ '-m[0-9]+$' order by id`);
  return rows;
}

/** The sorted ids of the owner's windows, except `beside`. */
export async function selectWindowsOwned(
  db: Queryable,
  owner: OwnerName,
  beside: readonly string[],
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `select id from maintenance_window
      where removed_at is null and owner = $1 and id <> all($2::text[]) order by id`,
    [owner, beside],
  );
  return rows.map(({ id }) => id);
}

/** Ids of recurring windows whose occurrences are not announced up to `untilMs`, and of windows whose lease has expired. */
export async function selectWindowsToPlan(
  db: Queryable,
  untilMs: number,
  nowMs: number,
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `select id from maintenance_window
      where removed_at is null and (lease_until <= $2
         or planned_until < $1 and definition -> 'schedule' ->> 'type' = 'cron') order by id`,
    [new Date(untilMs), new Date(nowMs)],
  );
  return rows.map(({ id }) => id);
}

/** Also restores a removed window. */
export async function upsertWindow(
  tx: Queryable,
  { definition, owner }: WrittenWindow,
  plannedUntilMs: number,
): Promise<void> {
  await tx.query(
    `insert into maintenance_window (id, definition, owner, planned_until) values ($1, $2, $3, $4)
     on conflict (id) do update
       set definition = excluded.definition, owner = excluded.owner,
           planned_until = excluded.planned_until, updated_at = $now, removed_at = null, lease_until = null,
           created_at = case when maintenance_window.removed_at is null
                             then maintenance_window.created_at else $now end`,
    [definition.id, definition, owner, new Date(plannedUntilMs)],
  );
}

export async function updateWindowOwners(
  tx: Queryable,
  ids: readonly string[],
  owner: OwnerName,
): Promise<void> {
  await tx.query(
    'update maintenance_window set owner = $2, updated_at = $now where id = any($1::text[])',
    [ids, owner],
  );
}

export async function updatePlannedUntil(
  tx: Queryable,
  id: string,
  plannedUntilMs: number,
): Promise<void> {
  await tx.query('update maintenance_window set planned_until = $2 where id = $1', [
    id,
    new Date(plannedUntilMs),
  ]);
}

export async function updateLease(
  tx: Queryable,
  id: string,
  untilMs: number | null,
): Promise<void> {
  await tx.query('update maintenance_window set lease_until = $2 where id = $1', [
    id,
    untilMs === null ? null : new Date(untilMs),
  ]);
}

export async function markWindowRemoved(tx: Queryable, id: string): Promise<void> {
  await tx.query(
    'update maintenance_window set removed_at = $now, updated_at = $now where id = $1',
    [id],
  );
}

/** By window: who wrote it last, as in the audit log. */
export async function selectPlanners(
  db: Queryable,
  windows: readonly { readonly id: string }[],
): Promise<Map<string, string>> {
  if (windows.length === 0) return new Map();
  const { rows } = await db.query<{ subject: string; actor: string }>(
    `select distinct on (subject) subject, actor from audit
      where subject = any($1) and action in ('maintenance.created', 'maintenance.changed')
      order by subject, id desc`,
    [windows.map(({ id }) => id)],
  );
  return new Map(rows.map(({ subject, actor }) => [subject, actor]));
}
