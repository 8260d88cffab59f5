/** Makes one backup: written, read back, and only then may the one before it be deleted. */
import { withSnapshot } from '@trustmonitor/coordinator/backups';
import {
  formatTimestamp,
  isTrustMonitorError,
  TrustMonitorError,
  type BackupStatus,
} from '@trustmonitor/protocol';
import { currentRelease } from '../server/release.ts';
import { writeArchive, type Bytes, type Entry } from './archive.ts';
import { entriesOf, FORMAT, readDataFiles, readSettingsFiles } from './contents.ts';
import { dropSurplus } from './drop.ts';
import { inspectBackup } from './inspect.ts';
import type { Installation } from './installation.ts';
import { keyIdOf } from '../stack/backup-key-id.ts';
import { ensureBackupKey } from '../stack/backup-key.ts';
import { requireMemory } from './memory.ts';
import { backupName, backupsAmong, type BackupKind, type Store } from './store.ts';

export type Made = NonNullable<BackupStatus['last']>;

export interface Job {
  readonly installation: Installation;
  readonly databaseUrl: string;
  readonly note: (line: string) => void;
}

/** Counted, not aged: after a week of failures or a wrong clock, the last good ones remain. */
const KEPT: Partial<Record<BackupKind, number>> = {
  daily: 7,
  'after-change': 2,
  'before-upgrade': 2,
};

const MAX_OMITTED = 20;
const LOOK_EVERY_BYTES = 1 << 20;

/** `name` overrides the usual one. Throws `backup.failed`. */
export async function backUpTo(
  store: Store,
  kind: BackupKind,
  job: Job,
  given?: string,
): Promise<Made> {
  const { paths } = job.installation;
  try {
    const key = await ensureBackupKey(paths);
    const name = given ?? backupName(keyIdOf(key), new Date(), kind);
    const place = store.placeOf(name);
    const kept = KEPT[kind];
    // Only automatic ones displace others: a restore may be reading the oldest.
    const makeRoom = async (bytes: number): Promise<void> => {
      if (kept !== undefined && store.folder !== undefined)
        await dropSurplus(store.folder, job, bytes);
    };
    const made = await streamBackup(job, (bytes) => store.write(name, bytes, makeRoom));
    await inspectBackup(store.read(name), key, place).catch(async (error: unknown) => {
      // A damaged file must not pass for the newest backup. A bucket may only be out of reach.
      if (store.folder !== undefined || isTrustMonitorError(error, 'backup.invalid'))
        await store.remove(name);
      throw error;
    });
    if (kept !== undefined) {
      const others = backupsAmong(await store.list(), keyIdOf(key), kind).filter((n) => n !== name);
      for (const old of others.slice(kept - 1)) await store.remove(old);
    }
    await makeRoom(0);
    const isOnSameDisk = await store.sharesDiskWith(paths.root);
    return { ...made, place, isReadBack: true, isOnSameDisk };
  } catch (error) {
    throw asFailure(error, store.placeOf(''));
  }
}

/** Passes the encrypted bytes to `write`. */
export async function streamBackup(
  job: Job,
  write: (bytes: Bytes) => Promise<void>,
): Promise<Pick<Made, 'at' | 'bytes' | 'omitted'>> {
  const { installation, databaseUrl } = job;
  // Nobody reads what a daily backup prints.
  const omitted: string[] = [];
  const note = (line: string): void => {
    if (omitted.length < MAX_OMITTED) omitted.push(line);
    job.note(line);
  };
  const { places, paths } = installation;
  const key = await ensureBackupKey(paths);
  // The witnesses of `up` must not have seen more than the snapshot holds. Other files, such as
  // the key ring, must not be older than it.
  const isWitness = ({ name }: Entry): boolean => name.endsWith('/witness.json');
  const witnesses = (await readDataFiles(installation, note)).filter(isWitness);
  return withSnapshot(databaseUrl, async (snapshot) => {
    const madeAt = formatTimestamp(Date.now());
    const others = (await readDataFiles(installation, () => undefined)).filter(
      (e) => !isWitness(e),
    );
    const files = [...(await readSettingsFiles(installation, note)), ...witnesses, ...others];
    const server = places && { release: await currentRelease(places), places };
    const manifest = { format: FORMAT, madeAt, server, database: snapshot.layout };
    let bytes = 0;
    async function* counted(): Bytes {
      for await (const chunk of writeArchive(entriesOf(manifest, files, snapshot), key)) {
        if (bytes % LOOK_EVERY_BYTES < chunk.length) await requireMemory();
        bytes += chunk.length;
        yield chunk;
      }
    }
    await write(counted());
    return { at: madeAt, bytes, ...(omitted.length > 0 && { omitted }) };
  });
}

/** `folder` is where the backup was to go. A notice shows only the message, so that names it. */
export function asFailure(cause: unknown, folder?: string): TrustMonitorError {
  if (isTrustMonitorError(cause)) return cause;
  const message = cause instanceof Error ? cause.message : String(cause);
  const { code, path = folder } = (cause ?? {}) as NodeJS.ErrnoException;
  if (folder !== undefined && (code === 'ENOSPC' || code === 'EDQUOT')) {
    const hint = 'free some space there, or name another place';
    return new TrustMonitorError('backup.failed', `there is no room in ${folder}`, { hint, cause });
  }
  if (folder !== undefined && (code === 'EACCES' || code === 'EROFS')) {
    const hint =
      'give it to the user that the server runs as, such as `chown trustmonitor: FOLDER`';
    return new TrustMonitorError('backup.failed', `no access to ${path} (${code})`, {
      hint,
      cause,
    });
  }
  const hint = 'see docs/runbooks/disk.md';
  return new TrustMonitorError('backup.failed', message, { hint, cause });
}
