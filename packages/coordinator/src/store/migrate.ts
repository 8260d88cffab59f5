/** Brings a database to the newest schema: numbered SQL files, each applied once, in order. */
import { readdir, readFile } from 'node:fs/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { lock } from './advisory-locks.ts';
import type { Database, Queryable } from './database.ts';

const DIRECTORY = new URL('../../migrations/', import.meta.url);

/**
 * Applies missing migrations in one transaction, under a lock so that coordinators can start
 * concurrently. Returns the names applied.
 *
 * Throws `postgres.start_failed` if the database has a migration that this build lacks: it belongs
 * to a newer version, and writing to it could lose data.
 */
export async function migrate(database: Database): Promise<string[]> {
  const files = await migrationFiles();
  return database.transaction(async (tx) => {
    await lock(tx, 'migrations');
    await tx.query(
      `create table if not exists migration (
         name text primary key, applied_at timestamptz not null default now())`,
    );
    const applied = await appliedMigrations(tx);
    refuseNewer(applied, [...files, ...(await toleratedMigrations())]);
    const missing = files.filter((name) => !applied.includes(name));
    for (const name of missing) {
      await tx.query(await readFile(new URL(name, DIRECTORY), 'utf8'));
      await tx.query('insert into migration (name) values ($1)', [name]);
    }
    return missing;
  });
}

async function migrationFiles(): Promise<string[]> {
  return (await readdir(DIRECTORY)).filter((name) => name.endsWith('.sql')).toSorted();
}

/** The tables that migrations create. The database may hold others. */
export async function ownTables(): Promise<string[]> {
  const files = await migrationFiles();
  const texts = await Promise.all(files.map((name) => readFile(new URL(name, DIRECTORY), 'utf8')));
  return texts.join('\n').match(/(?<=^create (?:unlogged )?table )\w+/gm) ?? [];
}

/**
 * Migrations of a failed release, listed by `trustmonitor upgrade` when it rolled back to this one.
 * They are safe because rolling upgrades require migrations to be compatible with the previous
 * release.
 */
async function toleratedMigrations(): Promise<string[]> {
  return (await readFile(new URL('tolerated.txt', DIRECTORY), 'utf8').catch(() => '')).split('\n');
}

async function appliedMigrations(tx: Queryable): Promise<string[]> {
  const { rows } = await tx.query<{ name: string }>('select name from migration');
  return rows.map((row) => row.name);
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
