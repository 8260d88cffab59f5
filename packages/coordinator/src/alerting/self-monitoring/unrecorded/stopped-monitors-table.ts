/** A loop that waits for its commit does not learn of pauses and deletions. */
import type { Queryable } from '../../../platform/store/database.ts';

/** Those that were paused or deleted since the given revisions, which are by id. */
export async function selectStoppedMonitors(
  db: Queryable,
  revisions: ReadonlyMap<string, number>,
): Promise<Set<string>> {
  const { rows } = await db.query<{ id: string }>(
    `select m.id from unnest($1::text[], $2::int[]) as known (id, revision)
       join monitor m on m.id = known.id
      where m.deleted_at is not null
         or (m.revision <> known.revision
             and not (select (definition ->> 'enabled')::boolean from monitor_revision
                       where monitor = m.id and revision = m.revision))`,
    [[...revisions.keys()], [...revisions.values()]],
  );
  return new Set(rows.map(({ id }) => id));
}
