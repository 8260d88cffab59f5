/** The time of day at which outages recur. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { findDailySchedule } from '../src/index.ts';

const MIDNIGHT_MS = Date.parse('2026-03-01T00:00:00Z');
const daily = (minutes: readonly number[], daysApart = 1) =>
  minutes.map((minute, day) => ({
    beganAtMs: MIDNIGHT_MS + day * daysApart * DAY_MS + minute * MINUTE_MS,
    durationMs: 40_000,
  }));

test('a window covers the outages of a nightly job, with a margin', () => {
  expect(findDailySchedule(daily([180, 184, 181, 700, 183]))).toEqual({
    count: 4,
    firstMs: 3 * HOUR_MS,
    lastMs: 184 * MINUTE_MS,
    startMs: 175 * MINUTE_MS,
    durationMs: 15 * MINUTE_MS,
  });
});

test('a schedule may pass midnight', () => {
  const window = { startMs: DAY_MS - 5 * MINUTE_MS, durationMs: 10 * MINUTE_MS };
  expect(findDailySchedule(daily([-2, 1, 0, -1]))).toMatchObject(window);
});

test.each([
  ['three days', daily([180, 180, 180])],
  ['one bad night', daily([180, 182, 184, 186, 188], 0)],
  ['a minority', daily([180, 180, 180, 180, 10, 400, 900])],
  ['no outage', []],
])('%s is no schedule', (_name, outages) => {
  expect(findDailySchedule(outages)).toBeNull();
});
