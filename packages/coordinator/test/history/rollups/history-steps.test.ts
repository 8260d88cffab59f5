/** Rollups of many monitors: interrupted, beside commits and beside retention. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { applyRetention } from '../../../src/history/retention/drop-expired.ts';
import { rollUp, rollUpMinutes } from '../../../src/history/rollups/roll-up.ts';
import { runStep } from '../../../src/history/rollups/steps.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertResults, insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { selectLooseRounds } from '../../../src/platform/store/rounds/whole-rounds.ts';
import { Sql, testStore } from '../../support/database.ts';
import { REGION_MINUTES } from '../../support/minutes.ts';
import { newId, resultOf, roundRow } from '../../support/rows.ts';

const KEEP = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
const T0 = Date.UTC(2026, 2, 10);
const NOW = T0 + HOUR_MS;
const MONITORS = Array.from({ length: 1_200 }, (_, i) => `m-${i}`);

const store = await testStore();
const { database, url } = store;
const sql = new Sql(url);
afterAll(() => sql.close());
await ensurePartitionsBetween(database, T0 / DAY_MS, T0 / DAY_MS);

async function check(monitors: readonly string[], atMs: number): Promise<void> {
  const rounds = monitors.map((monitor) =>
    roundRow({ id: newId(atMs), monitor, openedAtMs: atMs }),
  );
  const results = rounds.map(({ id, monitor }) => resultOf({ monitor, round: id, outcome: 'up' }));
  await insertRounds(database, rounds);
  await insertResults(
    database,
    results.map((result) => ({
      result,
      leaf: JSON.stringify(result),
      batch: 'ab',
      index: 0,
      counted: true,
    })),
  );
}

test('a pass that is interrupted loses no minute', async () => {
  await check(MONITORS, T0);
  const written = await rollUpMinutes(database, KEEP, NOW, () => Promise.resolve(false));
  expect(written).toBeLessThan(MONITORS.length);
  expect(await sql.count(REGION_MINUTES)).toBe(written);
  await rollUp(database, KEEP, NOW);
  expect(await sql.count(REGION_MINUTES, 'up = 1')).toBe(MONITORS.length);
  expect(await sql.count('rollup_dirty')).toBe(0);
});

test('a result that arrives after its minute was written in the same pass is counted', async () => {
  const late = [T0 + MINUTE_MS + 1];
  await check(['late'], T0 + MINUTE_MS);
  await rollUpMinutes(database, KEEP, NOW, async () => {
    for (const atMs of late.splice(0)) await check(['late'], atMs);
    return true;
  });
  expect(await sql.rows(`select up from ${REGION_MINUTES} where monitor = 'late'`)).toEqual([
    { up: 2 },
  ]);
});

/** For each statement of a minute's rollup, the most rows that one of its steps reads. */
function rowsRead(atMs: number): Promise<number[]> {
  const minutes = MONITORS.map((monitor) => ({ monitor, at: new Date(atMs) }));
  return database.transaction(async (tx) => {
    const read: number[] = [];
    const explaining: Queryable = {
      async query(text, values) {
        if (text.startsWith('set ')) return tx.query(text);
        const explain = `explain (analyze, timing off, format json) ${text}`;
        const { rows } = await tx.query<{ 'QUERY PLAN': [{ Plan: Plan }] }>(explain, values);
        read.push(mostRows(rows[0]!['QUERY PLAN'][0].Plan));
        return { rows: [], rowCount: 0 };
      },
    };
    await selectLooseRounds(explaining, minutes, MINUTE_MS);
    return read;
  });
}

test('the rows that a minute reads grow with the monitors, not with their square', async () => {
  expect((await rowsRead(T0)).map((rows) => rows < 10 * MONITORS.length)).toEqual([true, true]);
});

test('they do not grow with the rounds before and after the minute', async () => {
  await sql.rows(
    `insert into round
     select (left(uuid7_floor(at)::text, 14) || right(id::text, 22))::uuid,
            monitor, revision, at, at, verdict, required, members, votes
       from generate_series(1, 30) as n, round, lateral (select opened_at + n * interval '1 minute') as t (at)`,
  );
  const isFew = (rows: number) => rows < 10 * MONITORS.length;
  expect((await rowsRead(T0 + 15 * MINUTE_MS)).map(isFew)).toEqual([true, true]);
  await sql.rows('analyze round');
  expect((await rowsRead(T0 + 15 * MINUTE_MS)).map(isFew)).toEqual([true, true]);
});

interface Plan {
  readonly 'Actual Rows': number;
  readonly 'Actual Loops': number;
  readonly 'Rows Removed by Filter'?: number;
  readonly Plans?: readonly Plan[];
}

function mostRows(plan: Plan): number {
  const rows = (plan['Actual Rows'] + (plan['Rows Removed by Filter'] ?? 0)) * plan['Actual Loops'];
  return Math.max(rows, ...(plan.Plans ?? []).map(mostRows));
}

test('retention waits for a running rollup, and then drops the expired day', async () => {
  const other = await store.open();
  let retention = Promise.resolve(0);
  await runStep(database, async () => {
    retention = applyRetention(other, KEEP, T0 + 20 * DAY_MS);
    const isWaiting = "datname = current_database() and wait_event = 'advisory'";
    await expect.poll(() => sql.count('pg_stat_activity', isWaiting)).toBe(1);
    return 1;
  });
  await retention;
  expect([await sql.count('result'), await sql.count('round')]).toEqual([0, 0]);
});
