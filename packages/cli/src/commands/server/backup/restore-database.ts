/** The database's part in a restore. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { inspectDatabase, loadDatabase } from '@trustmonitor/coordinator/backups';
import { isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';
import { startPostgres, stopOrphanedPostgres } from '@trustmonitor/servers';
import { postgresCache } from '@trustmonitor/cli-base/settings';
import { withoutPassword } from '@trustmonitor/cli-base/output/words';
import { ensurePrivateFolder } from '@trustmonitor/cli-base/data-folder/files';
import { lockFolder } from '@trustmonitor/cli-base/data-folder/lock';
import { pathsOf, type StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { tablePartsOf } from '@trustmonitor/supervisor/backup/contents';
import { folderStore } from '@trustmonitor/supervisor/backup/folder-store';
import { installationAt, type Installation } from '@trustmonitor/supervisor/backup/installation';
import { asFailure, backUpTo } from '@trustmonitor/supervisor/backup/make';
import type { Backup } from '@trustmonitor/supervisor/backup/source';

type Note = (line: string) => void;

/** A new local database is built here, beside the one that it replaces. */
export const stagingOf = ({ root }: StackPaths): StackPaths => pathsOf(join(root, 'restoring'));

/** Tables that are created and filled in one transaction then need no write-ahead log. */
const FOR_LOADING = { wal_level: 'minimal', max_wal_senders: '0', max_wal_size: '4GB' };

/** Does what can be done while a server runs here, and returns the rest. */
export async function prepareDatabase(
  backup: Backup,
  target: Installation,
  replace: boolean,
  note: Note,
): Promise<() => Promise<void>> {
  const url = target.environment['DATABASE_URL'];
  if (!url) {
    await loadLocally(backup, target, note);
    return () => Promise.resolve();
  }
  const [place] = withoutPassword(url).split('?');
  const hint = 'set DATABASE_URL to an empty database, or add --local-database';
  const found = await inspectDatabase(url).catch((cause: unknown) => {
    const message = `the database ${place} cannot be used: ${asFailure(cause).message}`;
    throw new TrustMonitorError('postgres.unavailable', message, { hint, cause });
  });
  // A coordinator that started on an empty database has added the key ring.
  if (found?.firstRing && found.firstRing !== backup.manifest.database.firstRing) {
    throw new TrustMonitorError('config.invalid', `${place} belongs to another network`, { hint });
  }
  if (found?.firstRing && !replace) {
    note(`Keeping the database ${place}, which has this network's data; --replace overwrites it.`);
    return () => Promise.resolve();
  }
  return async () => {
    if (found !== null && existsSync(target.paths.rootFile)) await saveCurrent(target, url, note);
    await load(backup, url);
  };
}

async function loadLocally(
  backup: Backup,
  { paths, environment }: Installation,
  log: Note,
): Promise<void> {
  const staging = stagingOf(paths);
  await ensurePrivateFolder(staging.root);
  const unlock = await lockFolder(staging);
  try {
    await stopOrphanedPostgres(staging.postgresFolder, log);
    await rm(staging.postgresFolder, { recursive: true, force: true });
    const server = await startPostgres({
      dataDirectory: staging.postgresFolder,
      program: environment['TM_POSTGRES_SERVER'],
      cacheDir: postgresCache(),
      settings: FOR_LOADING,
      log,
    });
    await load(backup, server.url).finally(() => server.stop());
  } catch (error) {
    await rm(staging.root, { recursive: true, force: true });
    throw error;
  } finally {
    await unlock();
  }
}

async function load(backup: Backup, url: string): Promise<void> {
  // Decrypts ahead while PostgreSQL works.
  const parts = Readable.from(tablePartsOf(backup.pieces()), { highWaterMark: 8 });
  await loadDatabase(url, backup.manifest.database, parts).catch((cause: unknown) => {
    if (isTrustMonitorError(cause)) throw cause;
    const message = `the database cannot be loaded: ${asFailure(cause).message}`;
    const hint = 'nothing was changed; remove the cause, and run this command again';
    throw new TrustMonitorError('backup.failed', message, { hint, cause });
  });
}

/** A damaged database may be the reason for the restore, so only a copy that cannot be stored stops it. */
async function saveCurrent(target: Installation, databaseUrl: string, note: Note): Promise<void> {
  const { places, paths } = target;
  try {
    const installation = places === null ? target : await installationAt(places);
    const store = folderStore(paths.backupsFolder, paths.root);
    const { place } = await backUpTo(store, 'before-restore', { installation, databaseUrl, note });
    note(`The database as it was is kept in ${place}.`);
  } catch (cause) {
    const { message, where } = asFailure(cause);
    if (where === paths.backupsFolder || isOfFileSystem(cause)) {
      const hint = `nothing was changed; make room in ${paths.backupsFolder}, and run this command again`;
      const what = `the database as it was cannot be kept: ${message}`;
      throw new TrustMonitorError('backup.failed', what, { hint, cause });
    }
    note(`The database as it was cannot be backed up: ${message}`);
  }
}

const FILE_SYSTEM_CODES = ['ENOSPC', 'EDQUOT', 'EACCES', 'EROFS', 'EEXIST', 'ENOTDIR'];

function isOfFileSystem(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { code = '' } = error as NodeJS.ErrnoException;
  return FILE_SYSTEM_CODES.includes(code) || isOfFileSystem(error.cause);
}
