/** Deadlines after no ping could be stored from second 100 to 130. */
import { expect, test } from 'vitest';
import { planWarning, postpone } from '../../../src/fleet/heartbeats/expected.ts';
import { isWarningDue } from '../../../src/fleet/heartbeats/maintenance.ts';

test.each([
  ['a frequent job whose ping may be lost gets until its next', 60, 120, 200],
  ['a job that was not due gains only the gap', 60, 155, 185],
  ['a daily job gains only the gap', 86_400, 120, 150],
  ['a job that was late stays late', 60, 90, 90],
])('%s', (_name, period, due, after) => {
  const gap = { fromMs: 100_000, toMs: 130_000, restart: false, isUnattended: false };
  expect(
    postpone(
      { periodMs: period * 1_000, graceMs: 10_000 },
      { dueAtMs: due * 1_000, lastOkAtMs: (due - period - 10) * 1_000 },
      gap,
    ),
  ).toBe(after * 1_000);
});

const DAY_MS = 86_400_000;

test.each([{ periodMs: DAY_MS }, { cron: '0 0 * * *', timezone: 'UTC' }])(
  'a daily job that was due while no coordinator ran gets another day, but not twice in a row: %o',
  (schedule) => {
    const lastOkAtMs = Date.UTC(2026, 0, 1);
    const restartOn = (day: number, dueAtMs: number) => {
      const fromMs = lastOkAtMs + day * DAY_MS;
      const gap = { fromMs, toMs: fromMs + 30_000, restart: false, isUnattended: true };
      return postpone({ ...schedule, graceMs: 60_000 }, { dueAtMs, lastOkAtMs }, gap);
    };
    const dueAtMs = lastOkAtMs + DAY_MS + 60_000;
    expect(restartOn(0.5, dueAtMs)).toBe(dueAtMs + 30_000);
    const excusedMs = restartOn(1, dueAtMs);
    expect(excusedMs).toBeGreaterThanOrEqual(dueAtMs + DAY_MS);
    expect(restartOn(2, excusedMs)).toBe(excusedMs + 30_000);
  },
);

test.each([
  ['is due in it', 0, true],
  ['may have pinged two hours early', 2, true],
  ['is due in three hours', 3, false],
])('after a long gap, a daily job that %s', (_name, hours, getsAnotherDay) => {
  const gap = { fromMs: 0, toMs: 300_000, restart: true, isUnattended: true };
  const expected = { periodMs: DAY_MS, graceMs: 60_000 };
  const dueAtMs = hours * 3_600_000 + 120_000;
  const deadline = { dueAtMs, lastOkAtMs: dueAtMs - DAY_MS - 60_000 };
  expect(postpone(expected, deadline, gap)).toBe(
    gap.toMs + (getsAnotherDay ? DAY_MS + 60_000 : dueAtMs),
  );
});

test.each([
  ['a daily job that was due in a restart', DAY_MS, 10_000, 30_000, 60_000],
  ['a daily job that is due an hour after a long gap', DAY_MS, 4_200_000, 600_000, 4_440_000],
  ['a daily job that gains only the gap', DAY_MS, 4_200_000, 30_000, null],
  ['a daily job that was late before', DAY_MS, -1, 600_000, null],
  ['a frequent job', 600_000, 10_000, 600_000, null],
])('the time of the warning for %s', (_name, periodMs, dueAtMs, toMs, warnAtMs) => {
  const gap = { fromMs: 0, toMs, restart: toMs > 240_000, isUnattended: true };
  const deadline = { dueAtMs, lastOkAtMs: dueAtMs - periodMs };
  expect(planWarning({ periodMs, graceMs: 0 }, deadline, gap)).toBe(warnAtMs);
});

test('a run that maintenance excuses too causes no warning', () => {
  const expected = { periodMs: DAY_MS, graceMs: 0 };
  const heartbeat = { lastOkAtMs: 0, warnAtMs: DAY_MS + 1_000 };
  const window = { fromMs: DAY_MS - 500, toMs: DAY_MS + 500 };
  expect(isWarningDue(expected, heartbeat, [], DAY_MS + 2_000)).toBe(true);
  expect(isWarningDue(expected, heartbeat, [window], DAY_MS + 2_000)).toBe(false);
});
