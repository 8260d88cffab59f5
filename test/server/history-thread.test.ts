/** Only networks of thousands of monitors start this thread, so no other test runs its bundle. */
import { pathToFileURL } from 'node:url';
import { DAY_MS, HOUR_MS, SHARD_COUNT } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import {
  LOAD_HOURS,
  LOAD_LATENCIES,
} from '../../packages/coordinator/src/alerting/anomalies/load.ts';
import { ROLL_PASS } from '../../packages/coordinator/src/history/rollups/pass.ts';
import { HistoryThread } from '../../packages/coordinator/src/platform/offload/history-thread.ts';
import { FULL_SPEED } from '../../packages/coordinator/src/platform/offload/task.ts';
import { ensurePartitionsBetween } from '../../packages/coordinator/src/platform/store/partitions.ts';
import { testStore } from '../../packages/coordinator/test/support/database.ts';
import { writePastHour } from '../../packages/coordinator/test/support/past-hour.ts';
import { COORDINATOR } from '../support/program.ts';

const T0 = Date.UTC(2026, 2, 10);
const NOW = T0 + 12 * HOUR_MS;
const { database, url } = await testStore();

test('the bundled thread packs history, and loads the same baselines as the main thread', async () => {
  await ensurePartitionsBetween(database, T0 / DAY_MS - 1, T0 / DAY_MS);
  await writePastHour(database, ['shop'], T0);
  const thread = new HistoryThread({
    script: new URL('history-thread.js', pathToFileURL(COORDINATOR)),
    settings: { url },
    time: { clock: () => NOW, settled: () => NOW, isDatabaseOff: false },
    countMonitors: () => 5_000,
  });
  onTestFinished(() => thread.stop());
  const pass = {
    owned: Array.from({ length: SHARD_COUNT }, (_, shard) => shard),
    retention: { rawDays: 14, minuteDays: 7 },
    nowMs: NOW,
    settledMs: NOW,
    sweep: { hour: 0, after: null },
    isLarge: true,
  };
  while ((await thread.run(ROLL_PASS, pass, FULL_SPEED)).hasMore);
  const { rows } = await database.query('select monitor from round_block');
  expect(rows).toEqual([{ monitor: 'shop' }]);

  const definition = { id: 'shop', mode: 'rotate', intervalMs: 60_000 } as const;
  const recent = {
    learners: [{ definition, sinceMs: T0, open: null }],
    regions: 3,
    nowMs: T0 + HOUR_MS / 4,
  };
  const latencies = await thread.run(LOAD_LATENCIES, recent, FULL_SPEED);
  expect(latencies.get('shop')?.regions.has('eu')).toBe(true);
  expect(latencies).toEqual(await LOAD_LATENCIES.run(database, recent, FULL_SPEED));

  const hourly = { since: new Map([['shop', T0]]), hours: [(T0 + DAY_MS) / HOUR_MS] };
  const hours = await thread.run(LOAD_HOURS, hourly, FULL_SPEED);
  expect(hours).toEqual(new Map([['shop', new Map([['eu', []]])]]));
});
