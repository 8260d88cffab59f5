/** Rows of Uptime Kuma, from its JSON backup, its SQLite database, or a dump of its MariaDB. */
import {
  isSqlDump,
  openSqlDump,
  readKumaBackup,
  readKumaTables,
  type KumaSource,
  type VisitRows,
} from '@trustmonitor/import';
import { TrustMonitorError, decodeText } from '@trustmonitor/protocol';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Environment } from '@trustmonitor/import/monitors-file';
import { readSourceFile, readTexts } from './read-texts.ts';

type Row = Readonly<Record<string, unknown>>;

const SQLITE_MAGIC = 'SQLite format 3\0';
const run = promisify(execFile);
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

export interface Kuma {
  readonly source: KumaSource;
  readonly visitRows: VisitRows;
}

/** Throws `input.malformed`, or `config.invalid` if sqlite3 is needed but not installed. */
export async function openKuma(file: string, env: Environment): Promise<Kuma> {
  if (await isDatabase(file)) return readDatabase(file, env);
  const { bytes } = await readSourceFile(
    file,
    'for a dump, leave out the tables heartbeat, stat_minutely and stat_hourly',
  );
  const saved = { file, text: decodeText(bytes, file) };
  const rowsOf = isSqlDump(saved.text) ? openSqlDump(saved) : null;
  return {
    source:
      rowsOf === null
        ? readTexts([saved], () => readKumaBackup(saved))
        : await readKumaTables(rowsOf),
    visitRows: (table, take) => rowsOf?.(table).forEach(take),
  };
}

/** A database may have any size, so only its start is read. */
async function isDatabase(file: string): Promise<boolean> {
  const handle = await open(file).catch(() => null);
  const start = Buffer.alloc(SQLITE_MAGIC.length);
  await handle?.read(start, 0, start.length, 0).catch(() => null);
  await handle?.close();
  return start.toString('latin1') === SQLITE_MAGIC;
}

async function readDatabase(file: string, env: Environment): Promise<Kuma> {
  const tables = new Set(
    (await query(file, "select name from sqlite_master where type = 'table'", env)).map(
      ({ name }) => name,
    ),
  );
  const rowsOf = async (table: string, sql = `select * from "${table}" order by rowid`) =>
    tables.has(table) ? query(file, sql, env) : [];
  return {
    source: await readKumaTables(rowsOf),
    visitRows: async (table, take) => (await rowsOf(table, HISTORY[table])).forEach(take),
  };
}

const HISTORY = {
  stat_daily: 'select monitor_id, timestamp, up, down from stat_daily',
  heartbeat:
    'select monitor_id, substr(time, 1, 10) as time, status, count(*) as count from heartbeat group by 1, 2, 3',
};

/** Uses the sqlite3 command: Node 20 has no SQLite, and a driver would need compiling. */
async function query(file: string, sql: string, env: Environment): Promise<Row[]> {
  const path = resolve(file);
  const hasJournal = existsSync(`${path}-wal`);
  // A standalone copy may be in a read-only folder. Nothing changes it, so it needs no lock.
  const uri = `file:${encodeURI(path).replace(/[?#]/g, encodeURIComponent)}`;
  const from = hasJournal ? `${uri}?mode=ro` : `${uri}?immutable=1`;
  const args = ['-batch', '-readonly', '-json', from, sql];
  const { stdout } = await run('sqlite3', args, { env, maxBuffer: MAX_OUTPUT_BYTES }).catch(
    (cause: unknown) => Promise.reject(unreadable(file, cause)),
  );
  return stdout.trim() === '' ? [] : (JSON.parse(stdout) as Row[]);
}

function unreadable(file: string, cause: unknown): TrustMonitorError {
  if ((cause as NodeJS.ErrnoException).code === 'ENOENT') {
    const message = `${file} is an SQLite database, and the command sqlite3 is not installed`;
    return new TrustMonitorError('config.invalid', message, {
      where: file,
      hint: 'install it (apt install sqlite3, brew install sqlite), or import the JSON backup',
      cause,
    });
  }
  const { stderr } = cause as { stderr?: unknown };
  const detail = typeof stderr === 'string' && stderr !== '' ? stderr : String(cause);
  return new TrustMonitorError('input.malformed', `${file} cannot be read: ${detail.trim()}`, {
    where: file,
    hint: 'name a copy of data/kuma.db with its kuma.db-wal, made while Uptime Kuma is stopped',
    cause,
  });
}
