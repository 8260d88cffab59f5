/** Coordinators roll up and pack their own shards. */
import { randomUUID } from 'node:crypto';
import { DAY_MS, HOUR_MS, SHARD_COUNT, shardOf } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { Roller } from '../../../src/history/rollups/roller.ts';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { Sql, testStore } from '../../support/database.ts';
import { named, recordWrites, ROUNDS_OF_HOUR, writePastHour } from '../../support/past-hour.ts';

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
async function coordinator(name: string, shards: number[], isOnTrial = () => false) {
  const id = randomUUID();
  await renew(database, { id, name }, 'there', 3_600);
  await sql.rows('update shard set owner = $1 where id = any ($2)', [id, shards]);
  const roller = new Roller({
    database: await store.open({ url: named(url, name) }),
    clock: () => NOW,
    settled: () => NOW,
    log: pino({}, { write: (line: string) => void warnings.push(line) }),
    retention,
    lagMs: () => 0,
    heldShards: () => shards,
    isOnTrial,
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
  expect([await writes('rollup_minute'), await sql.count('minute_sheet')]).toEqual([[], 0]);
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

test('on trial, history stays as the release before can read it, and is rewritten afterwards', async () => {
  let isOnTrial = true;
  const work = await coordinator('new', ALL, () => isOnTrial);
  await work();
  expect(await sql.count('written')).toBe(0);
  isOnTrial = false;
  await work();
  expect((await writes('round_block')).map(({ monitor }) => monitor)).toEqual(monitors);
});
