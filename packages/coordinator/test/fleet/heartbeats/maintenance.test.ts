/** What maintenance does to the deadline of a job. */
import { expect, test } from 'vitest';
import { extendDeadlines } from '../../../src/fleet/heartbeats/maintenance.ts';

const MINUTE = 60_000;
const DAY = 1_440;

test.each([
  // In minutes since the last ping: the period, the windows, and the deadline. The grace is one minute.
  ['a frequent job gets its period from the end', 5, [[1, 3]], 9],
  ['a job that was already late gets nothing', 5, [[7, 20]], 6],
  [
    'a daily job that was due in the window gets another day',
    DAY,
    [[DAY - 10, DAY + 10]],
    2 * DAY + 11,
  ],
  ['a daily job that was not due in it keeps its deadline', DAY, [[60, 120]], DAY + 1],
  [
    'a second window does not excuse the same silence',
    5,
    [
      [1, 10],
      [12, 30],
    ],
    16,
  ],
] as const)('%s', (_, period, windows, deadline) => {
  const spans = windows.map(([from, to]) => ({ fromMs: from * MINUTE, toMs: to * MINUTE }));
  const expected = { periodMs: period * MINUTE, graceMs: MINUTE };
  const stored = { dueAtMs: (period + 1) * MINUTE, runDueAtMs: null };
  expect(extendDeadlines(expected, stored, spans).dueAtMs / MINUTE).toBe(deadline);
});
