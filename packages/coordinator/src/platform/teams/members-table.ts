/** The fields that decide which teams a monitor belongs to. */
import type { Selectable } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';

/** A deleted monitor stays with its last teams, and so does its history. Null selects all. */
export async function selectEverSelectable(
  db: Queryable,
  ids: readonly string[] | null,
): Promise<Selectable[]> {
  const { rows } = await db.query<Required<Selectable>>(
    `select m.id, r.definition ->> 'name' as name, r.definition ->> 'group' as "group",
            coalesce(r.definition -> 'labels', '{}') as labels
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where $1::text[] is null or m.id = any($1)`,
    [ids],
  );
  return rows;
}
