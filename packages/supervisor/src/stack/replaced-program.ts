/**
 * Notices that the program of a running part was replaced, as by a security update. The system restarts only its own
 * services, and an old PostgreSQL cannot load the new libraries, so its new connections fail.
 */
import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

const POLL_MS = 5_000;
const VERSION_LIMIT_MS = 60_000;

/** Null while there is no such file. */
export async function identifyProgram(path: string): Promise<string | null> {
  const found = await stat(path).catch(() => null);
  return found && `${found.ino} ${found.size} ${found.mtimeMs}`;
}

export interface ProgramWatch {
  readonly signal: AbortSignal;
  /** Called once for each replacement that does not run. */
  readonly onUnusable: (reason: string) => void;
  readonly pollMs?: number | undefined;
}

/**
 * Resolves once `path` is no longer the file `running`, has stayed the same between two looks, and runs: until then
 * the old process is better than none. Rejects only when `signal` aborts.
 */
export async function awaitReplacement(
  path: string,
  running: string | null,
  { signal, onUnusable, pollMs = POLL_MS }: ProgramWatch,
): Promise<void> {
  let [before, reported] = [running, running];
  for (;;) {
    await pause(pollMs, undefined, { signal, ref: false });
    const now = await identifyProgram(path);
    const hasSettled = now === before;
    before = now;
    if (now === running || !hasSettled) continue;
    const reason = now === null ? 'it was removed' : await findFault(path, signal);
    signal.throwIfAborted();
    if (reason === null) return;
    if (now !== reported) onUnusable(reason);
    reported = now;
  }
}

async function findFault(path: string, signal: AbortSignal): Promise<string | null> {
  try {
    await promisify(execFile)(path, ['--version'], { signal, timeout: VERSION_LIMIT_MS });
    return null;
  } catch (error) {
    return String(error).trim().split('\n').at(-1) ?? '';
  }
}
