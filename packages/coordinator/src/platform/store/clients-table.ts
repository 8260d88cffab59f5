/** The rows of clients. Monitors, status pages, SLAs, limited channels and tenures name theirs in the column `client`. */
import type { Client, OwnerName } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';
import { epochMs } from './sql-time.ts';

export interface StoredClient {
  readonly definition: Client;
  readonly owner: OwnerName | null;
}

/** SQL: a row's definition with its `client`, if it has one. */
export const withClient = (definition: string): string =>
  `(${definition} || jsonb_strip_nulls(jsonb_build_object('client', client)))`;

/** SQL on `client c`. One that nobody has declared lasts as long as something belongs to it. */
export const IS_CURRENT = `(c.removed_at is null and (c.is_declared
  or exists (select from monitor where client = c.id and deleted_at is null)
  or exists (select from status_page where client = c.id)
  or exists (select from sla where client = c.id)
  or exists (select from limited_channel where client = c.id)))`;

const COLUMNS = `jsonb_strip_nulls(jsonb_build_object('id', id, 'name', name, 'selector', selector)) as definition, owner`;

/** By id, without those that have ended. */
export async function selectClients(db: Queryable): Promise<StoredClient[]> {
  const { rows } = await db.query<StoredClient>(
    `select ${COLUMNS} from client c where ${IS_CURRENT} order by id`,
  );
  return rows;
}

/** The latest first. */
export async function selectEndedClients(db: Queryable) {
  const { rows } = await db.query<StoredClient & { readonly removedAtMs: number }>(
    `select ${COLUMNS},
            ${epochMs('coalesce(removed_at, (select max(ended_at) from tenure where client = c.id), created_at)')} as "removedAtMs"
       from client c where not ${IS_CURRENT} order by "removedAtMs" desc, id`,
  );
  return rows;
}

/** Call it before a new client takes this id, so that it inherits nothing from an ended one. */
export async function freeClientId(tx: Queryable, id: string): Promise<void> {
  await tx.query(`update client c set id = gen_random_uuid() where id = $1 and not ${IS_CURRENT}`, [
    id,
  ]);
}

export async function upsertClient(
  tx: Queryable,
  { id, name, selector }: Client,
  isDeclared: boolean,
): Promise<void> {
  await tx.query(
    `insert into client (id, name, selector, is_declared) values ($1, $2, $3, $4)
     on conflict (id) do update
       set name = excluded.name, selector = excluded.selector, is_declared = client.is_declared or excluded.is_declared`,
    [id, name, selector ?? null, isDeclared],
  );
}

export async function updateClientOwners(
  tx: Queryable,
  ids: readonly string[],
  owner: OwnerName,
): Promise<void> {
  await tx.query('update client set owner = $2, is_declared = true where id = any($1::text[])', [
    ids,
    owner,
  ]);
}

export async function markClientRemoved(tx: Queryable, id: string): Promise<void> {
  await tx.query('update client set removed_at = $now, owner = null where id = $1', [id]);
}

/** The ids of what belongs to the client, sorted. */
export async function selectBelongings(db: Queryable, id: string) {
  const list = (table: string, condition = 'true'): string =>
    `array(select id from ${table} where client = $1 and ${condition} order by id)`;
  const { rows } = await db.query<
    Record<'monitors' | 'statusPages' | 'slas' | 'channels', string[]>
  >(
    `select ${list('monitor', 'deleted_at is null')} as monitors, ${list('status_page')} as "statusPages",
            ${list('sla')} as slas, ${list('limited_channel')} as channels`,
    [id],
  );
  return rows[0] ?? { monitors: [], statusPages: [], slas: [], channels: [] };
}

/** By monitor, for those that have a client. */
export async function selectMonitorClients(db: Queryable): Promise<Map<string, string>> {
  const { rows } = await db.query<{ id: string; client: string }>(
    'select id, client from monitor where client is not null',
    [],
    { isCacheable: true },
  );
  return new Map(rows.map(({ id, client }) => [id, client]));
}

/** By monitor that has no client, the one that it had last. */
export async function selectFormerClients(db: Queryable): Promise<Map<string, string>> {
  const { rows } = await db.query<{ id: string; client: string }>(
    `select m.id, t.client from tenure t join monitor m on m.id = t.monitor
      where t.client is not null and m.client is null order by t.revision`,
  );
  return new Map(rows.map(({ id, client }) => [id, client]));
}

/** Those that were worked out from a selector, and whether each has ever had a monitor. */
export async function selectUndeclaredClients(db: Queryable): Promise<Map<string, boolean>> {
  const { rows } = await db.query<{ id: string; wasUsed: boolean }>(
    `select id, exists (select from tenure where client = c.id) as "wasUsed" from client c where not is_declared`,
  );
  return new Map(rows.map(({ id, wasUsed }) => [id, wasUsed]));
}

/** When its last monitor left; null while it has one. */
export async function selectClientEndMs(db: Queryable, id: string): Promise<number | null> {
  const { rows } = await db.query<{ atMs: number | null }>(
    `select ${epochMs('max(ended_at)')} as "atMs" from tenure where client = $1 having bool_and(ended_at is not null)`,
    [id],
  );
  return rows[0]?.atMs ?? null;
}
