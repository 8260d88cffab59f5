/** Groups of monitors. A name leads to at most one group that has not ended. */
import type { Queryable } from '../database.ts';
import { listNamedGroups, selectOutlets } from '../outlets-table.ts';
import { epochMs } from '../sql-time.ts';

const IS_EMPTY = (group: string): string =>
  `not exists (select from tenure where group_id = ${group} and ended_at is null)`;

/** SQL: the group with the name `$1`, or else the last that had it. */
const NAMED = `(select id from monitor_group where name = $1 order by ended_at desc nulls first limit 1)`;

export async function selectGroupId(db: Queryable, name: string): Promise<string | null> {
  return (
    (await db.query<{ id: string | null }>(`select ${NAMED} as id`, [name])).rows[0]?.id ?? null
  );
}

/** When its last monitor left; null while it has one. */
export async function selectGroupEndMs(db: Queryable, id: string): Promise<number | null> {
  const { rows } = await db.query<{ atMs: number | null }>(
    `select ${epochMs('max(ended_at)')} as "atMs" from tenure where group_id = $1 and ${IS_EMPTY('$1')}`,
    [id],
  );
  return rows[0]?.atMs ?? null;
}

/** Returns the ids by name, and creates the groups that are missing. None can end before the transaction does. */
export async function joinGroups(
  tx: Queryable,
  arrivals: readonly { readonly group: string | null }[],
): Promise<(name: string | null) => string | null> {
  const names = [...new Set(arrivals.flatMap(({ group }) => group ?? []))].toSorted();
  const ids = new Map<string | null, string>();
  // A group may end while the lock on it is awaited.
  while (ids.size < names.length) {
    await tx.query(
      `insert into monitor_group (name) select unnest($1::text[])
       on conflict (name) where ended_at is null do nothing`,
      [names],
    );
    const { rows } = await tx.query<{ id: string; name: string }>(
      'select id, name from monitor_group where name = any($1::text[]) and ended_at is null for key share',
      [names],
    );
    for (const { id, name } of rows) ids.set(name, id);
  }
  return (name) => ids.get(name) ?? null;
}

export async function insertEndedGroup(tx: Queryable, name: string): Promise<string | null> {
  const { rows } = await tx.query<{ id: string }>(
    `insert into monitor_group (name, ended_at) values ($1, 'epoch') returning id`,
    [name],
  );
  return rows[0]?.id ?? null;
}

/** Frees the name, unless the group has a monitor. */
export async function endGroup(tx: Queryable, name: string): Promise<void> {
  await tx.query(
    `update monitor_group g set ended_at = $now where name = $1 and ended_at is null and ${IS_EMPTY('g.id')}`,
    [name],
  );
}

/** Call it before the monitors get the new name, which none may have yet. */
export async function renameGroup(tx: Queryable, from: string, to: string): Promise<void> {
  await endGroup(tx, to);
  await tx.query('update monitor_group set name = $2 where name = $1 and ended_at is null', [
    from,
    to,
  ]);
}

/** Ends each group without a monitor, unless an outlet names it alone. Leaves out those that a monitor is joining. */
export async function endEmptyGroups(tx: Queryable): Promise<void> {
  const { rows } = await tx.query<{ name: string }>(
    `select name from monitor_group g where ended_at is null and ${IS_EMPTY('g.id')} for update skip locked`,
  );
  if (rows.length === 0) return;
  const named = (await selectOutlets(tx)).map(listNamedGroups);
  const awaited = new Set(named.filter((names) => names.length === 1).flat());
  for (const { name } of rows) if (!awaited.has(name)) await endGroup(tx, name);
}
