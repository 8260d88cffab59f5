/** The teams that monitors belong to. */
import type { Queryable } from '../store/database.ts';
import { SELECTABLE, type TeamMonitor } from '../store/selectable-table.ts';

const SELECT = `select ${SELECTABLE} from monitor m
  join monitor_revision r on r.monitor = m.id and r.revision = m.revision`;

/** A deleted monitor stays with its last teams, and so does its history. Null selects all. */
export async function selectEverSelectable(
  db: Queryable,
  ids: readonly string[] | null,
): Promise<TeamMonitor[]> {
  const text = `${SELECT} where $1::text[] is null or m.id = any($1)`;
  return (await db.query<TeamMonitor>(text, [ids])).rows;
}

/** Null selects all. */
export async function selectUnclaimedMonitors(
  db: Queryable,
  ids: readonly string[] | null,
): Promise<TeamMonitor[]> {
  const text = `${SELECT} where m.teams is null and ($1::text[] is null or m.id = any($1))`;
  return (await db.query<TeamMonitor>(text, [ids])).rows;
}

/** By monitor; those of no team are left out. */
export type Memberships = ReadonlyMap<string, readonly string[]>;

export async function selectMemberships(
  db: Queryable,
  among: readonly string[] | null = null,
): Promise<Memberships> {
  const { rows } = await db.query<Pick<TeamMonitor, 'id' | 'teams'>>(
    `select id, teams from monitor where teams <> '{}' and exists (select from team)
        and ($1::text[] is null or id = any($1))`,
    [among],
  );
  return new Map(rows.map(({ id, teams }) => [id, teams]));
}

/** The monitors must be locked. */
export async function updateMemberships(tx: Queryable, monitors: readonly TeamMonitor[]) {
  if (monitors.length === 0) return;
  await tx.query(
    `update monitor m set teams = placed.teams
       from jsonb_to_recordset($1::text::jsonb) as placed (id text, teams text[])
      where m.id = placed.id and m.teams is distinct from placed.teams`,
    [JSON.stringify(monitors.map(({ id, teams }) => ({ id, teams })))],
  );
}
