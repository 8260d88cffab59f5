/** The fields that selectors match, for all monitors including paused ones. */
import type { Selectable } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

export async function selectSelectable(db: Queryable): Promise<Selectable[]> {
  const { rows } = await db.query<Required<Selectable>>(
    `select m.id, r.definition ->> 'name' as name, r.definition ->> 'group' as "group",
            coalesce(r.definition -> 'labels', '{}') as labels
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null`,
  );
  return rows;
}
