/** Counts the statements of this process's coordinators, and their commits that wait for the disk. */
import pg from 'pg';
import { vi } from 'vitest';
import type { Sql } from './database.ts';

/** A deferred trigger runs at the commit, and so sees the setting that decides. */
const NOTE_FLUSHES = `
  create schema census;
  create table census.flush (transaction xid8 primary key, first_table text);
  create function census.note() returns trigger language plpgsql as $$
  begin
    if current_setting('synchronous_commit') <> 'off' then
      insert into census.flush values (pg_current_xact_id(), tg_table_name) on conflict do nothing;
    end if;
    return null;
  end $$;
  do $$
  declare
    name regclass;
  begin
    execute format('alter database %I set synchronous_commit = on', current_database());
    for name in select oid from pg_class
                 where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition loop
      execute format('create constraint trigger census after insert or update or delete on %s
                      initially deferred for each row execute function census.note()', name);
    end loop;
  end $$`;

/** Call before a coordinator starts. */
export async function prepareCensus(sql: Sql): Promise<void> {
  await sql.rows(NOTE_FLUSHES);
}

/** Statements by their beginning, and flushes by the first table that was written. */
export async function takeCensus(
  sql: Sql,
  work: () => Promise<void>,
): Promise<Record<'statements' | 'flushes', string[]>> {
  await sql.rows('delete from census.flush');
  const query = vi.spyOn(pg.Client.prototype, 'query');
  try {
    await work();
    const statements = query.mock.calls.flatMap(([statement], i) =>
      isOfCoordinator(query.mock.contexts[i]) ? nameStatement(statement) : [],
    );
    const flushes = await sql.rows<{ first_table: string }>('table census.flush');
    return { statements, flushes: flushes.map((row) => row.first_table) };
  } finally {
    query.mockRestore();
  }
}

function isOfCoordinator(client: unknown): boolean {
  const { connectionParameters } = client as { connectionParameters: pg.ClientConfig };
  return connectionParameters.application_name === 'trustmonitor-coordinator';
}

function nameStatement(statement: string | pg.QueryConfig): string {
  const text = typeof statement === 'string' ? statement : statement.text;
  return text.includes(' as a0') ? 'shared' : text.replaceAll(/\s+/g, ' ').slice(0, 50);
}

/** How often each name occurs in the list that has it least. */
export function countLeast(lists: readonly (readonly string[])[]): Record<string, number> {
  const count = (name: string) =>
    Math.min(...lists.map((list) => list.filter((one) => one === name).length));
  return Object.fromEntries([...new Set(lists[0])].map((name) => [name, count(name)]));
}
