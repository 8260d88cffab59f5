/** Groups of monitors. A name leads to at most one group that has not ended. */
import type { ClientKey } from '../clients.ts';
import type { Queryable } from '../database.ts';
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

export interface Arrival {
  readonly group: string | null;
  /** The group that the monitor leaves. */
  readonly origin?: string | null;
}

/** Returns the ids by name, and creates the groups that are missing. None can end before the transaction does. */
export async function joinGroups(
  tx: Queryable,
  arrivals: readonly Arrival[],
): Promise<(name: string | null) => string | null> {
  const origins = new Map(arrivals.map(({ group, origin = null }) => [group, origin]));
  const names = [...origins.keys()].filter((name) => name !== null).toSorted();
  const ids = new Map<string | null, string>();
  // A group may end while the lock on it is awaited.
  while (ids.size < names.length) {
    await tx.query(
      `insert into monitor_group (name, origin) select * from unnest($1::text[], $2::uuid[])
       on conflict (name) where ended_at is null do nothing`,
      [names, names.map((name) => origins.get(name))],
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

/** The names of the groups without a monitor that have not ended. Leaves out those that a monitor is joining. */
export async function lockEmptyGroups(tx: Queryable): Promise<string[]> {
  const { rows } = await tx.query<{ name: string }>(
    `select name from monitor_group g where ended_at is null and ${IS_EMPTY('g.id')} for update skip locked`,
  );
  return rows.map(({ name }) => name);
}

/** Removes `key` from the former clients of the group, and adds `former`. */
export async function updateFormerClients(
  tx: Queryable,
  name: string,
  key: ClientKey,
  former: ClientKey | null,
): Promise<void> {
  await tx.query(
    `update monitor_group set former_clients = array_remove(array_remove(former_clients, $2) || $3::text, null)
      where id = ${NAMED} and ($3::text is not null or $2 = any(former_clients))`,
    [name, key, former],
  );
}

/** All monitors that a group had went to a new one. */
export interface Succession {
  readonly fromId: string;
  readonly from: string;
  readonly toId: string;
  readonly to: string;
  /** The clients that have stopped naming the old one. */
  readonly leavers: readonly ClientKey[];
}

export async function selectSuccessions(db: Queryable): Promise<Succession[]> {
  const { rows } = await db.query<Succession>(
    `select old.id as "fromId", old.name as "from", new.id as "toId", new.name as "to", old.former_clients as leavers
       from monitor_group new join monitor_group old on old.id = new.origin
      where new.ended_at is null and old.former_clients <> '{}' and ${IS_EMPTY('old.id')}
        and not exists (
          select from tenure t
           where t.group_id = old.id and t.ended_at >= date_trunc('milliseconds', new.created_at)
             and not exists (select from tenure where monitor = t.monitor and group_id = new.id and ended_at is null))`,
  );
  return rows;
}

/** The old group takes the name and the tenures of the new one. */
export async function mergeGroups(tx: Queryable, { fromId, toId, to }: Succession): Promise<void> {
  await tx.query('delete from monitor_group where id = $1', [toId]);
  await tx.query('update tenure set group_id = $1 where group_id = $2', [fromId, toId]);
  await tx.query(
    `update monitor_group set name = $2, ended_at = null, former_clients = '{}' where id = $1`,
    [fromId, to],
  );
}
