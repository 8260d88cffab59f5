/** With 14 days of 1,000 monitors, any period of one opens in half a second, and holds up no page. */
// @module-tag long
// @module-tag alone
// @module-tag soak
import { loadavg } from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { DAY_MS, HOUR_MS, formatTimestamp } from '@trustmonitor/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { appendToJournal, phaseMs } from '../../../src/platform/store/rounds/index.ts';
import { testNetwork } from '../../support/network.ts';
import { inventRound, takes, writePast } from './past.ts';

const MONITORS = 1_000;
const INTERVAL_MS = 30_000;
/** The rounds of three seconds. */
const PER_COMMIT = 100;
const NOW_MS = Date.now();

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

/** The other monitors get copies of the first one's packed hours and rollups. */
async function copyRows(table: string, others: readonly string[]): Promise<void> {
  const columns = await sql.rows<{ name: string }>(
    'select column_name as name from information_schema.columns where table_name = $1 order by ordinal_position',
    [table],
  );
  const values = columns.map(({ name }) => (name === 'monitor' ? 'other' : `t."${name}"`));
  for (let at = 0; at < others.length; at += 50) {
    await sql.rows(
      `insert into ${table} select ${values.join()} from ${table} t, unnest($1::text[]) as other where t.monitor = 'shop'`,
      [others.slice(at, at + 50)],
    );
  }
}

beforeAll(async () => {
  await api.create('shop', { enabled: false, interval: '30s' });
  await writePast(database, 'shop', {
    fromMs: NOW_MS - 14 * DAY_MS,
    toMs: NOW_MS,
    intervalMs: INTERVAL_MS,
    change: (atMs) => (atMs % DAY_MS < 4 * 60_000 ? takes(3_000_000) : {}),
  });
  const others = Array.from({ length: MONITORS - 1 }, (_, i) => `other-${i}`).toSorted(
    (a, b) => phaseMs(a) - phaseMs(b),
  );
  for (const table of ['round_block', 'rollup_block', 'rollup_hour', 'verdict_hour'])
    await copyRows(table, others);
  for (let atMs = NOW_MS - 2 * HOUR_MS; atMs < NOW_MS; atMs += INTERVAL_MS) {
    const rounds = others.map((id, i) => inventRound(id, atMs + phaseMs(id), i, {}));
    await database.transaction(async (tx) => {
      while (rounds.length > 0) await appendToJournal(tx, rounds.splice(0, PER_COMMIT));
      await tx.query("delete from rollup_dirty where monitors[1] like 'other-%'");
    });
  }
  await sql.rows('analyze');
}, 3_600_000);

test.each([
  ['the last hour', HOUR_MS, 0],
  ['the last day', DAY_MS, 0],
  ['32 hours, all read', 32 * HOUR_MS, 3 * DAY_MS],
  ['the last week', 7 * DAY_MS, 0],
  ['14 days', 14 * DAY_MS, 0],
  ['90 days', 90 * DAY_MS, 0],
  ['an hour 12 days ago', HOUR_MS, 12 * DAY_MS],
])('%s', async (name, lengthMs, agoMs) => {
  const [from, to] = [NOW_MS - agoMs - lengthMs, NOW_MS - agoMs].map(formatTimestamp);
  const open = async (): Promise<number> => {
    const startMs = performance.now();
    await api.get(`/v1/monitors/shop/period?from=${from}&to=${to}`);
    await api.get(`/v1/monitors/shop/results?from=${from}&to=${to}&result=slow&limit=5`);
    return performance.now() - startMs;
  };
  await open();
  // Pages are decided on this thread.
  const delay = monitorEventLoopDelay({ resolution: 1 });
  delay.enable();
  const [times, cpuBefore] = [[] as number[], process.cpuUsage()];
  for (let i = 0; i < 5; i += 1) times.push(await open());
  delay.disable();
  const [medianMs, stallMs] = [times.toSorted((a, b) => a - b)[2]!, delay.max / 1e6];
  const { user, system } = process.cpuUsage(cpuBefore);
  const cpuMs = (user + system) / 1_000 / times.length;
  process.stderr.write(
    `${name}: ${medianMs.toFixed(0)} ms, ${cpuMs.toFixed(0)} ms of CPU without PostgreSQL, ` +
      `longest stall ${stallMs.toFixed(0)} ms, load ${loadavg()[0]?.toFixed(1)}\n`,
  );
  expect(medianMs).toBeLessThan(500);
  expect(stallMs).toBeLessThan(100);
});
