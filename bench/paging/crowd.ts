/**
 * `npm run bench -- crowd`: the time to page and the longest stall of the coordinator's thread, when it is left alone,
 * beside a crowd that calls every route, and beside a storm of inbound alerts.
 */
import { loadavg } from 'node:os';
import { expect, test } from 'vitest';
import {
  listMissed,
  pageDuring,
  startBusyNetwork,
} from '../../test/api-load/support/busy-network.ts';
import { gatherCrowd, sendStorm } from '../../test/api-load/support/crowd.ts';

const QUIET_OUTAGES = 5;
const MOST_ADDED_MS = 1_000;
const LONGEST_STALL_MS = 250;

const busy = await startBusyNetwork();
const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function measure(name: string, stage: () => Promise<number[]>) {
  const seen = busy.stalls.length;
  const delaysMs = (await stage()).toSorted((a, b) => a - b);
  const stallMs = Math.max(0, ...busy.stalls.slice(seen).map(({ ms }) => ms));
  const [median = NaN, slowestMs = NaN] = [delaysMs[delaysMs.length >> 1], delaysMs.at(-1)];
  print(
    `${name}: ${delaysMs.length} pages, median ${median.toFixed(0)} ms, ` +
      `slowest ${slowestMs.toFixed(0)} ms; longest stall ${stallMs} ms`,
  );
  return { slowestMs, stallMs };
}

test('neither a crowd nor a storm delays a page', { timeout: 1_800_000 }, async () => {
  const visitAll = await gatherCrowd(busy);
  const startMs = performance.now();
  const alone = await measure('alone', async () => {
    const delaysMs: number[] = [];
    while (delaysMs.length < QUIET_OUTAGES) delaysMs.push(await busy.stageOutage());
    return delaysMs;
  });
  const visiting = visitAll();
  const crowded = await measure('beside the crowd', () => pageDuring(busy, visiting));
  const stormy = await measure('beside the storm', () => pageDuring(busy, sendStorm(busy)));

  const visits = await visiting;
  const succeeded = visits.filter((one) => one.succeeded > 0).length;
  print(`${visits.length} routes, of which ${succeeded} accepted the call. The longest stalls:`);
  for (const { route, stall, ms } of visits
    .toSorted((a, b) => b.stall.ms - a.stall.ms)
    .slice(0, 10)) {
    print(
      `  ${route}: ${stall.ms} ms (${stall.cpuMs} ms of CPU); all answered in ${ms.toFixed(0)} ms`,
    );
  }
  print(`load average: ${loadavg()[0]?.toFixed(1)}`);
  expect.soft(visits.filter(({ failures }) => failures.length > 0)).toEqual([]);
  expect.soft(listMissed(busy, startMs)).toEqual([]);
  expect.soft(busy.complaints).toEqual([]);
  for (const { slowestMs, stallMs } of [crowded, stormy]) {
    expect.soft(slowestMs - alone.slowestMs).toBeLessThanOrEqual(MOST_ADDED_MS);
    expect.soft(stallMs).toBeLessThanOrEqual(LONGEST_STALL_MS);
  }
});
