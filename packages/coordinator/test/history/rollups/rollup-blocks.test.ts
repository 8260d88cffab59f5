/** Every reader returns the same for packed rollups as for rows, and the minutes of earlier releases are packed whole. */
import { gridOf } from '@trustmonitor/alerting';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { selectHourLatencies } from '../../../src/alerting/anomalies/baselines-table.ts';
import { packRollups } from '../../../src/history/rollups/pack-rollups.ts';
import { readRows } from '../../../src/platform/store/rollups/index.ts';
import {
  selectAnswerSums,
  selectLatencySums,
  selectVerdictSums,
} from '../../../src/history/uptime/slo-sums.ts';
import { applyRetention } from '../../../src/history/retention/drop-expired.ts';
import { selectMonitorRows } from '../../../src/platform/store/monitor-lists.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { Sql, testStore } from '../../support/database.ts';
import { everyRegionRow, everyVerdictRow } from '../../support/minutes.ts';
import { insertMonitor } from '../../support/rows.ts';
import { convertMinutes } from '../../../src/history/rollups/convert-minutes.ts';

const T0 = Date.UTC(2026, 2, 10);
/** Minutes cover the last six hours before it. */
const END = T0 + 12 * DAY_MS;
const MINUTES_FROM = END - 6 * HOUR_MS;
const LATER = END + 20 * DAY_MS;
const MONITORS = ['cart', 'shop'];
const EVERY = {
  group: null,
  labels: {},
  verdict: null,
  states: null,
  enabled: null,
  owner: null,
  text: null,
  among: null,
};
const TABLES = (['minute', 'hour'] as const).flatMap((level) => [
  everyRegionRow(level),
  everyVerdictRow(level),
]);

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

/** With gaps, buckets that only one of the tables has, empty histograms and counts that need more than a byte. */
async function fill(level: string, fromMs: number): Promise<void> {
  const each = `generate_series($1::timestamptz, $2::timestamptz - interval '1 ms', interval '1 ${level}')
                  with ordinality as t (at, n), unnest($3::text[]) as monitor`;
  const values = [new Date(fromMs), new Date(END), MONITORS];
  await sql.rows(
    `insert into rollup_${level}
     select monitor, region, at, n % 5, (n % 7 = 0)::int, (n % 97 = 0)::int, n % 2,
            case when n % 7 = 0 then '{"read_timeout": 1}'::jsonb end, n * 1234567890,
            (case n % 5 when 0 then '{}' when 1 then '{250}' when 2 then '{0,1000}' else '{200,201,240}' end)::smallint[],
            (case n % 5 when 0 then '{}' when 1 then '{1}' when 2 then '{255,92}' when 3 then '{1,2,3}'
                        else '{1,256,70000}' end)::int[],
            case when n % 50 = 0 then '{"queue": {"unit": "s", "n": 1, "sum": 0.1, "min": 0.1, "max": 0.1}}'::jsonb end
       from ${each}, unnest(array['eu', 'us']) as region where n % 11 <> 0 and n not between 61 and 120`,
    values,
  );
  await sql.rows(
    `insert into verdict_${level}
     select monitor, at, n % 3, (n % 100 = 0)::int, 0, n % 2, 0, n * 7, n % 13, 0, n % 17, (n = 5)::int
       from ${each} where n % 13 <> 0 and n not between 121 and 180`,
    values,
  );
}

beforeAll(async () => {
  await ensurePartitionsBetween(database, END / DAY_MS - 1, END / DAY_MS);
  for (const id of MONITORS) await insertMonitor(database, id);
  await fill('minute', MINUTES_FROM);
  await fill('hour', T0);
  await sql.rows(
    `insert into monitor_state (monitor, state, last_round_at) values ('cart', '{}', $1)`,
    [new Date(END)],
  );
  await sql.rows(`insert into rollup_due values ('hour', 'shop', $1)`, [new Date(END - HOUR_MS)]);
});

const sorted = (rows: readonly object[]): string[] =>
  rows.map((row) => JSON.stringify(row)).toSorted();
const stored = () =>
  Promise.all(TABLES.map(async (table) => sorted(await sql.rows(`select * from ${table}`))));

async function answers(): Promise<string[][]> {
  const histories = await Promise.all([
    readRows(database, {
      monitor: 'shop',
      level: 'minute',
      fromMs: MINUTES_FROM + 7 * MINUTE_MS,
      toMs: END - 9 * MINUTE_MS,
    }),
    readRows(database, { monitor: 'shop', level: 'hour', fromMs: T0 + 5 * HOUR_MS, toMs: END }),
  ]);
  const of = {
    grid: gridOf(END - 10 * MINUTE_MS, [HOUR_MS, DAY_MS, 10 * DAY_MS]),
    excluded: [
      {
        monitor: 'cart',
        fromMs: MINUTES_FROM + 10 * MINUTE_MS,
        toMs: MINUTES_FROM + 20 * MINUTE_MS,
      },
      { monitor: 'cart', fromMs: END - 30 * MINUTE_MS, toMs: END - 20 * MINUTE_MS },
      { monitor: 'shop', fromMs: T0 + 4 * DAY_MS, toMs: T0 + 4 * DAY_MS + 2 * HOUR_MS },
    ],
  };
  const hours = [1, 2, 26, 200].map((n) => new Date(T0 + n * HOUR_MS));
  return [
    ...histories.flatMap(({ regions, verdicts }) => [regions, verdicts]),
    await selectVerdictSums(database, MONITORS, of),
    await selectLatencySums(database, MONITORS, of),
    await selectAnswerSums(database, [{ monitor: 'shop', bucket: 220 }], of),
    await selectMonitorRows(database, EVERY),
    (await selectHourLatencies(database, new Map([['cart', T0]]), hours))('cart'),
  ].map(sorted);
}

test('packing changes no answer, and every row is in the blocks', async () => {
  const rows = await stored();
  await convertMinutes(database);
  expect(await sql.count('rollup_block', "level = 'hour'")).toBe(2 * 6);
  const before = await answers();
  expect(before.filter((answer) => answer.length === 0)).toEqual([]);
  expect(before.join()).toMatch(/"latencyUs":\d/);

  await packRollups(database, END + 5 * HOUR_MS);
  expect(await sql.count('rollup_block', "level = 'day'"), 'days that ended 8 days ago').toBe(
    2 * 4,
  );
  expect(await answers()).toEqual(before);

  const pace = (): Promise<boolean> => Promise.resolve(false);
  expect(await packRollups(database, LATER, { pace })).toBe('');
  expect(await answers()).toEqual(before);
  expect(await packRollups(database, LATER)).toBeNull();
  expect(await sql.count('rollup_hour')).toBe(0);
  expect(await answers()).toEqual(before);
  expect(await stored()).toEqual(rows);
});

test('a minute that an earlier release wrote again as a row replaces the one in its block', async () => {
  const hour = { monitor: 'cart', level: 'minute', fromMs: END - HOUR_MS, toMs: END } as const;
  const before = await readRows(database, hour);
  await sql.rows("insert into verdict_minute values ('cart', $1, 77, 0, 0, 0, 0, 0, 0, 0, 0, 0)", [
    new Date(hour.fromMs),
  ]);
  await convertMinutes(database);
  const { regions, verdicts } = await readRows(database, hour);
  expect(sorted(regions)).toEqual(sorted(before.regions));
  expect(verdicts.map(({ atMs, up }) => `${atMs} ${up}`).toSorted()).toEqual(
    before.verdicts.map(({ atMs, up }) => `${atMs} ${atMs === hour.fromMs ? 77 : up}`).toSorted(),
  );
});

test('blocks expire with their level, but not before a rollup that needs them', async () => {
  await packRollups(database, LATER);
  const keep = { rawDays: 14, minuteDays: 7, hourDays: 25, deliveryDays: 90 };
  const counts = async () => [
    await sql.count('rollup_block', "level = 'hour'"),
    await sql.count('rollup_block', "level = 'day'"),
  ];
  await applyRetention(database, keep, LATER, { minute: END - HOUR_MS, hour: T0 });
  expect(await counts()).toEqual([2 * 6, 2 * 12]);
  await applyRetention(database, keep, LATER);
  expect(await counts()).toEqual([0, 2 * 5]);
});
