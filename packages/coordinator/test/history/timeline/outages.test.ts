import { expect, test } from 'vitest';
import { addOutages, judgeOutage } from '../../../src/history/timeline/outages.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor, newId } from '../../support/rows.ts';
import { insertSpans } from '../../support/timeline.ts';

const { database } = await testStore();

test('two incidents of one outage share its time', async () => {
  const startMs = Date.now() - 3_600_000;
  await insertMonitor(database, 'shop');
  await insertSpans(database, 'shop', [
    ['down', startMs, startMs + 45_000],
    ['up', startMs + 45_000, startMs + 60_000],
  ]);
  const insertIncident = async (openedMs: number, resolvedMs: number) => {
    const id = newId(startMs + openedMs);
    await database.query(
      `insert into incident (id, monitor, kind, verdict, summary, opened_at, resolved_at)
       values ($1, 'shop', 'down', 'down', '{}', $2, $3)`,
      [id, new Date(startMs + openedMs), new Date(startMs + resolvedMs)],
    );
    return { id };
  };
  const incidents = [await insertIncident(5_000, 24_000), await insertIncident(30_000, 50_000)];
  expect(await addOutages(database, incidents, Date.now())).toMatchObject([
    { outageMs: 24_000, beganAtMs: startMs, endedAtMs: startMs + 24_000 },
    { outageMs: 21_000, beganAtMs: startMs + 24_000, endedAtMs: startMs + 45_000 },
  ]);
});

const WINDOWS = [
  { window: 'first', reason: 'New disks', fromMs: 100, toMs: 200 },
  { window: 'second', reason: 'More disks', fromMs: 200, toMs: 300 },
  { window: 'third', reason: 'New cables', fromMs: 310, toMs: 400 },
];

test.each([
  // First failure, first good check, first status update, now: planned, and its beginning.
  ['inside its window', 110, null, null, 150, true, 110],
  ['across two windows in a row', 110, 290, null, 500, true, 110],
  ['whose recovery is confirmed after the window', 110, 299, null, 500, true, 110],
  ['at the end of its window', 110, null, null, 300, false, 300],
  ['that lasts into a later window', 110, 350, null, 500, false, 300],
  ['from before the window', 99, null, null, 150, false, 99],
  ['with a status update', 110, null, 120, 150, false, 120],
  ['with a post-mortem', 110, 150, 450, 500, false, 110],
])('an incident %s', (_, fromMs, endedAtMs, updatedAtMs, nowMs, isPlanned, beganAtMs) => {
  const period = { fromMs, updatedAtMs, resolvedAtMs: endedAtMs === null ? null : endedAtMs + 5 };
  const toMs = endedAtMs ?? nowMs;
  const timeline = [
    { verdict: 'down', fromMs, toMs },
    { verdict: 'up', fromMs: toMs, toMs: nowMs },
  ] as const;
  expect(judgeOutage(period, timeline, WINDOWS, nowMs)).toMatchObject({
    isPlanned,
    beganAtMs,
    endedAtMs,
  });
});

test('an outage that no check saw after its window has not outlasted it', () => {
  const timeline = [
    { verdict: 'down', fromMs: 110, toMs: 150 },
    { verdict: 'up', fromMs: 340, toMs: 400 },
  ] as const;
  const period = { fromMs: 110, updatedAtMs: null, resolvedAtMs: 345 };
  expect(judgeOutage(period, timeline, WINDOWS, 400)).toMatchObject({ isPlanned: true });
});
