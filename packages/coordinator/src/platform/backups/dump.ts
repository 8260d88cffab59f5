/**
 * Reads the whole database at one instant, without pg_dump, which the bundled PostgreSQL lacks. The
 * schema is not copied: the names of its migrations stand for it. Rows are in COPY's binary format,
 * which is the same in all major versions.
 */
import type pg from 'pg';
import copy from 'pg-copy-streams';
import { appliedOwnMigrations, ownTables } from '../store/migrate.ts';
import { quoteName, UNLIMITED, withSession } from './session.ts';

export interface TableLayout {
  readonly name: string;
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  /** Set for a partition. `bound` is SQL, such as `FOR VALUES FROM (...) TO (...)`. */
  readonly parent: string | null;
  readonly bound: string | null;
}

export interface DatabaseLayout {
  readonly migrations: readonly string[];
  /** Identifies the network: the digest of its first key ring. */
  readonly firstRing: string | null;
  readonly tables: readonly TableLayout[];
  readonly sequences: readonly { readonly name: string; readonly value: string }[];
}

export interface Snapshot {
  readonly layout: DatabaseLayout;
  read(table: TableLayout): AsyncIterable<Buffer>;
}

/** They describe the machine that is backed up, not the network. */
const LEFT_OUT = ['backup'];

/** Coordinators keep writing meanwhile. Throws `postgres.unavailable`. */
export function withSnapshot<T>(url: string, work: (snapshot: Snapshot) => Promise<T>): Promise<T> {
  return withSession(url, async (client) => {
    const names = await selectOwnTables(client);
    await client.query(`begin isolation level repeatable read read only; ${UNLIMITED}`);
    // Before the first query takes the snapshot: TRUNCATE and DROP do not respect snapshots.
    const locked = ['migration', ...names].map(quoteName).join(', ');
    await client.query(`lock table ${locked} in access share mode`);
    const kept = names.filter((name) => !LEFT_OUT.includes(name));
    const layout = {
      migrations: await appliedOwnMigrations(client),
      firstRing: await selectFirstRing(client),
      tables: await selectTables(client, kept),
      sequences: await selectSequences(client, kept),
    };
    const read = (table: TableLayout) =>
      client.query(copy.to(`copy ${columnsOf(table)} to stdout (format binary)`));
    return work({ layout, read });
  });
}

/** `"table" ("a", "b")`: columns by name, since their order depends on that of the migrations. */
export function columnsOf({ name, columns }: TableLayout): string {
  const list = columns.map((column) => quoteName(column.name)).join(', ');
  return list === '' ? quoteName(name) : `${quoteName(name)} (${list})`;
}

/** Null if no coordinator has ever used the database. */
export function inspectDatabase(url: string): Promise<Pick<DatabaseLayout, 'firstRing'> | null> {
  return withSession(url, async (client) =>
    (await selectOwnTables(client)).includes('keyring')
      ? { firstRing: await selectFirstRing(client) }
      : null,
  );
}

export async function selectOwnTables(client: pg.Client): Promise<string[]> {
  const { rows } = await client.query<{ name: string }>(
    'select distinct name from unnest($1::text[]) as name where to_regclass(name) is not null',
    [await ownTables()],
  );
  return rows.map(({ name }) => name);
}

async function selectFirstRing(client: pg.Client): Promise<string | null> {
  const { rows } = await client.query<{ digest: string }>(
    "select encode(digest, 'hex') as digest from keyring order by version limit 1",
  );
  return rows[0]?.digest ?? null;
}

/** The tables that hold rows: of a partitioned table, its partitions. */
export async function selectTables(
  client: pg.Client,
  names: readonly string[],
): Promise<TableLayout[]> {
  const { rows } = await client.query<TableLayout>(
    `select c.relname as name, p.relname as parent, pg_get_expr(c.relpartbound, c.oid) as bound,
            to_json(array(
              select json_build_object('name', attname, 'type', format_type(atttypid, atttypmod))
                from pg_attribute
               where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = ''
               order by attnum)) as columns
       from pg_class c
       left join pg_inherits i on i.inhrelid = c.oid
       left join pg_class p on p.oid = i.inhparent
      where c.relkind = 'r' and coalesce(p.oid, c.oid) = any ($1::regclass[])
      order by c.relname`,
    [names],
  );
  return rows;
}

async function selectSequences(client: pg.Client, tables: readonly string[]) {
  const { rows } = await client.query<{ name: string; value: string }>(
    `select sequencename as name, last_value::text as value
       from pg_sequences
       join pg_depend on classid = 'pg_class'::regclass
                     and objid = format('%I.%I', schemaname, sequencename)::regclass
      where schemaname = current_schema() and last_value is not null
        and refobjid = any ($1::regclass[])`,
    [tables],
  );
  return rows;
}
