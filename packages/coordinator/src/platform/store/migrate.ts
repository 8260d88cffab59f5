/** Brings a database to the newest schema: numbered SQL files, each applied once and in order, and then the functions. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { lock } from './advisory-locks.ts';
import type { Database, Queryable } from './database.ts';
import { readDatabaseFunctions } from './database-functions.ts';
import { isDeadlock } from './faults.ts';

const MIGRATIONS = new URL('../../../migrations/', import.meta.url);
/** Migrations lock many tables, so they can deadlock with a coordinator of the previous release. */
const ATTEMPTS = 5;

/**
 * Applies missing migrations in one transaction, under a lock so that coordinators can start
 * concurrently. Returns the names applied.
 *
 * Throws `postgres.start_failed` if the database has a migration that this build lacks: it belongs
 * to a newer version, and writing to it could lose data.
 */
export async function migrate(database: Database): Promise<string[]> {
  const files = await migrationFiles();
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await database.transaction((tx) => applyMigrations(tx, files));
    } catch (error) {
      if (!isDeadlock(error) || attempt === ATTEMPTS) throw error;
    }
  }
}

/** Applies those of `files` that are missing, and returns them. */
export async function applyMigrations(tx: Queryable, files: readonly string[]): Promise<string[]> {
  await lock(tx, 'migrations');
  await tx.query(
    `create table if not exists migration (
       name text primary key, applied_at timestamptz not null default now())`,
  );
  const applied = await appliedOwnMigrations(tx);
  const missing = files.filter((name) => !applied.includes(name));
  for (const name of missing) {
    await tx.query(readMigration(name));
    await tx.query('insert into migration (name) values ($1)', [name]);
  }
  // An earlier schema, as of a backup, keeps the functions that its migrations made.
  if (files.length === (await migrationFiles()).length) await installFunctions(tx, files);
  return missing;
}

/**
 * Replaces the functions unless this build was the last to do so. So a release that is rolled back to gets its own again.
 * The digest is a comment instead of a row, because backups hold rows but no functions.
 */
async function installFunctions(tx: Queryable, migrations: readonly string[]): Promise<void> {
  const source = readDatabaseFunctions();
  const digest = createHash('sha256').update(source).update(migrations.join()).digest('hex');
  const { rowCount } = await tx.query(
    "select where obj_description('migration'::regclass, 'pg_class') = $1",
    [digest],
  );
  if (rowCount === 0) await tx.query(`${source}\ncomment on table migration is '${digest}'`);
}

/** They are many and small, and an asynchronous read takes four trips to another thread. */
const readMigration = (name: string): string => readFileSync(new URL(name, MIGRATIONS), 'utf8');

export async function migrationFiles(): Promise<string[]> {
  return (await readdir(MIGRATIONS)).filter((name) => name.endsWith('.sql')).toSorted();
}

/** The tables that migrations create. The database may hold others. */
export const ownTables = (): Promise<string[]> => created(/(?<=^create (?:unlogged )?table )\w+/gm);

export const ownFunctions = (): Promise<string[]> =>
  created(/(?<=^create (?:or replace )?function )\w+/gm);

async function created(names: RegExp): Promise<string[]> {
  const sources = [...(await migrationFiles()).map(readMigration), readDatabaseFunctions()];
  return [...new Set(sources.join('\n').match(names))];
}

/**
 * Migrations of a failed release, listed by `trustmonitor upgrade` when it rolled back to this one.
 * They are safe because rolling upgrades require migrations to be compatible with the previous
 * release.
 */
async function toleratedMigrations(): Promise<string[]> {
  return (await readFile(new URL('tolerated.txt', MIGRATIONS), 'utf8').catch(() => '')).split('\n');
}

/** Those of this build that the database has. Throws if it has others that are not tolerated. */
export async function appliedOwnMigrations(tx: Queryable): Promise<string[]> {
  const { rows } = await tx.query<{ name: string }>('select name from migration');
  const [applied, files] = [rows.map((row) => row.name), await migrationFiles()];
  refuseNewer(applied, [...files, ...(await toleratedMigrations())]);
  return files.filter((name) => applied.includes(name));
}

function refuseNewer(applied: readonly string[], known: readonly string[]): void {
  const newer = applied.filter((name) => !known.includes(name));
  if (newer.length === 0) return;
  throw new TrustMonitorError(
    'postgres.start_failed',
    `the database was written by a newer version (${newer.join(', ')})`,
    { hint: 'Run that version, or restore a backup from before the upgrade.' },
  );
}
