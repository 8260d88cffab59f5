/** A month gives the same times before and after its rounds have expired, without an SLA. */
import { accountTime, layOut, type Span } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS, type Verdict } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { readVerdicts } from '../../../src/history/days/days.ts';
import { measureRounds } from '../../../src/history/days/spans-table.ts';
import { applyRetention, firstKeptMs } from '../../../src/history/retention/retention.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertRounds } from '../../../src/platform/store/rounds.ts';
import { insertMaintenance, insertMonitor, newId, roundRow } from '../../support/rows.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const FIRST = Date.UTC(2027, 11);
const period = { fromMs: FIRST, toMs: FIRST + 4 * DAY_MS };
const hours = (from: number, to: number): Span => ({
  fromMs: FIRST + from * HOUR_MS,
  toMs: FIRST + to * HOUR_MS,
});
/** On the second day, and half of it down. */
const maintenance = hours(24, 28);

/** Rounds open at half past, so each day begins with a verdict of the day before. */
function verdictAt(hour: number): Verdict | null {
  if (hour >= 80 && hour < 85) return null;
  if (hour === 23 || hour === 24 || hour === 60) return 'down';
  return hour === 5 ? 'degraded' : hour === 40 ? 'unknown' : 'up';
}

async function timeAt(nowMs: number) {
  const { spans, totals, count } = await readVerdicts(
    database,
    'checkout',
    period,
    firstKeptMs(nowMs, 14),
  );
  const all = [...spans, ...totals.flatMap((day) => layOut(day, [], [maintenance]))];
  return { count, ...accountTime(period, [], all, [maintenance]) };
}

test('days are reported permanently, and only those with an event cost a row', async () => {
  await ensurePartitionsBetween(database, FIRST / DAY_MS - 1, FIRST / DAY_MS + 5);
  await insertMonitor(database, 'checkout', { interval: '1h' });
  await insertMaintenance(database, { monitors: ['checkout'], ...maintenance });
  const rounds = Array.from({ length: 98 }, (_, hour) => {
    const [verdict, openedAtMs] = [verdictAt(hour), FIRST + (hour + 0.5) * HOUR_MS];
    return verdict === null
      ? []
      : roundRow({ id: newId(openedAtMs), openedAtMs, closedAtMs: openedAtMs + 9, verdict });
  });
  await insertRounds(database, rounds.flat());
  const { count, spans } = await measureRounds(database, 'checkout', period);
  const exact = { count, ...accountTime(period, [], spans, [maintenance]) };
  expect(exact).toMatchObject({
    count: 91,
    unconfirmedDownMs: 1.5 * HOUR_MS,
    maintenanceMs: 4 * HOUR_MS,
  });

  const soon = FIRST + 5 * DAY_MS;
  await rollUp(database, { rawDays: 14, minuteDays: 7 }, soon);
  expect(await timeAt(soon)).toEqual(exact);
  const retention = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
  for (const days of [15, 16, 400]) {
    await applyRetention(database, retention, FIRST + days * DAY_MS);
    expect(await timeAt(FIRST + days * DAY_MS), `after ${days} days`).toEqual(exact);
  }
  expect((await database.query('select from round')).rowCount).toBe(0);
  expect((await database.query('select at from kept_day')).rows).toEqual([
    { at: new Date(FIRST + DAY_MS) },
  ]);

  // A day that an earlier release dropped has only totals, so its downtime is not excluded.
  await database.query('delete from kept_day');
  expect((await timeAt(FIRST + 400 * DAY_MS)).unconfirmedDownMs).toBe(3 * HOUR_MS);
});

test('the downtime of totals goes into the outage first', () => {
  const timeMs = { up: 20 * HOUR_MS, degraded: 0, partial: 0, down: 3 * HOUR_MS, unknown: 0 };
  expect(layOut({ ...hours(0, 24), timeMs }, [hours(10, 12)], [hours(0, 1)])).toEqual([
    { verdict: 'down', ...hours(10, 12) },
    { verdict: 'down', ...hours(1, 2) },
    { verdict: 'up', ...hours(3, 10) },
    { verdict: 'up', ...hours(12, 24) },
    { verdict: 'up', ...hours(0, 1) },
  ]);
});
