/** The fields that selectors match, for all monitors including paused ones. */
import type { CheckDefinition, Selectable } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

export type TeamMonitor = Selectable & Required<Pick<Selectable, 'name' | 'teams'>>;

/** SQL on `monitor m`. */
export const TEAMS = `coalesce(m.teams, '{}') as teams`;

/** SQL on `monitor m` and `monitor_revision r`: the columns of a `TeamMonitor`. */
export const SELECTABLE = `m.id, r.definition ->> 'name' as name, r.definition ->> 'group' as "group",
  coalesce(r.definition -> 'labels', '{}') as labels, m.client, ${TEAMS}`;

/** All, or those of `ids`. */
export async function selectSelectable(
  db: Queryable,
  ids: readonly string[] | null = null,
): Promise<TeamMonitor[]> {
  if (ids?.length === 0) return [];
  const { rows } = await db.query<TeamMonitor>(
    `select ${SELECTABLE}
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null and ($1::text[] is null or m.id = any($1))`,
    [ids],
  );
  return rows;
}

/** By their latest revision, also if they are deleted. */
export async function selectWithChecks(db: Queryable, ids: readonly string[]) {
  const { rows } = await db.query<
    TeamMonitor & { readonly check: CheckDefinition; readonly hasMoved: boolean }
  >(
    `select ${SELECTABLE}, r.definition -> 'check' as "check",
            exists (select from tenure where monitor = m.id and began_at is not null) as "hasMoved"
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any($1::text[])`,
    [ids],
  );
  return rows;
}
