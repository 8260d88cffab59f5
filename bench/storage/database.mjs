// A PostgreSQL for the run, and what its tables and processes take.
import { readdirSync, readFileSync } from 'node:fs';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { migrate } from '../../packages/coordinator/src/platform/store/migrate.ts';
import { startPostgres } from '../../packages/servers/src/index.ts';

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const RETENTION = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };

export function startServer(folder, settings = {}) {
  return startPostgres({
    dataDirectory: join(folder, 'postgres'),
    durability: 'none',
    settings,
    log: () => {},
  });
}

/** Gives `work` a new server and its scratch folder. */
export async function withServer(work, settings) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-bench-'));
  await chmod(folder, 0o711); // Run by root, the server is another user.
  const server = await startServer(folder, settings);
  try {
    return await work(server, folder);
  } finally {
    await server.stop();
    await rm(folder, { recursive: true });
  }
}

/** Gives `work` a new, migrated database and its URL. */
export async function withDatabase(server, work) {
  const client = new pg.Client({ connectionString: server.url });
  await client.connect();
  await client.query('drop database if exists bench with (force)');
  await client.query('create database bench');
  await client.end();
  const url = Object.assign(new URL(server.url), { pathname: '/bench' }).href;
  const database = await openDatabase({
    url,
    statementTimeoutMs: HOUR_MS,
    idleInTransactionMs: HOUR_MS,
  });
  try {
    await migrate(database);
    return await work(database, url);
  } finally {
    await database.close();
  }
}

/** SQL: a table's bytes with its indexes, less the pages that a small sample has as many of as a large table. */
const growingBytes = (name) => `
  with heap as (select unnest(array[oid, reltoastrelid]) as id from pg_class where oid = '${name}'::regclass)
  select ((select sum(pg_relation_size(id)) from heap) +
          (select sum(pg_relation_size(indexrelid) - 8192) from pg_index join heap on id = indrelid))::float8`;

/** Bytes of each table with its indexes; `compact`: without the space of deleted rows. */
export async function sizesOf(database, tables, { compact = true } = {}) {
  const found = {};
  for (const table of tables) {
    const { rows: parts } = await database.query(
      `select coalesce(inhrelid, c.oid)::regclass::text as name
         from pg_class c left join pg_inherits on inhparent = c.oid where c.oid = $1::regclass`,
      [table],
    );
    found[table] = 0;
    for (const { name } of parts) {
      if (!(await valueOf(database, `exists (select from ${name})`))) continue;
      if (compact) await database.query(`vacuum (full, analyze) ${name}`);
      found[table] += await valueOf(database, growingBytes(name));
    }
  }
  return found;
}

export async function valueOf(database, expression) {
  return (await database.query(`select (${expression}) as value`)).rows[0].value;
}

export const total = (sizes) => Object.values(sizes).reduce((sum, bytes) => sum + bytes, 0);

/** Of the server with all its processes, also those that have ended: fields 14 to 17 of proc(5). */
export function serverCpuMs({ pid }) {
  let ticks = 0;
  for (const id of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    const fields = statOf(id);
    if (Number(id) === pid || fields[1] === pid) ticks += total(fields.slice(11, 15));
  }
  return ticks * 10;
}

function statOf(id) {
  try {
    const stat = readFileSync(`/proc/${id}/stat`, 'utf8');
    return stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
  } catch {
    return []; // It has just ended.
  }
}
