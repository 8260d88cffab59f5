/** A clock for the limit of a start, which must not run out while a slow machine is making progress. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';

const SAMPLE_MS = 1_000;
/** Running or waiting for a core, waiting for a disk, or paused by a CPU limiter: see proc(5) and ps(1). */
const WORKING = /^[RDUT]/;

interface ProcessState {
  readonly pid: number;
  readonly parent: number;
  readonly state: string;
}

/**
 * Returns a function that gives the milliseconds in which a process and all its descendants slept, apart from the caller.
 * It samples them when it is called. Without a process, all time counts.
 */
export function idleClock(
  findPid: () => Promise<number | undefined> | number,
): () => Promise<number> {
  let [sampledAt, idleMs] = [performance.now(), 0];
  return async () => {
    if (performance.now() - sampledAt < SAMPLE_MS) return idleMs;
    const pid = await findPid();
    // Not the time since the last sample: the caller may have been starved too.
    if (pid === undefined || !isWorking(pid, await listProcesses().catch(() => [])))
      idleMs += SAMPLE_MS;
    sampledAt = performance.now();
    return idleMs;
  };
}

function isWorking(root: number, all: readonly ProcessState[]): boolean {
  const tree = new Set(all.filter(({ pid }) => pid === root));
  for (const { pid, state } of tree) {
    if (pid !== process.pid && WORKING.test(state)) return true;
    for (const one of all) if (one.parent === pid) tree.add(one);
  }
  return false;
}

async function listProcesses(): Promise<ProcessState[]> {
  // Slim container images have no `ps`.
  if (process.platform === 'linux')
    return readdirSync('/proc')
      .filter((name) => /^\d/.test(name))
      .flatMap(readStat);
  const listing = promisify(execFile)('ps', ['-A', '-o', 'pid=,state=,ppid=']);
  const lines = (await listing).stdout.split('\n');
  return lines.map(parseState).filter(({ pid }) => pid !== listing.child.pid);
}

/** Empty for a process that has just ended. */
function readStat(pid: string): ProcessState[] {
  try {
    return [parseState(readFileSync(`/proc/${pid}/stat`, 'latin1').replace(/\(.*\)/s, ''))];
  } catch {
    return [];
  }
}

function parseState(line: string): ProcessState {
  const [pid, state = '', parent] = line.trim().split(/\s+/, 3);
  return { pid: Number(pid), parent: Number(parent), state };
}
