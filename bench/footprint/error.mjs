// How far a system's response times are from the known ones of a fleet's healthy sites, and how many it leaves out.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { FLEETS, healthOf, INTERVAL_MS, knownMsOf, typeOf } from '../fleets.mjs';
import { round, SHARES } from './figures.mjs';

/** A small fleet is read in several intervals, to have about this many times. */
const WANTED_TIMES = 300;
/** A site's timer may fire this early. */
const EARLY_MS = 1;

export async function readMetrics({ data, address }) {
  const token = (await readFile(join(data, 'admin.token'), 'utf8')).trim();
  const headers = { authorization: `Bearer ${token}` };
  return (await fetch(`http://${address}/metrics`, { headers })).text();
}

/** The newest time of each site and region, as `{ site, ms }`. `ms` is null if the time was left out. */
async function readTimes(system) {
  if (system.readTimes) return system.readTimes();
  if (system.data === undefined) return [];
  const metrics = await readMetrics(system);
  const read = (name) =>
    metrics.matchAll(new RegExp(`^${name}(\\{.*monitor="site-(\\d+)".*\\}) (\\S+)`, 'gm'));
  const times = new Map(
    Array.from(read('probe_duration_seconds'), ([, labels, , seconds]) => [
      labels,
      seconds * 1_000,
    ]),
  );
  return Array.from(read('probe_success'), ([, labels, site]) => ({
    site: Number(site),
    ms: times.get(labels) ?? null,
  }));
}

/** By type of check, and for HTTP also by the site's delay: the error in both directions. */
export async function measureError(system, monitors) {
  const fleet = FLEETS[system.fleet];
  const times = await readTimes(system);
  for (let read = monitors; read > 0 && read < WANTED_TIMES; read += monitors) {
    await pause(INTERVAL_MS);
    times.push(...(await readTimes(system)));
  }
  const groups = new Map();
  for (const { site, ms } of times.filter(({ site }) => healthOf(fleet, site) === 'healthy')) {
    const [type, { delayMs, totalMs }] = [typeOf(fleet, site), knownMsOf(fleet, site)];
    for (const name of type === 'http' ? [type, `${type}, ${delayMs} ms`] : [type]) {
      groups.set(name, [...(groups.get(name) ?? []), { ms, knownMs: totalMs }]);
    }
  }
  return Object.fromEntries(Array.from(groups, ([name, own]) => [name, summarise(own)]));
}

function summarise(times) {
  const kept = times.filter(({ ms }) => ms !== null);
  const sorted = kept.map(({ ms, knownMs }) => ms - knownMs).toSorted((a, b) => a - b);
  const at = (share) => round(sorted[Math.floor(share * (sorted.length - 1))] ?? NaN, 1);
  const percent = (count, all) => round((100 * count) / Math.max(1, all.length), 1);
  const shareOf = (isOff) => percent(kept.filter(isOff).length, kept);
  return {
    times: kept.length,
    least: at(0),
    median: at(0.5),
    p95: at(0.95),
    most: at(1),
    [SHARES.short]: shareOf(({ ms, knownMs }) => ms < knownMs - EARLY_MS),
    [SHARES.long]: shareOf(({ ms, knownMs }) => ms - knownMs > Math.max(2, knownMs / 10)),
    [SHARES.leftOut]: percent(times.length - kept.length, times),
  };
}
