// The PostgreSQL of a stack.
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';

const read = (data, file) => readFile(join(data, 'postgres', file), 'utf8');

/** Runs a statement as the superuser, and returns its rows. */
export async function query(data, text) {
  const client = new pg.Client({
    host: '127.0.0.1',
    port: Number((await read(data, 'data/postmaster.pid')).split('\n')[3]),
    user: 'postgres',
    password: (await read(data, 'superuser.password')).trim(),
  });
  await client.connect();
  try {
    return (await client.query(text)).rows;
  } finally {
    await client.end();
  }
}

export const WAL_SEGMENT_BYTES = 16 * 1_024 * 1_024;

/** Ends a checkpoint cycle, unless the window is shorter than one: it would then be charged too many checkpoints. */
export async function endCycle(data, windowMs) {
  const [{ setting }] = await query(
    data,
    "select setting from pg_settings where name = 'checkpoint_timeout'",
  );
  if (windowMs >= setting * 1_000) await query(data, 'checkpoint');
}

/** The topics of the notices that were open at some time since `sinceMs`. */
export async function listNotices(data, sinceMs) {
  const isOpen = `ended_at is null or ended_at >= to_timestamp(${sinceMs / 1_000})`;
  const rows = await query(data, `select distinct topic from notice where ${isOpen} order by 1`);
  return rows.map(({ topic }) => topic);
}

/** What the database holds. A reused WAL segment keeps its inode. */
export async function countStored(data) {
  const folder = join(data, 'postgres/data/pg_wal');
  const files = await Promise.all((await readdir(folder)).map((name) => stat(join(folder, name))));
  const segments = files.filter(({ size }) => size === WAL_SEGMENT_BYTES).map(({ ino }) => ino);
  const [counts] = await query(data, COUNTS);
  return { ...counts, segments };
}

const COUNTS = `select (select count(*) from incident) as incidents,
  (select count(*) from log_entry where agent is not null) as batches`;

/** Statements and flushes of the write-ahead log in the next minute. It leaves logging on, which costs CPU time. */
export async function countMinute(data) {
  const flushes = (await read(data, 'data/PG_VERSION')) < 18 ? WAL_SYNCS : WAL_SYNCS_FROM_18;
  const countLogged = async () =>
    (await read(data, 'postgres.log')).split(/LOG: {2}(?:statement|execute)/).length;
  await query(data, "alter system set log_statement = 'all'");
  await query(data, 'select pg_reload_conf()');
  const [[before], logged] = [await query(data, flushes), await countLogged()];
  await pause(60_000);
  const [statements, [after]] = [(await countLogged()) - logged, await query(data, flushes)];
  return { statements, flushes: after.n - before.n };
}

const WAL_SYNCS = 'select wal_sync as n from pg_stat_wal';
const WAL_SYNCS_FROM_18 = "select sum(fsyncs) as n from pg_stat_io where object = 'wal'";
