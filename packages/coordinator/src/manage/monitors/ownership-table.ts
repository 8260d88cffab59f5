/** The owners and revision numbers of monitors, for an apply. */
import type { OwnerName } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

/** The newest revisions, also of deleted monitors, by id. */
export async function selectRevisionNumbers(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, { revision: number }>> {
  const { rows } = await db.query<{ id: string; revision: number }>(
    'select id, revision from monitor where id = any($1::text[])',
    [ids],
  );
  return new Map(rows.map((row) => [row.id, row]));
}

/** The sorted ids of the owner's monitors, except `ids`. */
export async function selectOwnedBeside(
  db: Queryable,
  owner: OwnerName,
  ids: readonly string[],
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `select id from monitor
      where owner = $1 and deleted_at is null and id <> all($2::text[]) order by id`,
    [owner, ids],
  );
  return rows.map(({ id }) => id);
}

export async function updateOwners(
  tx: Queryable,
  ids: readonly string[],
  owner: OwnerName,
): Promise<void> {
  await tx.query(
    'update monitor set owner = $2 where id = any($1::text[]) and owner is distinct from $2',
    [ids, owner],
  );
}
