// What process trees use, from /proc: CPU time and proportional memory.
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

const TICK_MS = 10;
const MEMORY_EVERY_MS = 30_000;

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

/** The processes in `pids`, and their descendants. */
export const listProcesses = (pids) => [
  ...new Set(Object.values(pids).flatMap((pid) => treeOf(pid, []))),
];

/** Fields 14 to 17 of proc(5). They include the children that have ended. */
function cpuMs(pid) {
  const stat = read(pid, 'stat');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return sum(fields.slice(11, 15).map(Number)) * TICK_MS;
}

/** Of a process and its descendants, since their start. */
export const readTreeCpuMs = (pid) => sum(treeOf(pid, []).map(cpuMs));

/** For each name in `pids`: the CPU time since its start. */
export const readCpuMs = (pids) =>
  Object.fromEntries(Object.entries(pids).map(([name, pid]) => [name, cpuMs(pid)]));

/**
 * The PSS of each tree, as if no other process shared the pages of its files: a second Node.js on the machine would
 * take half of the program's 45 MB.
 */
function readPssMb(trees) {
  const files = trees.map((tree) => tree.flatMap(readMappedFiles));
  const shared = new Map();
  for (const { key, kb } of files.flat()) shared.set(key, [...(shared.get(key) ?? []), kb]);
  const share = ({ key }) => Math.max(...shared.get(key)) / shared.get(key).length;
  return trees.map((tree, i) => {
    const rollups = tree.map((pid) => read(pid, 'smaps_rollup'));
    const data = rollups.map((text) => field(text, 'Pss_Anon') + field(text, 'Pss_Shmem'));
    return ((sum(data) + sum(files[i].map(share))) * 1_024) / 1e6;
  });
}

function readMappedFiles(pid) {
  return read(pid, 'smaps')
    .split(/^(?=[\da-f]+-)/m)
    .flatMap((text) => {
      const [, , offset, , , path = ''] = text.split(/\s+/, 6);
      if (!/^\/(?!dev\/|SYSV)/.test(path)) return [];
      return { key: `${path} ${offset}`, kb: field(text, 'Rss') - field(text, 'Anonymous') };
    });
}

/** For each name in `pids`: CPU time during the window, and the mean of the PSS. */
export async function measureUsage(pids, windowMs) {
  const named = Object.values(pids);
  const trees = () => named.map((pid) => treeOf(pid, named));
  const readCpu = () => trees().map((tree) => sum(tree.map(cpuMs)));
  const cpuBefore = readCpu();
  const memory = [];
  for (const endsAt = performance.now() + windowMs; performance.now() < endsAt;) {
    await pause(Math.min(MEMORY_EVERY_MS, endsAt - performance.now() + 1));
    memory.push(readPssMb(trees()));
  }
  const cpuAfter = readCpu();
  const usageOf = (i) => ({
    cpuMs: cpuAfter[i] - cpuBefore[i],
    pssMb: sum(memory.map((sample) => sample[i])) / memory.length,
  });
  return Object.fromEntries(Object.keys(pids).map((name, i) => [name, usageOf(i)]));
}
