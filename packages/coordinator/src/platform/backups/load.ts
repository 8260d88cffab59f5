/** Fills a database from a backup, in one transaction: completely or not at all. */
import { pipeline } from 'node:stream/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type pg from 'pg';
import copy from 'pg-copy-streams';
import { applyMigrations, migrationFiles, ownFunctions } from '../store/migrate.ts';
import { RESTORED } from '../store/restored.ts';
import { columnsOf, selectOwnTables, selectTables, type DatabaseLayout } from './dump.ts';
import { quoteName, UNLIMITED, withSession } from './session.ts';

/** A piece of a table's COPY data. Tables come in the order of the layout. */
export interface TablePart {
  readonly table: string;
  readonly bytes: Uint8Array;
}

/** Throws `backup.invalid` if a newer version made the backup. */
export async function requireLoadable({ migrations }: DatabaseLayout): Promise<void> {
  const known = await migrationFiles();
  const newer = migrations.filter((name) => !known.includes(name));
  if (newer.length === 0) return;
  throw new TrustMonitorError(
    'backup.invalid',
    `the backup was made by a newer version (${newer.join(', ')})`,
    { hint: 'install that version or a later one, and restore with it' },
  );
}

/**
 * Replaces TrustMonitor's tables, and leaves others alone. The schema is that of the backup, so the
 * version that made it can run; a later coordinator migrates it when it starts.
 */
export function loadDatabase(
  url: string,
  layout: DatabaseLayout,
  parts: AsyncIterable<TablePart>,
  { isMove = false } = {},
): Promise<void> {
  return withSession(url, async (client) => {
    await client.query(`begin; ${UNLIMITED}; set local maintenance_work_mem = '256MB'`);
    await dropOwnObjects(client);
    await applyMigrations(client, layout.migrations);
    const names = await selectOwnTables(client);
    const afterwards = [...(await suspendRules(client, names))];
    await client.query(`truncate ${names.map(quoteName).join(', ')}`);
    afterwards.push(...(await matchLayout(client, layout, names)));
    await copyTables(client, layout, parts);
    for (const statement of afterwards) await client.query(statement);
    for (const { name, value } of layout.sequences) {
      await client.query('select setval(to_regclass($1), $2)', [quoteName(name), value]);
    }
    if (!isMove && names.includes('last_watched'))
      await client.query('update last_watched set reason = $1', [RESTORED]);
    // Without statistics, the first rounds would be planned for empty tables.
    await client.query(`set local default_statistics_target = 20`);
    await client.query(`analyze ${names.map(quoteName).join(', ')}`);
    await client.query('commit');
  });
}

async function dropOwnObjects(client: pg.Client): Promise<void> {
  const tables = await selectOwnTables(client);
  if (!tables.includes('keyring')) return;
  await client.query(`drop table migration, ${tables.map(quoteName).join(', ')} cascade`);
  await client.query(`drop function if exists ${(await ownFunctions()).join(', ')} cascade`);
}

/**
 * Removes foreign keys, indexes and triggers, and returns the statements that bring them back.
 * Triggers would change the rows, and an index is built faster than it is filled.
 */
async function suspendRules(client: pg.Client, tables: readonly string[]): Promise<string[]> {
  const { rows } = await client.query<{ remove: string; restore: string }>(
    `select remove, restore from (
       select case contype when 'f' then 1 else 2 end as rank,
              format('alter table %s drop constraint %I', conrelid::regclass, conname) as remove,
              format('alter table %s add constraint %I %s', conrelid::regclass, conname,
                     pg_get_constraintdef(oid)) as restore
         from pg_constraint
        where conrelid = any ($1::regclass[]) and contype in ('f', 'p', 'u') and conparentid = 0
       union all
       select 2, format('drop index %s', indexrelid::regclass),
              replace(pg_get_indexdef(indexrelid), ' ON ONLY ', ' ON ')
         from pg_index
        where indrelid = any ($1::regclass[])
          and not exists (select from pg_constraint where conindid = indexrelid and contype <> 'f')
          and not exists (select from pg_inherits where inhrelid = indexrelid)
       union all
       select 3, format('alter table %s disable trigger %I', tgrelid::regclass, tgname),
              format('alter table %s enable trigger %I', tgrelid::regclass, tgname)
         from pg_trigger
        where tgrelid = any ($1::regclass[]) and not tgisinternal and tgenabled = 'O'
     ) as rules order by rank`,
    [tables],
  );
  for (const { remove } of rows) await client.query(remove);
  return rows.map(({ restore }) => restore).toReversed();
}

/**
 * Creates the partitions. A failed upgrade that was rolled back leaves columns that no migration of
 * the backup explains: they are added for the copy, and the returned statements drop them.
 */
async function matchLayout(
  client: pg.Client,
  layout: DatabaseLayout,
  names: readonly string[],
): Promise<string[]> {
  for (const { name, parent, bound } of layout.tables) {
    if (parent === null) continue;
    await client.query(
      `create table if not exists ${quoteName(name)} partition of ${quoteName(parent)} ${bound}`,
    );
  }
  const made = new Map((await selectTables(client, names)).map((one) => [one.name, one.columns]));
  const drops = new Set<string>();
  for (const { name: table, parent, columns } of layout.tables) {
    const alter = `alter table ${quoteName(parent ?? table)}`;
    for (const { name, type } of columns) {
      if (made.get(table)?.some((column) => column.name === name) === true) continue;
      await client.query(`${alter} add column if not exists ${quoteName(name)} ${type}`);
      drops.add(`${alter} drop column ${quoteName(name)}`);
    }
  }
  return [...drops];
}

async function copyTables(
  client: pg.Client,
  { tables }: DatabaseLayout,
  parts: AsyncIterable<TablePart>,
): Promise<void> {
  const source = parts[Symbol.asyncIterator]();
  let next = await source.next();
  async function* partsOf(name: string) {
    for (; next.done !== true && next.value.table === name; next = await source.next()) {
      yield next.value.bytes;
    }
  }
  for (const table of tables) {
    // Frozen rows need no second write by the first vacuum.
    const statement = `copy ${columnsOf(table)} from stdin (format binary, freeze)`;
    await pipeline(partsOf(table.name), client.query(copy.from(statement)));
  }
  if (next.done === true) return;
  throw new TrustMonitorError('backup.invalid', `the backup has stray rows of ${next.value.table}`);
}
