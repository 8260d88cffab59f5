/** The processes of a plugin, as Linux shows them in /proc; elsewhere nothing is found. */
import { readdirSync, readFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';

export interface TreeSize {
  readonly processes: number;
  /** Memory in use. */
  readonly bytes: number;
}

/** A process with all below it; stops counting above `most`. */
export async function sizeOf(pid: number, most: number): Promise<TreeSize> {
  let [processes, bytes] = [0, 0];
  let level = [String(pid)];
  while (level.length > 0 && processes <= most) {
    processes += level.length;
    const seen = await Promise.all(
      level.map(async (one) => [await memoryOf(one), await childrenOf(one)] as const),
    );
    bytes += seen.reduce((sum, [own]) => sum + own, 0);
    level = seen.flatMap(([, children]) => children);
  }
  return { processes, bytes };
}

/** Private memory only: shared pages would be counted once per process. */
async function memoryOf(pid: string): Promise<number> {
  const status = await read(`/proc/${pid}/status`);
  const kib = [...status.matchAll(/^Rss(?:Anon|Shmem):\s*(\d+) kB$/gm)].map(([, size]) =>
    Number(size),
  );
  return kib.reduce((a, b) => a + b, 0) * 1_024;
}

/** Includes the children of all its threads. */
async function childrenOf(pid: string): Promise<string[]> {
  const threads = await readdir(`/proc/${pid}/task`).catch(() => []);
  const lists = await Promise.all(
    threads.map((thread) => read(`/proc/${pid}/task/${thread}/children`)),
  );
  return lists.flatMap((list) => list.split(' ').filter((child) => child !== ''));
}

/**
 * Ends what has left the process group, such as a daemon: it still has the variable that its run was
 * marked with. Looks again until nothing new is found, as it may have gone on forking meanwhile.
 */
export async function endMarked(mark: string): Promise<void> {
  if (process.platform !== 'linux') return;
  for (let looks = 0; looks < 5; looks += 1) {
    const pids = (await readdir('/proc').catch(() => [])).filter((name) => /^\d+$/.test(name));
    const found = await Promise.all(
      pids.map(async (pid) => (await read(`/proc/${pid}/environ`)).includes(`=${mark}\0`)),
    );
    const marked = pids.filter((_, i) => found[i] === true);
    if (marked.length === 0) return;
    for (const pid of marked) end(Number(pid));
  }
}

function end(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has exited already.
  }
}

/**
 * How many files a child of ours must be given so that it inherits none: Node marks its own as not to be
 * passed on, and can leave out some that it was started with itself.
 */
export function inheritedFiles(): number {
  if (process.platform !== 'linux') return 0;
  const passedOn = readdirSync('/proc/self/fd').map(Number).filter(isPassedOn);
  return Math.min(MOST_FILES, Math.max(2, ...passedOn) - 2);
}

const MOST_FILES = 1_024;
const CLOSE_ON_EXEC = 0o2000000;

function isPassedOn(file: number): boolean {
  try {
    const flags = /^flags:\s*(\d+)$/m.exec(readFileSync(`/proc/self/fdinfo/${file}`, 'latin1'));
    return (Number.parseInt(flags?.[1] ?? '0', 8) & CLOSE_ON_EXEC) === 0;
  } catch {
    return false;
  }
}

/** Empty for a process that is gone, or another user's. */
function read(path: string): Promise<string> {
  return readFile(path, 'latin1').catch(() => '');
}
