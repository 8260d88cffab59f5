/** Holds processes to a share of a core and to a cap on memory, by the cgroups of Linux. Needs root. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = '/sys/fs/cgroup';
const PERIOD_US = 100_000;

interface Limits {
  readonly cores: number;
  /** Memory that the processes have already is not counted. */
  readonly memoryMb?: number;
}

/** The limits are for all of `pids` together, and for the processes that they start. Returns a function that lifts them. */
export function confine(
  pids: readonly [number, ...number[]],
  limits: Limits,
  atEnd: (stop: () => void) => void,
): () => void {
  const undo = new DisposableStack();
  const lift = (): void => undo.dispose();
  atEnd(lift);
  for (const [controller, files] of Object.entries(listSettings(limits))) {
    const parent = findGroup(pids[0], controller);
    // In version 2, a group with processes cannot have limited children.
    const group = join(controller ? parent : ROOT, `tm-bench-${pids[0]}`);
    try {
      mkdirSync(group);
    } catch (cause) {
      throw new Error(`cannot create the cgroup ${group}: run this as root, on Linux`, { cause });
    }
    undo.defer(() => {
      for (let left = listMembers(group); left.length > 0; left = listMembers(group))
        move(left, parent);
      rmdirSync(group);
    });
    for (const [file, value] of Object.entries(files)) writeFileSync(join(group, file), value);
    move(pids, group);
  }
  return lift;
}

/** Files and their contents, by controller. Version 2 has one hierarchy, without a name. */
function listSettings({ cores, memoryMb }: Limits): Record<string, Record<string, string>> {
  const quota = String(Math.round(cores * PERIOD_US));
  const bytes = memoryMb === undefined ? null : String(memoryMb * 1e6);
  if (!existsSync(join(ROOT, 'cpu/cpu.cfs_quota_us')))
    return { '': { 'cpu.max': `${quota} ${PERIOD_US}`, ...(bytes && { 'memory.max': bytes }) } };
  return {
    cpu: { 'cpu.cfs_quota_us': quota },
    ...(bytes && { memory: { 'memory.limit_in_bytes': bytes } }),
  };
}

function findGroup(pid: number, controller: string): string {
  for (const line of readFileSync(`/proc/${pid}/cgroup`, 'utf8').split('\n')) {
    const [, controllers, path] = line.split(':');
    if (path !== undefined && controllers?.split(',').includes(controller))
      return join(ROOT, controller, path);
  }
  throw new Error(`process ${pid} is in no cgroup of the controller "${controller}"`);
}

const listMembers = (group: string): number[] =>
  readFileSync(join(group, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean).map(Number);

function move(pids: readonly number[], group: string): void {
  for (const pid of pids) {
    try {
      writeFileSync(join(group, 'cgroup.procs'), String(pid));
    } catch (error) {
      const hasEnded = (error as NodeJS.ErrnoException).code === 'ESRCH';
      if (!hasEnded) throw error;
    }
  }
}
