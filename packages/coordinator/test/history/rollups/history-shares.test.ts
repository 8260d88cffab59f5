/** Coordinators roll up and pack their own shards. */
import { randomUUID } from 'node:crypto';
import { DAY_MS, HOUR_MS, SHARD_COUNT, shardOf } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { ROLL_PASS } from '../../../src/history/rollups/pass.ts';
import { Roller } from '../../../src/history/rollups/roller.ts';
import { HistoryThread } from '../../../src/platform/offload/history-thread.ts';
import { FULL_SPEED } from '../../../src/platform/offload/task.ts';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { Sql, testStore } from '../../support/database.ts';
import { named, recordWrites, ROUNDS_OF_HOUR, writePastHour } from '../../support/past-hour.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const T0 = Date.UTC(2026, 2, 10);
const NOW = T0 + 12 * HOUR_MS;
const retention = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
const ALL = Array.from({ length: SHARD_COUNT }, (_, shard) => shard);
const [EVEN = [], ODD = []] = [0, 1].map((rest) => ALL.filter((shard) => shard % 2 === rest));

const store = await testStore();
const { database, url } = store;
const sql = new Sql(url);
afterAll(() => sql.close());
beforeAll(async () => {
  await ensurePartitionsBetween(database, T0 / DAY_MS - 1, T0 / DAY_MS);
  await recordWrites(sql);
});

let tests = 0;
let monitors: string[] = [];
const warnings: string[] = [];
beforeEach(async () => {
  tests += 1;
  monitors = Array.from({ length: 8 }, (_, i) => `m${tests}-${i}`);
  await sql.rows(`update shard set owner = null; delete from coordinator; delete from written`);
  await writePastHour(database, monitors, T0);
});

/** A coordinator that holds these shards. Returns a function that works until nothing is left. */
async function coordinator(name: string, shards: number[], thread?: HistoryThread) {
  const id = randomUUID();
  await renew(database, { id, name }, 'there', 3_600);
  await sql.rows('update shard set owner = $1 where id = any ($2)', [id, shards]);
  const roller = new Roller({
    calm: new Calm(),
    database: await store.open({ url: named(url, name) }),
    clock: () => NOW,
    settled: () => NOW,
    log: pino({}, { write: (line: string) => void warnings.push(line) }),
    retention,
    lagMs: () => 0,
    ownedShards: () => shards,
    ...(thread && { thread }),
  });
  return async (): Promise<void> => {
    while (await roller.roll());
    expect(warnings).toEqual([]);
  };
}

const writes = (what: string) =>
  sql.rows<{ monitor: string; writer: string }>(
    'select monitor, writer from written where what = $1 order by 1',
    [what],
  );
const ownerOf = (monitor: string): string => (shardOf(monitor) % 2 === 0 ? 'even' : 'odd');
const byOwners = (times: number) =>
  monitors.flatMap((monitor) =>
    Array.from({ length: times }, () => ({ monitor, writer: ownerOf(monitor) })),
  );

test('each part is written once, by the holder of its shard', async () => {
  expect(new Set(monitors.map(ownerOf)).size).toBe(2);
  const both = [await coordinator('even', EVEN), await coordinator('odd', ODD)];
  await Promise.all(both.map((work) => work()));
  expect(await writes('minute_sheet')).toEqual(byOwners(ROUNDS_OF_HOUR));
  expect(await sql.count('minute_sheet')).toBe(0);
  expect(await writes('rollup_hour')).toEqual(byOwners(1));
  expect(await writes('round_block')).toEqual(byOwners(1));
  expect(await writes('rollup_block')).toEqual(byOwners(1));
});

test('two that take the same shards for theirs lose and repeat nothing', async () => {
  const both = [await coordinator('one', ALL), await coordinator('other', ALL)];
  await Promise.all(both.map((work) => work()));
  for (const work of both) await work();
  expect((await writes('round_block')).map(({ monitor }) => monitor)).toEqual(monitors);
  const hours = await sql.rows('select up from rollup_hour where monitor = any ($1)', [monitors]);
  expect(hours).toEqual(monitors.map(() => ({ up: ROUNDS_OF_HOUR })));
});

test('the holder of the duties also does the part of shards that nobody holds', async () => {
  const work = await coordinator('even', EVEN);
  await work();
  expect(await writes('rollup_hour')).toEqual(
    monitors.map((monitor) => ({ monitor, writer: 'even' })),
  );
});

function threadOf(countMonitors: () => number, databaseUrl = named(url, 'thread')): HistoryThread {
  const time = { clock: () => NOW, settled: () => NOW, isDatabaseOff: true };
  const thread = new HistoryThread({
    settings: { url: databaseUrl },
    time,
    countMonitors,
    cores: 2,
  });
  onTestFinished(() => thread.stop());
  return thread;
}

const listWriters = async () => (await writes('round_block')).map(({ writer }) => writer);
const PASS = {
  owned: ALL,
  retention,
  nowMs: NOW,
  settledMs: NOW,
  sweep: { hour: 0, after: null },
  isLarge: true,
};

test('a small network starts no second thread', async () => {
  const thread = threadOf(() => 4_999);
  const work = await coordinator('main', ALL, thread);
  await work();
  expect(await listWriters()).toEqual(monitors.map(() => 'main'));
  expect(thread.isRunning).toBe(false);
});

test('a large network packs in a second thread, which ends when the network has shrunk', async () => {
  let count = 5_000;
  const thread = threadOf(() => count);
  const work = await coordinator('main', ALL, thread);
  await work();
  expect(await listWriters()).toEqual(monitors.map(() => 'thread'));
  expect(thread.isRunning).toBe(true);
  count = 100;
  await work();
  expect(thread.isRunning).toBe(false);
});

test('the thread stops a pass when told to, and a pass that dies with it is done by the next', async () => {
  const thread = threadOf(() => 5_000);
  await thread.run(ROLL_PASS, PASS, () => Promise.resolve(false));
  expect(await listWriters()).toEqual([]);
  const killed = thread.run(ROLL_PASS, PASS, () => thread.stop().then(() => true));
  await expect(killed).rejects.toThrow('the history thread was stopped');
  const work = await coordinator('main', ALL, thread);
  await work();
  expect(await listWriters()).toEqual(monitors.map(() => 'thread'));
});

test('an error in the thread reaches its job', async () => {
  const missing = Object.assign(new URL(url), { pathname: '/missing' }).href;
  const failed = threadOf(() => 5_000, missing).run(ROLL_PASS, PASS, FULL_SPEED);
  await expect(failed).rejects.toThrow('"missing" does not exist');
  // The other tests count what is packed.
  await (
    await coordinator('main', ALL)
  )();
});

test('a roller that is done rests until a minute is noted, or for a minute at most', async () => {
  let [nowMs, passes] = [NOW, 0];
  const roller = new Roller({
    calm: new Calm(),
    database,
    clock: () => nowMs,
    settled: () => nowMs,
    log: pino({ level: 'silent' }),
    retention,
    lagMs: () => 0,
    ownedShards: () => {
      passes += 1;
      return ALL;
    },
  });
  const passesAfter = async (ms: number) => {
    [nowMs, passes] = [nowMs + ms, 0];
    await roller.run();
    return passes;
  };
  while (await roller.roll());
  expect([await passesAfter(40_000), await passesAfter(20_000)]).toEqual([0, 1]);
  await writePastHour(database, ['noted-later'], T0);
  expect(await passesAfter(20_000)).toBe(1);
});
