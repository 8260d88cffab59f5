/** Finds the backup and the key that a restore was given, and reads the backup through. */
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { readArchive, type Piece } from './archive.ts';
import { inspectBackup, type Inspected } from './inspect.ts';
import { storeAt } from './installation.ts';
import { keyIdOf } from '../stack/backup-key-id.ts';
import { readBackupKey } from '../stack/backup-key.ts';
import { asFailure } from './make.ts';
import { backupsAmong } from './store.ts';

export interface Backup extends Inspected {
  readonly place: string;
  /** Reads it again: it may be larger than memory. */
  pieces(): AsyncIterable<Piece>;
}

/** `source` is a backup, or a folder whose newest one is meant. `here` may have the key. */
export async function openBackup(
  source: string,
  keyFile: string | undefined,
  here: StackPaths,
  { settings, terminal }: Context,
): Promise<Backup> {
  if (keyFile === undefined && !existsSync(here.backupKeyFile)) {
    throw new TrustMonitorError('config.invalid', 'a backup needs its key', {
      hint: 'name the server’s recovery file with --key',
    });
  }
  const key = await readBackupKey(keyFile ?? here.backupKeyFile);
  const isFolder = await namesFolder(source);
  const store = storeAt(isFolder ? source : dirname(source), here.root, settings.environment);
  try {
    const name = isFolder ? newestAmong(await store.list(), keyIdOf(key)) : basename(source);
    if (name === undefined) {
      throw new TrustMonitorError('not_found', `${source} has no backup that this key opens`, {
        hint: 'name the file itself, or another key with --key',
      });
    }
    const place = store.placeOf(name);
    terminal.say(`Reading ${place}...`);
    const inspected = await inspectBackup(store.read(name), key, place);
    return { ...inspected, place, pieces: () => readArchive(store.read(name), key, place) };
  } catch (error) {
    throw asFailure(error);
  }
}

/** Without the copies that a restore makes: they hold the state that it was meant to leave. */
function newestAmong(names: readonly string[], keyId: string): string | undefined {
  const replaced = backupsAmong(names, keyId, 'before-restore');
  return backupsAmong(names, keyId).find((name) => !replaced.includes(name));
}

async function namesFolder(source: string): Promise<boolean> {
  if (source.startsWith('s3://')) return !source.endsWith('.age');
  const found = await stat(source).catch(() => null);
  if (found?.isFile() === true || found?.isDirectory() === true) return found.isDirectory();
  throw new TrustMonitorError('not_found', `${source} is neither a file nor a folder`, {
    hint: 'a backup is read twice, so save one from a pipe first',
  });
}
