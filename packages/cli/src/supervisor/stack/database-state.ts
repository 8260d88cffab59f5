/**
 * Whether a data folder's keys have a database, so that a lost one is never replaced by an empty one.
 *
 *     new  -- the server is ready --> used
 *     any  -- a restore swaps the files --> restoring -- all are in place --> used
 */
import { existsSync } from 'node:fs';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readIfExists, writeAtomically } from '../../platform/data-folder/files.ts';
import type { StackPaths } from '../../platform/data-folder/paths.ts';

export type DatabaseState = 'new' | 'used' | 'restoring';

export async function readDatabaseState(paths: StackPaths): Promise<DatabaseState> {
  const state = (await readIfExists(paths.databaseStateFile))?.trim();
  if (state === 'new' || state === 'used' || state === 'restoring') return state;
  // Without the file, go by what a start leaves behind. `keys init` writes only the token.
  return existsSync(paths.adminTokenFile) && existsSync(paths.natsFolder) ? 'used' : 'new';
}

export function writeDatabaseState(paths: StackPaths, state: DatabaseState): Promise<void> {
  return writeAtomically(paths.databaseStateFile, `${state}\n`, 0o644);
}

/** Throws `database.missing`. */
export async function refuseUnfinishedRestore(paths: StackPaths): Promise<void> {
  if ((await readDatabaseState(paths)) !== 'restoring') return;
  throw new TrustMonitorError('database.missing', `a restore into ${paths.root} was interrupted`, {
    hint: 'run `trustmonitor server restore FILE` again',
  });
}
