/**
 * Whether a data folder's keys have a database, so that a lost one is never replaced by an empty one.
 *
 *     new  -- the server is ready --> used
 *     any  -- a restore swaps the files --> restoring -- all are in place --> used
 *     any  -- `server move` --> moved
 */
import { existsSync } from 'node:fs';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

export type DatabaseState = 'new' | 'used' | 'restoring' | 'moved';

export async function readDatabaseState(paths: StackPaths): Promise<DatabaseState> {
  const state = (await readIfExists(paths.databaseStateFile))?.trim();
  if (state === 'new' || state === 'used' || state === 'restoring' || state === 'moved')
    return state;
  // Without the file, go by what a start leaves behind. `keys init` writes only the token.
  return existsSync(paths.adminTokenFile) && existsSync(paths.natsFolder) ? 'used' : 'new';
}

export function writeDatabaseState(paths: StackPaths, state: DatabaseState): Promise<void> {
  return writeAtomically(paths.databaseStateFile, `${state}\n`, 0o644);
}

/** Throws `database.missing`. */
export async function requireStartable(paths: StackPaths): Promise<void> {
  const state = await readDatabaseState(paths);
  if (state === 'moved') {
    throw new TrustMonitorError('database.missing', `the server in ${paths.root} has been moved`, {
      hint: `use the new coordinators; only if none has started yet, delete ${paths.databaseStateFile} to go on here`,
    });
  }
  if (state !== 'restoring') return;
  throw new TrustMonitorError('database.missing', `a restore into ${paths.root} was interrupted`, {
    hint: 'run `trustmonitor server restore FILE` again',
  });
}
