// What process trees use, from /proc: CPU time and proportional memory.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

const TICK_MS = 10;
const SECTOR_BYTES = 512;
const MEMORY_EVERY_MS = 5_000;

/** Empty for a process that has just ended. */
function read(pid, file) {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

const field = (text, name) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(text)?.[1] ?? 0);
export const sum = (values) => values.reduce((all, one) => all + one, 0);

function childrenOf(pid) {
  if (read(pid, 'stat') === '') return [];
  const lists = readdirSync(`/proc/${pid}/task`).map((task) => read(pid, `task/${task}/children`));
  return lists.join(' ').split(' ').filter(Boolean).map(Number);
}

/** A process and its descendants, without those that are measured under a name of their own. */
function treeOf(pid, named) {
  const children = childrenOf(pid).filter((child) => !named.includes(child));
  return [pid, ...children.flatMap((child) => treeOf(child, named))];
}

/** Fields 14 to 17 of proc(5). They include the children that have ended. */
function cpuMs(pid) {
  const stat = read(pid, 'stat');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return sum(fields.slice(11, 15).map(Number)) * TICK_MS;
}

/** For each name in `pids`: the CPU time since its start. */
export const readCpuMs = (pids) =>
  Object.fromEntries(Object.entries(pids).map(([name, pid]) => [name, cpuMs(pid)]));

const pssMb = (pid) => (field(read(pid, 'smaps_rollup'), 'Pss') * 1_024) / 1e6;

/** For each name in `pids`: CPU time during the window, and the mean of the PSS. */
export async function measureUsage(pids, windowMs) {
  const named = Object.values(pids);
  const all = (measure) => named.map((pid) => sum(treeOf(pid, named).map(measure)));
  const cpuBefore = all(cpuMs);
  const memory = [];
  for (const endsAt = performance.now() + windowMs; performance.now() < endsAt;) {
    await pause(Math.min(MEMORY_EVERY_MS, endsAt - performance.now() + 1));
    memory.push(all(pssMb));
  }
  const cpuAfter = all(cpuMs);
  const usageOf = (i) => ({
    cpuMs: cpuAfter[i] - cpuBefore[i],
    pssMb: sum(memory.map((sample) => sample[i])) / memory.length,
  });
  return Object.fromEntries(Object.keys(pids).map((name, i) => [name, usageOf(i)]));
}

/**
 * What the disk of `folder` has taken from all programs, with the file system's journal; NaN without a disk. The
 * `write_bytes` of a process will not do: it counts a whole folio of up to 2 MB for each small write.
 */
export function writtenBytes(folder) {
  const { dev } = statSync(folder);
  const device = `${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
  try {
    const fields = readFileSync(`/sys/dev/block/${device}/stat`, 'utf8').trim().split(/\s+/);
    return Number(fields[6]) * SECTOR_BYTES;
  } catch {
    return NaN;
  }
}
