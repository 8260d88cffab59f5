// Every target fails, and later seven in ten recover, while the coordinator is short of CPU.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { query } from '../footprint/database.mjs';
import { readPids } from '../footprint/stack.mjs';
import { readTreeCpuMs } from '../footprint/usage.mjs';
import { confine } from './confine.ts';
import { waitFor } from './stack.mjs';

/** Subscribers are notified two minutes after an incident, and so during the recovery. */
const OUTAGE_MS = 80_000;
const RECOVERY_MS = 70_000;

const countAlerts = ({ count }) =>
  count(
    `alert where ended_at is null and state #>> '{facts,kind}' = 'incident' and state -> 'over' = 'null'`,
  );

export function failAll(stack) {
  const { world } = stack;
  world.failing = new Set(['lasting', 'passing']);
  const isRouted = async () => (await countAlerts(stack)) === world.fleet.monitors.length;
  return waitFor('an alert for each monitor', isRouted, 2_000);
}

export async function runOutage(stack, limits, atEnd) {
  const { world, data, folder, pids } = stack;
  const size = world.fleet.monitors.length;
  const lift = confine([pids.coordinator], limits, atEnd);
  const [beganMs, cpuBeforeMs] = [Date.now(), readTreeCpuMs(pids.coordinator)];
  await failAll(stack);
  const allRoutedMs = Date.now() - beganMs;
  await pause(OUTAGE_MS - allRoutedMs);
  const recoveredMs = Date.now();
  world.failing.delete('passing');
  await waitFor('the recoveries', async () => (await countAlerts(stack)) === 0.3 * size, 2_000);
  await pause(recoveredMs + RECOVERY_MS - Date.now());
  const cpuMs = readTreeCpuMs(pids.coordinator) - cpuBeforeMs;
  lift();
  // A gap is notified only once it has ended.
  await waitFor('the self-check', async () => (await fetch(`http://${stack.address}/readyz`)).ok);

  const log = await readLog(data, beganMs);
  const stalls = await readFile(join(folder, `${pids.coordinator}.stalls`), 'utf8');
  const status = await readFile(`/proc/${pids.coordinator}/status`, 'utf8').catch(() => '');
  const notices = await query(data, 'select topic, detail from notice order by began_at');
  const countLines = (pattern) => log.filter((line) => pattern.test(line)).length;
  return {
    notices,
    wasRestarted: (await readPids(data)).coordinator !== pids.coordinator,
    awayNotices: notices.filter(({ topic }) => topic === 'database.away').length,
    awayLines: countLines(/postgres\.unavailable|database does not answer|cannot be written/),
    busyLines: countLines(/no connection came free/),
    inMemory: countLines(/go on in memory/),
    gaps: notices.filter(({ topic }) => topic === 'monitoring.gap').length,
    firstPageMs: (world.pages.find(isOfOutage)?.atMs ?? Infinity) - beganMs,
    allRoutedMs,
    messages: world.pages.length,
    subscribersNotified: new Set(world.subscribers.map(({ path }) => path)).size,
    longestStallMs: Math.max(
      0,
      ...Array.from(stalls.matchAll(/^(\d+) (\d+)$/gm), ([, atMs, ms]) =>
        atMs > beganMs ? +ms : 0,
      ),
    ),
    cpuMs,
    peakMb: (Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) * 1_024) / 1e6,
  };
}

/** Only PagerDuty's messages page, and a notice about many failures names no single monitor. */
const isOfOutage = ({ body }) =>
  /"event_action":"trigger"/.test(body) && /Service \d+ part \d/.test(body);

async function readLog(data, sinceMs) {
  const lines = (await readFile(join(data, 'logs/coordinator.log'), 'utf8')).split('\n');
  return lines.filter((line) => line.startsWith('{') && new Date(JSON.parse(line).time) >= sinceMs);
}
