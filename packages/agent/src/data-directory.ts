/** The agent's folder: private to its user, and used by one process at a time. */
import { randomBytes } from 'node:crypto';
import { link, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { adviseOnAccess, LockHeld, takeLock, type HolderFormat } from '@trustmonitor/locks';
import { TrustMonitorError, type ErrorCode } from '@trustmonitor/protocol';
import { errnoOf } from './errors.ts';
import { writeDurably } from './disk.ts';

const OWNER_ONLY_FOLDER = 0o700;
const OWNER_ONLY_FILE = 0o600;

/**
 * Creates an owner-only folder. An existing one keeps its mode: it may be shared, and private data
 * is in subfolders. Throws `data.unwritable`.
 */
export async function ensureFolder(folder: string): Promise<void> {
  try {
    await mkdir(folder, { recursive: true, mode: OWNER_ONLY_FOLDER });
  } catch (cause) {
    throw unwritable(folder, `cannot create folder ${folder}`, cause);
  }
}

/** Null if the file is missing. Throws `data.unwritable`. */
export async function readDataFile(file: string): Promise<string | null> {
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return null;
    throw unwritable(file, `${file} cannot be read`, error);
  }
}

/** Null if the file is missing. Throws `data.unwritable`, or `damaged` if `parse` throws. */
export async function parseDataFile<T>(
  file: string,
  parse: (text: string) => T,
  damaged: { readonly code: ErrorCode; readonly message: string; readonly hint: string },
): Promise<T | null> {
  const text = await readDataFile(file);
  try {
    return text === null ? null : parse(text);
  } catch (cause) {
    const { code, message, hint } = damaged;
    throw new TrustMonitorError(code, message, { where: file, hint, cause });
  }
}

/** Durably replaces the file, or deletes it if `text` is null. Throws `data.unwritable`. */
export async function writeDataFile(file: string, text: string | null): Promise<void> {
  try {
    await (text === null ? rm(file, { force: true }) : writeDurably(file, text));
  } catch (cause) {
    throw unwritable(file, `${file} cannot be written`, cause);
  }
}

/**
 * Reads a private file, creating it with `make` if it is missing. If two processes race, one
 * creates the file and both use it. Throws `data.unwritable`.
 */
export async function readOrCreatePrivateFile(file: string, make: () => string): Promise<string> {
  const text = await readDataFile(file);
  if (text !== null) return text;
  await createFile(file, make());
  return readFile(file, 'utf8');
}

const HOLDER: HolderFormat = {
  write: ({ pid, birth }) => `${pid} ${birth}`,
  read(text) {
    const [, pid, birth = ''] = /^(\d+) (.*)$/.exec(text) ?? [];
    return pid === undefined ? null : { pid: Number(pid), birth };
  },
};

/**
 * Locks the folder for this process, and returns the function that unlocks it.
 *
 * Two processes would fork the chain of batches, which looks like rewritten history. Throws `agent.running`
 * or `data.unwritable`.
 */
export async function lockDataDirectory(directory: string): Promise<() => Promise<void>> {
  const file = join(directory, 'agent.lock');
  await ensureFolder(directory);
  try {
    return await takeLock(file, HOLDER);
  } catch (error) {
    if (!(error instanceof LockHeld)) throw unwritable(file, `${file} cannot be written`, error);
    const holder =
      error.pid === null
        ? 'an agent in another container, or on another machine'
        : `the agent with process id ${error.pid}`;
    throw new TrustMonitorError('agent.running', `${directory} is in use by ${holder}`, {
      where: directory,
      hint: 'Stop that agent first, or give this one its own folder with --data (TM_DATA_DIR).',
    });
  }
}

/** Creates a file atomically, unless it exists. */
async function createFile(file: string, text: string): Promise<void> {
  const draft = `${file}.${randomBytes(6).toString('hex')}.tmp`;
  try {
    await mkdir(dirname(file), { recursive: true, mode: OWNER_ONLY_FOLDER });
    await writeFile(draft, text, { mode: OWNER_ONLY_FILE, flag: 'wx', flush: true });
    await link(draft, file);
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return;
    throw unwritable(file, `${file} cannot be written`, error);
  } finally {
    await rm(draft, { force: true }).catch(() => undefined);
  }
}

export function unwritable(where: string, message: string, cause?: unknown): TrustMonitorError {
  return new TrustMonitorError('data.unwritable', message, {
    where,
    hint: adviseOnAccess(cause) ?? 'TM_DATA_DIR must name a folder that this user can write.',
    cause,
  });
}
