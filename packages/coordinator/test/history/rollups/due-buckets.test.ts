import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readRows } from '../../../src/platform/store/rollups/index.ts';
import { testStore } from '../../support/database.ts';
import { packMinutes } from '../../support/minutes.ts';

const DAYS = 3;
const { database } = await testStore();

// Every level has every bucket, and each row's region names its level. Minutes are sampled.
for (const [level, step] of [
  ['minute', '20 minutes'],
  ['hour', '1 hour'],
  ['day', '1 day'],
]) {
  await database.query(
    `insert into rollup_${level}
     select 'shop', $1, at, 1, 0, 0, 0, null, 1, '{1}', '{1}'
       from generate_series('epoch'::timestamptz, $2, $3::interval) as at`,
    [level, new Date(DAYS * DAY_MS), step],
  );
}
await packMinutes(database);

const startsOf = (fromMs: number, toMs: number, widthMs: number): number[] =>
  Array.from({ length: Math.ceil((toMs - fromMs) / widthMs) }, (_, i) => fromMs + i * widthMs);

test('each due bucket is read from its parts, and every other from its own row', async () => {
  const days = fc.subarray(startsOf(0, DAYS * DAY_MS, DAY_MS));
  const hours = fc.subarray(startsOf(0, DAYS * DAY_MS, HOUR_MS));
  const end = fc.integer({ min: 0, max: DAYS * 1_440 }).map((minutes) => minutes * MINUTE_MS);
  await fc.assert(
    fc.property(days, hours, end, async (dueDays, dueHours, toMs) => {
      await database.query('delete from rollup_due');
      for (const [level, starts] of Object.entries({ day: dueDays, hour: dueHours })) {
        await database.query(
          "insert into rollup_due select $1, 'shop', unnest($2::timestamptz[])",
          [level, starts.map((at) => new Date(at))],
        );
      }
      const rowsOfHour = (at: number): string[] =>
        dueHours.includes(at)
          ? startsOf(at, Math.min(at + HOUR_MS, toMs), 20 * MINUTE_MS).map((ms) => `minute ${ms}`)
          : [`hour ${at}`];
      const rowsOfDay = (at: number): string[] =>
        dueDays.includes(at)
          ? startsOf(at, Math.min(at + DAY_MS, toMs), HOUR_MS).flatMap(rowsOfHour)
          : [`day ${at}`];
      const expected = {
        hour: startsOf(0, toMs, HOUR_MS).flatMap(rowsOfHour),
        day: startsOf(0, toMs, DAY_MS).flatMap(rowsOfDay),
      };
      for (const level of ['hour', 'day'] as const) {
        const { regions } = await readRows(database, { monitor: 'shop', level, fromMs: 0, toMs });
        const read = regions.map(({ region, atMs }) => `${region} ${atMs}`);
        expect(read.toSorted()).toEqual(expected[level].toSorted());
      }
    }),
    { numRuns: 30 },
  );
});
