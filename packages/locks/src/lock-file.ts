/**
 * A lock file that the kernel holds, so that it also keeps out another container on the same volume.
 *
 * The file names its holder. That is for messages, for releases up to 0.3.0, which know no other lock, and for
 * systems that cannot lock a file.
 */
import { readFile, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { openLocked, type OpenedLock } from './flock.ts';
import { identityOf, isAlive, type ProcessIdentity } from './process-identity.ts';

/** How a lock file names its holder. Released programs read and write these texts. */
export interface HolderFormat {
  readonly write: (holder: ProcessIdentity) => string;
  readonly read: (text: string) => ProcessIdentity | null;
}

export class LockHeld extends Error {
  /** Null if the holder cannot be seen from here, as in another container. */
  readonly pid: number | null;

  constructor(file: string, pid: number | null) {
    super(`${file} is locked`);
    this.pid = pid;
  }
}

/** Returns the function that unlocks. Throws `LockHeld`, or the file system's error. */
export async function takeLock(file: string, format: HolderFormat): Promise<() => Promise<void>> {
  for (;;) {
    const lock = await openLocked(file).catch((error: unknown) => removeForeign(file, error));
    if (lock === null) throw new LockHeld(file, (await findHolder(file, format))?.pid ?? null);
    if (lock === 'removed') continue;
    try {
      if (await claim(file, lock, format)) return () => release(file, lock);
    } catch (error) {
      await lock.handle.close();
      throw error;
    }
    await lock.handle.close();
  }
}

/** False if the previous holder removed the file between our opening and locking it. */
async function claim(
  file: string,
  { handle, isLocked }: OpenedLock,
  format: HolderFormat,
): Promise<boolean> {
  const [opened, named] = await Promise.all([handle.stat(), stat(file).catch(() => null)]);
  if (named?.ino !== opened.ino) return false;
  const holder = await findHolder(file, format);
  // After a reboot, a container's process can have the id and the start time of its predecessor.
  const isPredecessor = isLocked && holder?.pid === process.pid;
  if (holder !== null && !isPredecessor) throw new LockHeld(file, holder.pid);

  const me = (await identityOf(process.pid)) ?? { pid: process.pid, birth: '' };
  await handle.truncate();
  await handle.write(format.write(me), 0);
  // If root is killed, the folder's owner must still be able to open the file.
  if (process.getuid?.() === 0) {
    const { uid, gid } = await stat(dirname(file));
    await handle.chown(uid, gid).catch(() => undefined);
  }
  return true;
}

/** Removes the file while it is still locked: see `claim`. */
async function release(file: string, { handle }: OpenedLock): Promise<void> {
  await rm(file, { force: true }).finally(() => handle.close());
}

/** The process that the file names, if it runs where this one can see it. */
async function findHolder(file: string, format: HolderFormat): Promise<ProcessIdentity | null> {
  const holder = format.read(await readFile(file, 'utf8').catch(() => ''));
  return holder !== null && (await isAlive(holder)) ? holder : null;
}

/** A file that the folder's owner cannot open was left by an earlier release that ran as root. */
async function removeForeign(file: string, error: unknown): Promise<'removed'> {
  const isForbidden = (error as NodeJS.ErrnoException).code === 'EACCES';
  const [left, folder] = await Promise.all(
    [file, dirname(file)].map((path) => stat(path).catch(() => null)),
  );
  if (!isForbidden || left?.uid !== 0 || folder?.uid !== process.getuid?.()) throw error;
  await rm(file, { force: true });
  return 'removed';
}
