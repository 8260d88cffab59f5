/** Coordinators roll up and pack their own shards, also beside one of an earlier release. */
import { randomUUID } from 'node:crypto';
import { DAY_MS, HOUR_MS, SHARD_COUNT, shardOf } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import {
  enableJournal,
  isJournalEnabled,
} from '../../../src/platform/store/journal/journal-table.ts';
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
  await sql.rows(`update shard set owner = null; delete from coordinator; delete from written;
                  delete from rollup_minute; delete from verdict_minute;
                  update journal_enabled set has_sheets = false`);
  await writePastHour(database, monitors, T0);
});

/** A coordinator that holds these shards. Returns a function that works until nothing is left. */
async function coordinator(name: string, shards: number[], startedMs = T0) {
  const id = randomUUID();
  await renew(database, { id, name }, 'there', 3_600);
  await sql.rows('update shard set owner = $1 where id = any ($2)', [id, shards]);
  let nowMs = startedMs;
  const roller = new Roller({
    database: await store.open({ url: named(url, name) }),
    clock: () => nowMs,
    settled: () => nowMs,
    log: pino({}, { write: (line: string) => void warnings.push(line) }),
    retention,
    lagMs: () => 0,
    heldShards: () => shards,
  });
  nowMs = NOW;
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

/** The first byte tells the formats apart. */
const legacyBlocks = () =>
  sql.count('round_block', 'monitor = any ($1) and get_byte(results, 0) <> 17', [monitors]);

test('each part is written once, by the holder of its shard', async () => {
  await enableJournal(database);
  expect(new Set(monitors.map(ownerOf)).size).toBe(2);
  const both = [await coordinator('even', EVEN), await coordinator('odd', ODD)];
  await Promise.all(both.map((work) => work()));
  expect(await writes('minute_sheet')).toEqual(byOwners(ROUNDS_OF_HOUR));
  expect([await writes('rollup_minute'), await sql.count('minute_sheet')]).toEqual([[], 0]);
  expect(await writes('rollup_hour')).toEqual(byOwners(1));
  expect(await writes('round_block')).toEqual(byOwners(1));
  expect(await writes('rollup_block')).toEqual(byOwners(1));
  expect(await legacyBlocks()).toBe(0);
});

test('two that take the same shards for theirs lose and repeat nothing', async () => {
  await enableJournal(database);
  const both = [await coordinator('one', ALL), await coordinator('other', ALL)];
  await Promise.all(both.map((work) => work()));
  for (const work of both) await work();
  expect((await writes('round_block')).map(({ monitor }) => monitor)).toEqual(monitors);
  const hours = await sql.rows('select up from rollup_hour where monitor = any ($1)', [monitors]);
  expect(hours).toEqual(monitors.map(() => ({ up: ROUNDS_OF_HOUR })));
});

test('beside an earlier release, the holder of the duties does its part, in forms that it reads', async () => {
  await coordinator('earlier', ODD);
  await sql.rows('update coordinator set shares_history = false');
  await (
    await coordinator('even', EVEN)
  )();
  expect(await writes('rollup_hour')).toEqual(
    monitors.map((monitor) => ({ monitor, writer: 'even' })),
  );
  expect([await legacyBlocks(), await writes('rollup_block')]).toEqual([monitors.length, []]);
});

test('in its first hour, a coordinator writes nothing that a rollback could not read', async () => {
  await (
    await coordinator('new', ALL, NOW - HOUR_MS / 2)
  )();
  expect([await legacyBlocks(), await writes('rollup_block')]).toEqual([monitors.length, []]);
});

test('nor beside a release that shares the work, but reads no binary log', async () => {
  await coordinator('earlier', []);
  await sql.rows('update coordinator set reads_binary = false');
  await (
    await coordinator('new', ALL)
  )();
  expect(await legacyBlocks()).toBe(monitors.length);
});

test('nor in the hour after it last saw an earlier release, which may return', async () => {
  await coordinator('earlier', ODD);
  await sql.rows('update coordinator set shares_history = false');
  const work = await coordinator('even', EVEN);
  await work();
  await sql.rows("update coordinator set expires_at = '2000-01-01' where not shares_history");
  await work();
  expect(await writes('rollup_block')).toEqual([]);
});

test('minutes stay rows beside a release that reads no sheets', async () => {
  await coordinator('earlier', []);
  await sql.rows('update coordinator set reads_sheets = false');
  await (
    await coordinator('new', ALL)
  )();
  expect(await writes('rollup_minute')).toHaveLength(monitors.length * ROUNDS_OF_HOUR);
  expect(await sql.count('journal_enabled', 'has_sheets')).toBe(0);
});

test('after an upgrade, the journal waits until no earlier release can return', async () => {
  await sql.rows('delete from journal_enabled');
  const worksWithJournal = async (name: string, startedMs?: number) => {
    await (
      await coordinator(name, ALL, startedMs)
    )();
    return isJournalEnabled(database);
  };
  expect(await worksWithJournal('in its first hour', NOW - HOUR_MS / 2)).toBe(false);
  await sql.rows('update coordinator set reads_journal = false');
  expect(await worksWithJournal('beside an earlier one')).toBe(false);
  await sql.rows('delete from coordinator');
  expect(await worksWithJournal('alone')).toBe(true);
});
