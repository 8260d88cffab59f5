// Everything that `up` starts, beside other systems that check the same sites in the same window.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { FLEETS, INTERVAL_MS, pageOf } from '../fleets.mjs';
import { confine } from '../overload/confine.ts';
import { startKuma } from '../reference/kuma.ts';
import { NO_REFERENCE, startReference } from '../reference/prometheus.mjs';
import { countMinute, countStored, endCycle, listNotices, WAL_SEGMENT_BYTES } from './database.mjs';
import { mountDisk } from './disk.mjs';
import { measureError, readMetrics } from './error.mjs';
import { BESIDE, KUMA, OURS, printSystems, REFERENCE, round, summarise } from './figures.mjs';
import { startNames } from './names.mjs';
import { inScratch, readPids, startTarget, startUp } from './stack.mjs';
import { halfOfItsCpu, tabulateStarved } from './starved.ts';
import { listProcesses, measureUsage, sum } from './usage.mjs';

export const STACKS = { 'one-agent': ['--no-demo'], demo: [] };

/** Prints each system with its processes, and returns the rows of the summary. */
export async function measureSystem(stack, monitors, options) {
  for (const program of [options.program, options.beside]) if (program) await startOnce(program);
  return inScratch(async (folder, atEnd) => {
    const title = `${monitors} monitors, ${['up', ...STACKS[stack]].join(' ')}`;
    const names = await startNames(folder, atEnd);
    const run = { ...options, ...names, folder, monitors, flags: STACKS[stack], atEnd };
    const systems = [];
    for (const fleet of options.fleets) systems.push(...(await startSystems(fleet, run)));
    console.log(`\n${title}: warming up`);
    const startedAt = performance.now();
    await pause(options.warmUpMs);
    while (options.waitFor !== undefined && !existsSync(options.waitFor)) await pause(200);
    console.log(`measuring after ${round((performance.now() - startedAt) / 60_000, 1)} minutes`);
    const costs = await Promise.all(systems.map((one) => measureWindow(one, run.windowMs)));
    const restarted = costs.find(({ restarts }) => restarts > 0);
    if (restarted)
      throw new Error(`${restarted.label}: a process was restarted, so its figures say nothing`);
    console.log('measured; reading the response times');
    const errors = await Promise.all(systems.map((one) => measureError(one, monitors)));
    const measured = costs.map((one, i) => ({ ...one, errors: errors[i] }));
    printSystems(measured, options.windowMs);
    const stacks = systems.filter(({ data }) => data !== undefined);
    for (const one of systems) console.log(`${one.label}: ${await describeStates(one)}`);
    if (options.statements) {
      const counts = stacks.map(async ({ label, data }) => [label, await countMinute(data)]);
      console.table(Object.fromEntries(await Promise.all(counts)));
    }
    if (options.starveMs) await measureStarved(costs, run);
    return summarise(measured, title, options.windowMs);
  });
}

/** The references stop, and each stack gets half the CPU time that it used in its calm window. */
async function measureStarved(systems, { starveMs, atEnd }) {
  await Promise.all(systems.map((one) => one.stop?.()));
  console.log('starving');
  const calm = systems.filter(({ data }) => data !== undefined);
  const starve = (one) => () => confine(listProcesses(one.pids), halfOfItsCpu(one), atEnd);
  const starved = await Promise.all(calm.map((one) => measureWindow(one, starveMs, starve(one))));
  console.table(tabulateStarved(calm, starved));
  for (const { label, notices } of starved)
    console.log(`${label}, starved: notices: ${notices.join(', ') || 'none'}`);
}

/** A first start may download a server, which the fleet's name server would prevent. */
const startOnce = (program) =>
  inScratch(async (folder, atEnd) => {
    const { port, urls } = await startTarget(atEnd);
    const flags = STACKS['one-agent'];
    await startUp({ program, folder, flags, urls: urls(OURS, 1), canaryPort: port }, atEnd);
  });

/** The reference and Uptime Kuma check only the first fleet. */
async function startSystems(fleet, run) {
  const { program, beside, kuma, monitors, flags, wrapper, atEnd } = run;
  const target = await startTarget(atEnd, fleet, monitors, run.nameServer, run.names);
  // A backup is written once a day, so a window must not multiply it.
  const env = { NODE_EXTRA_CA_CERTS: join(run.folder, `${fleet}.pem`), TM_BACKUP_TO: 'off' };
  await writeFile(env.NODE_EXTRA_CA_CERTS, target.ca);
  const up = { flags, env, wrapper, settings: FLEETS[fleet].settings, canaryPort: target.port };
  const starts = { [OURS]: (where) => startUp({ ...up, ...where, program }, atEnd) };
  if (beside) starts[BESIDE] = (where) => startUp({ ...up, ...where, program: beside }, atEnd);
  const isFirst = fleet === run.fleets[0];
  if (isFirst && run.hasReference && monitors > 0) {
    starts[REFERENCE] = async ({ folder, urls }) => {
      const isCompressed = (site) => pageOf(FLEETS[fleet], site).isLarge;
      const sites = { ca: target.ca, wrapper, isCompressed };
      const reference = await startReference(folder, urls, INTERVAL_MS, sites);
      if (reference === null) console.error(NO_REFERENCE);
      else atEnd(reference.stop);
      return reference;
    };
  }
  if (isFirst && kuma && monitors > 0) {
    const theirs = { installation: kuma, intervalMs: INTERVAL_MS, env, wrapper };
    starts[KUMA] = (where) => startKuma({ ...theirs, ...where }, atEnd);
  }
  const systems = [];
  for (const [name, start] of Object.entries(starts)) {
    const folder = join(run.folder, `${fleet}-${name}`);
    const readWritten = mountDisk(folder, atEnd);
    const started = await start({ folder, urls: target.urls(name, monitors) });
    const label = `${name}, ${fleet} fleet`;
    if (started !== null) systems.push({ ...started, name, fleet, label, target, readWritten });
  }
  return systems;
}

/** `limit` may confine the system, and returns how to lift that. Nothing is asked of a system while it is confined. */
async function measureWindow(system, windowMs, limit) {
  const { name, target, readWritten, data, pids } = system;
  const countProbes = async () => (await target.counts())[name] ?? 0;
  if (data) await endCycle(data, windowMs);
  const before = data && (await countWork(system));
  const [writtenBefore, probesBefore, sinceMs] = [readWritten(), await countProbes(), Date.now()];
  const lift = limit?.();
  const processes = await measureUsage(pids, windowMs);
  const probes = (await countProbes()) - probesBefore;
  lift?.();
  if (data) await endCycle(data, windowMs);
  const written = readWritten() - writtenBefore;
  const added = data && addedBetween(before, await countWork(system));
  const running = Object.values(data === undefined ? pids : await readPids(data));
  const total = (field) => sum(Object.values(processes).map((one) => one[field]));
  return {
    ...system,
    ...added,
    windowMs,
    processes,
    probes,
    cpuMs: total('cpuMs'),
    pssMb: total('pssMb'),
    // A young database fills each new segment with zeros. An older one reuses its segments.
    written: written - (added?.newSegments ?? 0) * WAL_SEGMENT_BYTES,
    restarts: running.filter((pid) => !Object.values(pids).includes(pid)).length,
    notices: data && (await listNotices(data, sinceMs)),
  };
}

async function countWork(stack) {
  const [metrics, stored] = await Promise.all([readMetrics(stack), countStored(stack.data)]);
  const lines = metrics.split('\n');
  const count = (series) =>
    sum(lines.filter((line) => line.startsWith(series)).map((line) => Number(line.split(' ')[1])));
  return {
    ...stored,
    rounds: count('trustmonitor_rounds_total'),
    undecided: count('trustmonitor_rounds_total{verdict="unknown"}'),
    results: count('trustmonitor_results_total'),
  };
}

const addedBetween = ({ segments, ...counts }, after) => ({
  ...Object.fromEntries(Object.entries(counts).map(([name, n]) => [name, after[name] - n])),
  newSegments: after.segments.filter((inode) => !segments.includes(inode)).length,
});

/** Shows that a system has judged the fleet as it is. */
async function describeStates(system) {
  if (system.countUp) return `${await system.countUp()} up`;
  const states = (await readMetrics(system)).matchAll(
    /^trustmonitor_monitors\{\w+="(\w+)"\} ([1-9]\d*)/gm,
  );
  return Array.from(states, ([, state, count]) => `${count} ${state}`).join(', ');
}
