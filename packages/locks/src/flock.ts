/** flock(2), which Node lacks. The lock belongs to the open file, and the kernel drops it however its process ends. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { delimiter } from 'node:path';

export interface OpenedLock {
  readonly handle: FileHandle;
  /** False where neither the system nor the file system can lock. */
  readonly isLocked: boolean;
}

const OWNER_ONLY = 0o600;
const READ_WRITE = constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW;
/** open(2) of macOS and the BSDs. Node passes it on, but has no name for it. */
const O_EXLOCK = 0x20;
const HAS_EXLOCK = ['darwin', 'freebsd', 'openbsd', 'netbsd'].includes(process.platform);

/** Opens or creates the file, and locks it without waiting. Null if another open file has the lock. */
export async function openLocked(file: string): Promise<OpenedLock | null> {
  if (HAS_EXLOCK) return openWithExlock(file);
  const handle = await open(file, READ_WRITE, OWNER_ONLY);
  const outcome = await runFlock(handle.fd).catch(async (error: unknown) => {
    await handle.close();
    throw error;
  });
  if (outcome !== 'held') return { handle, isLocked: outcome === 'locked' };
  await handle.close();
  return null;
}

async function openWithExlock(file: string): Promise<OpenedLock | null> {
  try {
    const flags = READ_WRITE | O_EXLOCK | constants.O_NONBLOCK;
    return { handle: await open(file, flags, OWNER_ONLY), isLocked: true };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EAGAIN') return null;
    if (code !== 'ENOTSUP') throw error;
    return { handle: await open(file, READ_WRITE, OWNER_ONLY), isLocked: false };
  }
}

/**
 * flock(1), of util-linux or BusyBox, locks the open file that it inherits, which stays ours when it exits. Both exit
 * with 1 and say nothing if the lock is held.
 */
async function runFlock(fd: number): Promise<'locked' | 'held' | 'unsupported'> {
  const PATH = ['/usr/bin', '/bin', process.env['PATH'] ?? ''].join(delimiter);
  const child = spawn('flock', ['-n', '3'], {
    env: { PATH },
    stdio: ['ignore', 'ignore', 'pipe', fd],
  });
  let complaint = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (complaint += text));
  try {
    const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
    if (signal !== null) throw new Error(`flock was ended by ${signal}`);
    if (code === 0) return 'locked';
    return code === 1 && complaint === '' ? 'held' : 'unsupported';
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 'unsupported';
    throw error;
  }
}
