import { describe, expect, test } from 'vitest';
import { judge } from '../../../src/fleet/heartbeats/judge.ts';
import { dueAfter } from '../../../src/fleet/heartbeats/expected.ts';
import { cleanMessage, lastLinesOf } from '../../../src/fleet/heartbeats/message.ts';
import { T0 } from '../../support/scheduled.ts';

const HOURLY = { periodMs: 3_600_000, graceMs: 60_000, maxRunMs: 7_200_000 };
const NOTHING = {
  dueAtMs: T0,
  runDueAtMs: null,
  runStartedAtMs: null,
  exitCode: null,
  failing: false,
  message: null,
  lastOkAtMs: null,
  lastFailAtMs: null,
  lastStartAtMs: null,
};

test('a job is not late until its deadline has passed', () => {
  expect(judge(HOURLY, NOTHING, T0)).toEqual({ outcome: 'abstain', failure: null });
  expect(judge(HOURLY, { ...NOTHING, lastOkAtMs: 1 }, T0).outcome).toBe('up');
  expect(judge(HOURLY, NOTHING, T0 + 1).outcome).toBe('down');
});

test.each([
  [
    NOTHING,
    'no ok ping ever; expected every 1h, with 1m of grace: it was due by 2026-01-31T12:00:00.000Z',
  ],
  [
    { ...NOTHING, lastOkAtMs: T0 - 3_660_000, lastStartAtMs: T0 - 60_000 },
    'last ok ping at 2026-01-31T10:59:00.000Z; expected every 1h, with 1m of grace: it was due by ' +
      '2026-01-31T12:00:00.000Z; it started at 2026-01-31T11:59:00.000Z and has not ended',
  ],
  [
    { ...NOTHING, failing: true, lastFailAtMs: T0 - 1_000, message: 'no space' },
    'failed at 2026-01-31T11:59:59.000Z: "no space"; no ok ping ever',
  ],
  [
    { ...NOTHING, failing: true, lastFailAtMs: T0 - 1_000, exitCode: 2 },
    'failed at 2026-01-31T11:59:59.000Z: exit code 2; no ok ping ever',
  ],
  [
    { ...NOTHING, dueAtMs: T0 * 2, runDueAtMs: T0, runStartedAtMs: T0 - 7_200_000 },
    'started at 2026-01-31T10:00:00.000Z and has not ended; a run may take 2h; no ok ping ever',
  ],
])('reports the last ping and the expected schedule', (heartbeat, detail) => {
  expect(judge(HOURLY, heartbeat, T0 + 1).failure?.detail).toBe(detail);
});

test.each([
  ['  two\r\nlines\t ', 'two lines'],
  ['\u001b[2Jgone\0', 'gone'],
  ['right\u202eto left', 'right to left'],
  ['half \ud800', 'half \ufffd'],
  [' \n', null],
  ['x'.repeat(300), `${'x'.repeat(199)}…`],
])('a job’s message is sanitised to one line: %j', (text, line) => {
  expect(cleanMessage(text)).toBe(line);
});

test('the longest message fits a result', () => {
  const message = cleanMessage('😀'.repeat(300));
  const long = { ...NOTHING, failing: true, lastFailAtMs: T0, lastOkAtMs: T0, message };
  expect(judge(HOURLY, long, T0).failure!.detail.length).toBeLessThanOrEqual(500);
});

test('a job’s output is cut to its last lines, without control codes', () => {
  expect(lastLinesOf('\u001b[31mred\u001b[0m\r\n\tdone\0\n\n')).toBe('red\n\tdone');
  expect(lastLinesOf(' \n')).toBeNull();
  const lines = Array.from({ length: 80 }, (_, i) => `line ${i}`);
  expect(lastLinesOf(lines.join('\n'))).toBe(lines.slice(-50).join('\n'));
});

describe('a schedule follows its time zone', () => {
  const weekdays = { cron: '*/15 9-17 * * 1-5', timezone: 'Europe/Berlin', graceMs: 300_000 };
  const nightly = { cron: '30 2 * * *', timezone: 'Europe/Berlin', graceMs: 0 };
  const due = (schedule: typeof weekdays, after: string) =>
    new Date(dueAfter(schedule, Date.parse(after))).toISOString();

  test.each([
    // Friday at 17:45, in summer: the next run is on Monday at nine.
    [weekdays, '2026-07-03T15:45:03Z', '2026-07-06T07:05:00.000Z'],
    [weekdays, '2026-07-06T07:00:04Z', '2026-07-06T07:20:00.000Z'],
    // A clock that is a second ahead reports the run at nine, not one before it.
    [weekdays, '2026-07-06T06:59:59Z', '2026-07-06T07:20:00.000Z'],
    // 2:30 is skipped when DST starts, and occurs twice when it ends.
    [nightly, '2026-03-28T01:31:00Z', '2026-03-29T01:00:00.000Z'],
    [nightly, '2026-10-24T00:31:00Z', '2026-10-25T00:30:00.000Z'],
    [nightly, '2026-10-25T00:31:00Z', '2026-10-26T01:30:00.000Z'],
  ])('%j after %s', (schedule, after, expected) => {
    expect(due(schedule, after)).toBe(expected);
  });
});
