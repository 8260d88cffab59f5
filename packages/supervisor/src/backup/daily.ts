/**
 * Makes a backup every day while a server or `up` runs, and within an hour of a change that agents
 * depend on. Each is a process of low priority, so that neither its work nor its failure reaches
 * the monitoring. In between, older backups give way when their disk runs short of space.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { setPriority } from 'node:os';
import { isAbsolute } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { DAY_MS, HOUR_MS, TrustMonitorError } from '@trustmonitor/protocol';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { lightly } from '../stack/memory.ts';
import type { Runtime } from '../stack/runtime.ts';
import { commandScript } from '../stack/scripts.ts';
import { readKeyId } from '../stack/backup-key-id.ts';
import { findSurplus, measureRoom } from './room.ts';

const RETRY_MS = HOUR_MS;
const LIMIT_MS = 6 * HOUR_MS;
const ROOM_EVERY_MS = 60_000;
const NICE = 15;

type Task = 'daily' | 'after-change' | 'make-room';

interface BackupRuntime extends Pick<Runtime, 'paths' | 'signal' | 'say'> {
  readonly settings: Pick<Runtime['settings'], 'environment'>;
}

/** Where daily backups go; null if they are off. Throws `config.invalid`. */
export function regularDestination(
  env: Readonly<NodeJS.ProcessEnv>,
  paths: StackPaths,
): string | null {
  const location = env['TM_BACKUP_TO'] || paths.backupsFolder;
  if (location === 'off') return null;
  if (isAbsolute(location) || location.startsWith('s3://')) return location;
  throw new TrustMonitorError('config.invalid', 'TM_BACKUP_TO names no place for backups', {
    hint: 'write a full path such as /mnt/backups, s3://BUCKET/FOLDER, or off',
  });
}

/** The first is made after `firstAfterMs`, unless the last one is recent and went to the same place. */
export function keepBackingUp(runtime: Runtime, firstAfterMs: number): void {
  const { paths, settings, signal } = runtime;
  const destination = settings.environment['TM_BACKUP_TO'] ?? '';
  async function stamp(members: string, isDaily: boolean): Promise<void> {
    if (isDaily) await writeFile(paths.backupStampFile, destination);
    await writeFile(paths.backupMembersFile, members);
  }
  async function keep(): Promise<never> {
    await watchRoom(runtime, firstAfterMs);
    for (;;) {
      const members = await membersDigest(runtime);
      const isDailyDue = (await timeUntilDue(paths.backupStampFile, destination)) <= 0;
      if (isDailyDue || members !== (await readOrNull(paths.backupMembersFile))) {
        const failure = await runBackup(runtime, isDailyDue ? 'daily' : 'after-change');
        signal.throwIfAborted();
        if (failure === null) await stamp(members, isDailyDue).catch(() => undefined);
        else runtime.say('the daily backup failed; next try in an hour', failure);
      }
      const leftMs = await timeUntilDue(paths.backupStampFile, destination);
      await watchRoom(runtime, leftMs > 0 ? Math.min(leftMs, RETRY_MS) : RETRY_MS);
    }
  }
  keep().catch((error: unknown) => {
    if (!signal.aborted) runtime.say('daily backups have stopped', [String(error)]);
  });
}

/** The folders with backups that must go. The data folder has some even when the daily ones go elsewhere. */
export async function findCrowdedFolders(
  env: Readonly<NodeJS.ProcessEnv>,
  paths: StackPaths,
): Promise<string[]> {
  const isCrowded = async (folder: string): Promise<boolean> => {
    const room = await measureRoom(folder, paths.root);
    return (await findSurplus(folder, await readKeyId(paths), room)).length > 0;
  };
  const crowded: string[] = [];
  for (const folder of new Set([paths.backupsFolder, env['TM_BACKUP_TO'] ?? ''])) {
    // The next backup reports a folder that cannot be read.
    if (isAbsolute(folder) && (await isCrowded(folder).catch(() => false))) crowded.push(folder);
  }
  return crowded;
}

export async function watchRoom(
  runtime: BackupRuntime,
  forMs: number,
  everyMs = ROOM_EVERY_MS,
): Promise<void> {
  const { paths, settings, signal } = runtime;
  let failure: string[] | null = null;
  for (let leftMs = forMs; leftMs > 0; leftMs -= everyMs) {
    const crowded = failure === null ? await findCrowdedFolders(settings.environment, paths) : [];
    if (crowded.length > 0) {
      runtime.say('deleting older backups, because their disk is short of space', crowded);
      failure = await runBackup(runtime, 'make-room');
      signal.throwIfAborted();
      if (failure !== null) runtime.say('making room did not finish', failure);
    }
    await pause(Math.min(leftMs, everyMs), undefined, { signal });
  }
}

const readOrNull = (file: string) => readFile(file, 'utf8').catch(() => null);

/** Of the key ring and the server's name: a backup without their newest state locks agents out. */
async function membersDigest({ paths, settings }: Runtime): Promise<string> {
  return createHash('sha256')
    .update((await readOrNull(paths.keyringFile)) ?? '')
    .update(settings.environment['TM_PUBLIC_URL'] ?? '')
    .digest('hex');
}

async function timeUntilDue(stampFile: string, destination: string): Promise<number> {
  if ((await readOrNull(stampFile)) !== destination) return 0;
  const ageMs = Date.now() - (await stat(stampFile)).mtimeMs;
  // A stamp from the future says nothing about the age of the backup.
  return ageMs < -HOUR_MS ? 0 : DAY_MS - ageMs;
}

/** Returns what it said if it failed. */
function runBackup(
  { paths, settings, signal }: BackupRuntime,
  task: Task,
): Promise<string[] | null> {
  const { flags, env } = lightly(settings.environment);
  const args = [...flags, commandScript(), 'server', 'backup', `--${task}`, '--data', paths.root];
  const options = { env, signal, timeout: LIMIT_MS };
  return new Promise((resolve) => {
    const { pid } = execFile(process.execPath, args, options, (error, _stdout, stderr) => {
      if (error?.signal === 'SIGKILL') resolve(['it was killed, probably for lack of memory']);
      else resolve(error === null ? null : (stderr || error.message).trimEnd().split('\n'));
    });
    try {
      if (pid !== undefined) setPriority(pid, NICE);
    } catch {
      // The server runs at a lower priority already.
    }
  });
}
