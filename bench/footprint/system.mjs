// Everything that `up` starts, beside other systems that check the same sites in the same window.
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { FLEETS, healthOf } from '../fleets.mjs';
import { startKuma } from '../reference/kuma.mjs';
import { NO_REFERENCE, startReference } from '../reference/prometheus.mjs';
import { countMinute } from './database.mjs';
import { mountDisk } from './disk.mjs';
import { inScratch, readPids, startTarget, startUp } from './stack.mjs';
import { measureUsage, sum } from './usage.mjs';

const INTERVAL_MS = 30_000;
const DAY_MS = 86_400_000;
const [OURS, REFERENCE] = ['TrustMonitor', 'reference'];

export const STACKS = { 'one-agent': ['--no-demo'], demo: [] };

export const round = (value, digits) => Number(value.toFixed(digits));

/** Prints each system with its processes, and returns the rows of the summary. */
export function measureSystem(stack, monitors, options) {
  return inScratch(async (folder, atEnd) => {
    const title = `${monitors} monitors, ${['up', ...STACKS[stack]].join(' ')}`;
    const run = { ...options, folder, monitors, flags: STACKS[stack], atEnd };
    const systems = [];
    for (const fleet of options.fleets) systems.push(...(await startSystems(fleet, run)));
    console.log(`\n${title}: warming up`);
    const startedAt = performance.now();
    await pause(options.warmUpMs);
    while (options.waitFor !== undefined && !existsSync(options.waitFor)) await pause(200);
    console.log(`measuring after ${round((performance.now() - startedAt) / 60_000, 1)} minutes`);
    const measured = await Promise.all(systems.map((one) => measure(one, run)));
    print(measured, options.windowMs);
    const stacks = systems.filter(({ data }) => data !== undefined);
    for (const one of stacks) console.log(`${one.label}: ${await describeStates(one)}`);
    if (options.statements) {
      const counts = stacks.map(async ({ label, data }) => [label, await countMinute(data)]);
      console.table(Object.fromEntries(await Promise.all(counts)));
    }
    return summarise(measured, title);
  });
}

/** The other systems check only the first fleet. */
async function startSystems(fleet, run) {
  const { program, beside, kuma, monitors, flags, atEnd } = run;
  const target = await startTarget(atEnd, fleet, monitors);
  const env = { NODE_EXTRA_CA_CERTS: join(run.folder, `${fleet}.pem`) };
  await writeFile(env.NODE_EXTRA_CA_CERTS, target.ca);
  const up = { flags, env, settings: FLEETS[fleet].settings, canaryPort: target.port };
  const starts = { [OURS]: (where) => startUp({ ...up, ...where, program }, atEnd) };
  if (fleet === run.fleets[0]) {
    starts[REFERENCE] = async ({ folder, urls }) => {
      const reference = await startReference(folder, urls, INTERVAL_MS, target.ca);
      if (reference === null) console.error(NO_REFERENCE);
      else atEnd(reference.stop);
      return reference;
    };
    if (beside) starts.beside = (where) => startUp({ ...up, ...where, program: beside }, atEnd);
    const theirs = { checkout: kuma, intervalMs: INTERVAL_MS, env };
    if (kuma) starts.Kuma = (where) => startKuma({ ...theirs, ...where }, atEnd);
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

async function measure(system, { monitors, windowMs }) {
  const { name, fleet, label, target, readWritten, data, pids } = system;
  const countProbes = async () => (await target.counts())[name] ?? 0;
  const [writtenBefore, probesBefore] = [readWritten(), await countProbes()];
  const processes = await measureUsage(pids, windowMs);
  const probes = (await countProbes()) - probesBefore;
  const running = Object.values(data === undefined ? pids : await readPids(data));
  if (running.some((pid) => !Object.values(pids).includes(pid))) {
    throw new Error(`${label}: a process was restarted, so its figures say nothing`);
  }
  const total = (field) => sum(Object.values(processes).map((one) => one[field]));
  const sites = Array.from({ length: monitors }, (_, site) => healthOf(FLEETS[fleet], site));
  return {
    ...system,
    processes,
    probes,
    cpuMs: total('cpuMs'),
    pssMb: total('pssMb'),
    written: readWritten() - writtenBefore,
    healthyRounds: (sites.filter((one) => one === 'healthy').length * windowMs) / INTERVAL_MS,
  };
}

/** Shows that a stack has judged the fleet as it is. */
async function describeStates({ data, address }) {
  const token = (await readFile(join(data, 'admin.token'), 'utf8')).trim();
  const headers = { authorization: `Bearer ${token}` };
  const metrics = await (await fetch(`http://${address}/metrics`, { headers })).text();
  const states = metrics.matchAll(/^trustmonitor_monitors\{\w+="(\w+)"\} ([1-9]\d*)/gm);
  return Array.from(states, ([, state, count]) => `${count} ${state}`).join(', ');
}

function print(measured, windowMs) {
  const reference = measured.find(({ name }) => name === REFERENCE);
  const cells = ({ cpuMs, pssMb }) => ({
    'CPU, s': round(cpuMs / 1_000, 2),
    ...(reference && { 'to the reference': round(cpuMs / reference.cpuMs, 2) }),
    'memory, MB': round(pssMb, 0),
  });
  const table = {};
  for (const one of measured) {
    const gbPerDay = round((one.written * DAY_MS) / windowMs / 1e9, 2);
    table[one.label] = { ...cells(one), 'GB written a day': gbPerDay, probes: one.probes };
    for (const [part, usage] of Object.entries(one.processes)) {
      table[`${one.label}: ${part}`] = cells(usage);
    }
  }
  console.table(table);
}

function summarise(measured, title) {
  const [ours, reference] = [measured[0], measured.find(({ name }) => name === REFERENCE)];
  const row = (what, read, one, other) => ({
    what: `${what}, ${title}`,
    ours: round(read(one), 2),
    reference: other && round(read(other), 2),
  });
  // The healthy rounds are charged with the work for all others, too.
  const perRound = ({ processes: { coordinator, postgres }, healthyRounds }) =>
    (coordinator.cpuMs + postgres.cpuMs) / healthyRounds;
  const further = measured.filter(({ fleet }) => fleet !== ours.fleet);
  return [
    row('CPU in s', ({ cpuMs }) => cpuMs / 1_000, ours, reference),
    row('memory in MB', ({ pssMb }) => Math.round(pssMb), ours, reference),
    ...further.map((one) => {
      const what = `coordinator and PostgreSQL, ms a healthy round, ${ours.fleet} to ${one.fleet}`;
      return row(what, perRound, ours, one);
    }),
  ];
}
