/** A site takes 13 ms, and 800 ms one time in five. For two hours, its agent adds 300 ms to every check. */
import { bucketOf } from '@trustmonitor/alerting';
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  formatTimestamp,
  type MonitorPeriod,
} from '@trustmonitor/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addRegions, countBusy } from '../../../src/history/rollups/sums.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { countFailures } from '../../../src/platform/store/latency.ts';
import {
  longestOf,
  readRows,
  replaceDue,
  sumLatencies,
} from '../../../src/platform/store/rollups/index.ts';
import { testNetwork } from '../../support/network.ts';
import { writePast } from '../look-back/past.ts';

const network = await testNetwork();
await network.start();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

const DAY_START_MS = (Math.floor(Date.now() / DAY_MS) - 2) * DAY_MS;
const BUSY = { fromMs: DAY_START_MS + 2 * HOUR_MS, toMs: DAY_START_MS + 4 * HOUR_MS };
const INTERVAL_MS = 6 * MINUTE_MS;
const findings = [{ code: 'mistimed', detail: '', values: { us: ['300000 0 0 0 300000 0'] } }];

beforeAll(async () => {
  await network.api.create('shop', { enabled: false });
  await writePast(database, 'shop', {
    fromMs: DAY_START_MS,
    toMs: BUSY.toMs,
    intervalMs: INTERVAL_MS,
    change(atMs) {
      const totalUs = (atMs / INTERVAL_MS) % 5 === 0 ? 800_000 : 13_000;
      const before = { resolveUs: 0, connectUs: 0, tlsUs: 0, transferUs: 0 };
      const phases = { ...before, processingUs: totalUs, totalUs };
      return { phases, ...(atMs >= BUSY.fromMs && { findings }) };
    },
  });
});

test.each(['minute', 'hour', 'day'] as const)('rollups of a %s have both times', async (level) => {
  const day = { monitor: 'shop', level, fromMs: DAY_START_MS, toMs: DAY_START_MS + DAY_MS };
  const { regions } = await readRows(database, day);
  const sums = addRegions(regions);
  const leastUs = 8 * 800_000 + 32 * 13_000;
  const longestUs = leastUs + 20 * 300_000;
  expect(sums).toMatchObject({ up: 40, totalUs: leastUs, counts: [32, 8], failures: null });
  expect(longestOf(sums)).toMatchObject({ totalUs: longestUs, counts: [16, 16, 4, 4] });
  expect(countBusy(regions)).toBe(20);
  // What an objective of 100 ms counts.
  const stretches = await replaceDue(database, [{ ...day, bucket: bucketOf(100_000) }]);
  const totals = (await sumLatencies(database, stretches)).map(([, one]) => one);
  const add = (name: 'answers' | 'slow' | 'totalUs') =>
    totals.reduce((all, one) => all + one[name], 0);
  expect([add('answers'), add('slow'), add('totalUs')]).toEqual([40, 8, longestUs]);
});

test('the chart has no holes, says that the agent was busy, and does not blame the site', async () => {
  const span = `from=${formatTimestamp(BUSY.fromMs)}&to=${formatTimestamp(BUSY.toMs)}`;
  const shown = await network.api.get<MonitorPeriod>(`/v1/monitors/shop/period?${span}`);
  expect(shown).toMatchObject({
    latency: { count: 20, p50Us: 313_000, p95Us: 1_100_000 },
    busyChecks: 20,
    explanation: { standsOut: false },
  });
  const delays = shown.buckets.flatMap(({ meanUs, leastMeanUs }) =>
    meanUs === null ? [] : meanUs - leastMeanUs!,
  );
  expect(delays).toEqual(Array(20).fill(300_000));
});

test.each([
  [{ down: 0, abstain: 0, failures: { agent_overloaded: 3 } }, {}],
  [{ down: 2, abstain: 0, failures: { agent_overloaded: 3, http_500: 2 } }, { http_500: 2 }],
  [
    { down: 0, abstain: 2, failures: { agent_overloaded: 3, job_late: 1 } },
    { agent_overloaded: 1, job_late: 1 },
  ],
])('a time that 0.11.0 left out is no failure to users: %j', (counts, shown) => {
  expect(countFailures(counts)).toEqual(shown);
});
