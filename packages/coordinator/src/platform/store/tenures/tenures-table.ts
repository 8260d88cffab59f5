/** The stored tenures of monitors. */
import { IS_CURRENT } from '../clients-table.ts';
import type { Queryable } from '../database.ts';
import type { OutletKey } from '../outlets-table.ts';
import type { TeamMonitor } from '../selectable-table.ts';
import { dateOf, epochMs } from '../sql-time.ts';
import { hasTrait } from '../traits.ts';

/** What is written of a tenure. `id` is its monitor's. */
export interface TenureRow {
  readonly id: string;
  readonly revision: number;
  readonly lastRevision: number | null;
  readonly groupId: string | null;
  /** Null for a monitor's first. */
  readonly beganAtMs: number | null;
  readonly endedAtMs: number | null;
  readonly client: string | null;
  /** Those that selected the monitor when it ended. Their column is `clients`. */
  readonly outlets: readonly OutletKey[];
  /** The pages that stopped selecting the monitor. */
  readonly dropped: readonly OutletKey[];
  /** The monitor's teams, if it ended with a move. */
  readonly formerTeams: readonly string[] | null;
}

/** With the monitor as it was at the end, or is today. `group` is that group's present name, or null if it has ended. */
export interface StoredTenure extends TenureRow, Omit<TeamMonitor, 'client'> {
  readonly createdAtMs: number;
  /** The monitor has had another client, group or labels since. */
  readonly isHandedOn: boolean;
  readonly hasClientEnded: boolean;
}

/** Each monitor's oldest first. The condition is on `tenure t`, `monitor m` and its `monitor_revision r`. */
async function selectWhere(db: Queryable, condition: string, values: unknown[]) {
  const { rows } = await db.query<StoredTenure>(
    `select m.id, t.revision, t.last_revision as "lastRevision", t.group_id as "groupId", t.client,
            t.clients as outlets, t.dropped,
            ${epochMs('t.began_at')} as "beganAtMs", ${epochMs('t.ended_at')} as "endedAtMs",
            ${epochMs('m.created_at')} as "createdAtMs", t.teams as "formerTeams",
            r.definition ->> 'name' as name, case when g.ended_at is null then g.name end as "group",
            coalesce(r.definition -> 'labels', '{}') as labels, coalesce(t.teams, m.teams, '{}') as teams,
            t.ended_at is not null and exists (select from client c where id = t.client and not ${IS_CURRENT}) as "hasClientEnded",
            t.ended_at is not null and exists (
              select from tenure later join monitor_revision first using (monitor, revision)
               where monitor = m.id and revision > t.revision
                 and (later.client, later.group_id, first.definition -> 'labels') is distinct from (t.client, t.group_id, r.definition -> 'labels')
                 and (later.client = t.client) is not true
            ) as "isHandedOn"
       from tenure t
       join monitor m on m.id = t.monitor
       join monitor_revision r on r.monitor = m.id and r.revision = coalesce(t.last_revision, m.revision)
       left join monitor_group g on g.id = t.group_id
      where ${condition} order by m.id, t.revision`,
    values,
  );
  return rows;
}

/** Null selects those of all monitors. */
export const selectTenures = (db: Queryable, ids: readonly string[] | null) =>
  ids === null ? selectWhere(db, 'true', []) : selectWhere(db, 'm.id = any($1::text[])', [ids]);

/** All tenures of those among these monitors that have an ended one. */
export const selectMovedTenures = (db: Queryable, ids: readonly string[]) =>
  selectWhere(
    db,
    'm.id = any(array(select monitor from tenure where monitor = any($1::text[]) and ended_at is not null))',
    [ids],
  );

export const selectGroupTenures = (db: Queryable, groupId: string) =>
  selectWhere(db, 't.group_id = $1', [groupId]);

export const selectClientTenures = (db: Queryable, client: string) =>
  selectWhere(db, 't.client = $1', [client]);

/** Those that name the outlet, and at least all that have one of the traits. */
export const selectTenuresWith = (
  db: Queryable,
  traits: readonly string[],
  key: OutletKey | null,
) =>
  selectWhere(
    db,
    `$1 = any(t.clients || t.dropped) or g.name = any($2::text[]) or ${hasTrait('$2')}`,
    [key, traits],
  );

/** With `isAssigned` null, the clients of new ones are still to be worked out. */
export async function upsertTenures(
  tx: Queryable,
  all: readonly TenureRow[],
  isAssigned: true | null = true,
): Promise<void> {
  if (all.length === 0) return;
  const rows = all.map((one) => ({
    monitor: one.id,
    revision: one.revision,
    last_revision: one.lastRevision,
    group_id: one.groupId,
    began_at: dateOf(one.beganAtMs),
    ended_at: dateOf(one.endedAtMs),
    client: one.client,
    is_assigned: isAssigned,
    clients: [...new Set(one.outlets)],
    dropped: [...new Set(one.dropped)],
    teams: one.formerTeams,
  }));
  await tx.query(
    `insert into tenure select * from json_populate_recordset(null::tenure, $1)
     on conflict (monitor, revision) do update
       set last_revision = excluded.last_revision, group_id = excluded.group_id, ended_at = excluded.ended_at,
           client = excluded.client, clients = excluded.clients, dropped = excluded.dropped, teams = excluded.teams`,
    [JSON.stringify(rows)],
  );
}

type Identity = Pick<TenureRow, 'id' | 'revision'>;

/** The monitor of a present tenure gets its client too. */
export async function updateTenureClients(
  tx: Queryable,
  all: readonly (Identity & Pick<TenureRow, 'client'>)[],
): Promise<void> {
  if (all.length === 0) return;
  await tx.query(
    `with assigned as (
       update tenure t set client = new.client, is_assigned = true
         from json_to_recordset($1) as new (id text, revision integer, client text)
        where (t.monitor, t.revision) = (new.id, new.revision) returning t.*)
     update monitor m set client = t.client from assigned t
      where m.id = t.monitor and coalesce(t.last_revision, m.revision) = m.revision and m.client is distinct from t.client`,
    [JSON.stringify(all.map(({ id, revision, client }) => ({ id, revision, client })))],
  );
}

export async function addDropped(
  tx: Queryable,
  key: OutletKey,
  all: readonly Identity[],
): Promise<void> {
  if (all.length === 0) return;
  await tx.query(
    `update tenure t set dropped = array_remove(t.dropped, $1) || $1::text
       from unnest($2::text[], $3::int[]) as shown (id, revision) where (t.monitor, t.revision) = (shown.id, shown.revision)`,
    [key, all.map(({ id }) => id), all.map(({ revision }) => revision)],
  );
}

export async function forgetOutlet(tx: Queryable, key: OutletKey): Promise<void> {
  await tx.query(
    `update tenure set clients = array_remove(clients, $1), dropped = array_remove(dropped, $1)
      where $1 = any(clients || dropped)`,
    [key],
  );
}

export const beginTenure = (
  start: Pick<TenureRow, 'id' | 'revision' | 'groupId' | 'beganAtMs' | 'client'>,
): TenureRow => ({
  id: start.id,
  revision: start.revision,
  groupId: start.groupId,
  beganAtMs: start.beganAtMs,
  lastRevision: null,
  endedAtMs: null,
  client: start.client,
  outlets: [],
  dropped: [],
  formerTeams: null,
});
