/** The fields that selectors match, for all monitors including paused ones. */
import type { Selectable } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

export type TeamMonitor = Required<Selectable>;

/** SQL on `monitor m`. */
export const TEAMS = `coalesce(m.teams, '{}') as teams`;

/** SQL on `monitor m` and `monitor_revision r`: the columns of a `TeamMonitor`. */
export const SELECTABLE = `m.id, r.definition ->> 'name' as name, r.definition ->> 'group' as "group",
  coalesce(r.definition -> 'labels', '{}') as labels, ${TEAMS}`;

export async function selectSelectable(db: Queryable): Promise<TeamMonitor[]> {
  const { rows } = await db.query<TeamMonitor>(
    `select ${SELECTABLE}
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null`,
  );
  return rows;
}
