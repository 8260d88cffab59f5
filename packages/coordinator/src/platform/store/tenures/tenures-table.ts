/** The stored tenures of monitors. */
import type { ClientKey } from '../clients.ts';
import type { Queryable } from '../database.ts';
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
  /** Until it ends, only those that were deleted. */
  readonly clients: readonly ClientKey[];
  /** The pages that stopped selecting the monitor. */
  readonly dropped: readonly ClientKey[];
  /** The monitor's teams, if it ended with a move. */
  readonly formerTeams: readonly string[] | null;
}

/** With the monitor as it was at the end, or is today. `group` is that group's present name, or null if it has ended. */
export interface StoredTenure extends TenureRow, TeamMonitor {
  readonly createdAtMs: number;
  /** The monitor has another group or other labels today. */
  readonly isHandedOn: boolean;
  /** The clients that have stopped naming its group. */
  readonly formerClients: readonly ClientKey[];
}

/** Each monitor's oldest first. The condition is on `tenure t`, `monitor m` and its `monitor_revision r`. */
async function selectWhere(db: Queryable, condition: string, values: unknown[]) {
  const { rows } = await db.query<StoredTenure>(
    `select m.id, t.revision, t.last_revision as "lastRevision", t.group_id as "groupId", t.clients, t.dropped,
            ${epochMs('t.began_at')} as "beganAtMs", ${epochMs('t.ended_at')} as "endedAtMs",
            ${epochMs('m.created_at')} as "createdAtMs", t.teams as "formerTeams",
            r.definition ->> 'name' as name, case when g.ended_at is null then g.name end as "group",
            coalesce(r.definition -> 'labels', '{}') as labels, coalesce(t.teams, m.teams, '{}') as teams,
            coalesce(g.former_clients, '{}') as "formerClients",
            t.ended_at is not null and exists (
              select from tenure later join monitor_revision first using (monitor, revision)
               where monitor = m.id and revision > t.revision
                 and (later.group_id, first.definition -> 'labels') is distinct from (t.group_id, r.definition -> 'labels')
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

/** Those that name the client, and at least all that have one of the traits. */
export const selectClientTenures = (db: Queryable, key: ClientKey, traits: readonly string[]) =>
  selectWhere(
    db,
    `$1 = any(t.clients || t.dropped) or g.name = any($2::text[]) or ${hasTrait('$2')}`,
    [key, traits],
  );

export async function upsertTenures(tx: Queryable, all: readonly TenureRow[]): Promise<void> {
  if (all.length === 0) return;
  const rows = all.map((one) => ({
    monitor: one.id,
    revision: one.revision,
    last_revision: one.lastRevision,
    group_id: one.groupId,
    began_at: dateOf(one.beganAtMs),
    ended_at: dateOf(one.endedAtMs),
    clients: [...new Set(one.clients)],
    dropped: [...new Set(one.dropped)],
    teams: one.formerTeams,
  }));
  await tx.query(
    `insert into tenure select * from json_populate_recordset(null::tenure, $1)
     on conflict (monitor, revision) do update
       set last_revision = excluded.last_revision, group_id = excluded.group_id, ended_at = excluded.ended_at,
           clients = excluded.clients, dropped = excluded.dropped, teams = excluded.teams`,
    [JSON.stringify(rows)],
  );
}

/** Changes nothing else, so it cannot undo the end that another transaction has given one of them. */
export async function updateTenureClients(
  tx: Queryable,
  key: ClientKey,
  all: readonly (Pick<TenureRow, 'id' | 'revision'> &
    Record<'client' | 'dropped', ClientKey | null>)[],
): Promise<void> {
  if (all.length === 0) return;
  await tx.query(
    `update tenure t set clients = array_remove(array_remove(t.clients, $1) || new.client, null),
                         dropped = array_remove(array_remove(t.dropped, $1) || new.dropped, null)
       from json_to_recordset($2) as new (id text, revision integer, client text, dropped text)
      where (t.monitor, t.revision) = (new.id, new.revision)`,
    [key, JSON.stringify(all)],
  );
}

export const beginTenure = (
  start: Pick<TenureRow, 'id' | 'revision' | 'groupId' | 'beganAtMs'>,
): TenureRow => ({
  id: start.id,
  revision: start.revision,
  groupId: start.groupId,
  beganAtMs: start.beganAtMs,
  lastRevision: null,
  endedAtMs: null,
  clients: [],
  dropped: [],
  formerTeams: null,
});
