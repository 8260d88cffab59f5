/** Holding the votes that repeat "up", "down" or "slow" costs no request, and delays neither a page nor a recovery. */
import { isRegionalOutage } from '@trustmonitor/quorum';
import { describe, expect, test } from 'vitest';
import { unchangedHoldMs } from '../../packages/coordinator/src/core/rounds/schedule.ts';
import { TimedRun, TRANSPORT_MS, settingOf, type Answer, type Setting } from './stats/timed-run.ts';

const UP: Answer = { vote: 'up', afterMs: 40 };
const SLOW: Answer = { vote: 'up', afterMs: 1_500, slow: true };
const ERROR: Answer = { vote: 'down', afterMs: 40, failure: 'status' };
const HANGS: Answer = { vote: 'down', afterMs: Infinity, failure: 'timeout' };

/** By region; the last stands for the rest, and null is a dead agent. */
type Seen = readonly (Answer | null)[];

function play(setting: Setting, before: Seen, after: Seen) {
  const changeMs = 20 * setting.intervalMs;
  const run = new TimedRun(setting, (region, atMs) => {
    const seen = atMs < changeMs ? before : after;
    return seen[Math.min(region, seen.length - 1)] ?? null;
  });
  run.run(changeMs - 1);
  const {
    requests,
    heldVotes,
    incidents: { length: steps },
  } = run;
  const isNotified = (): boolean => run.incidents.length > steps || isRegionalOutage(run.state);
  run.run(2 * changeMs, isNotified);
  expect(isNotified()).toBe(true);
  return { requests, heldVotes, notifiedInMs: run.atMs - changeMs };
}

/** How much later the change is notified with holds than without. */
function delayMs(setting: Setting, before: Seen, after: Seen): number {
  const plain = play(setting, before, after);
  const held = play(
    { ...setting, longestHoldMs: unchangedHoldMs(setting.intervalMs) },
    before,
    after,
  );
  expect(held.heldVotes > 10).toBe(setting.ignoresHolds !== true);
  expect(held.requests).toBe(plain.requests);
  return held.notifiedInMs - plain.notifiedInMs;
}

describe.each<[string, Setting]>([
  ['one region', settingOf(1)],
  ['three regions', settingOf(3)],
  ['agents of an earlier release', { ...settingOf(3), ignoresHolds: true }],
  ['no wait', settingOf(1, { confirm: { rounds: 1, after: '0s' } })],
  ['four rounds', settingOf(1, { confirm: { rounds: 4, after: '5s' } })],
  ['a short timeout', settingOf(1, { interval: '10s', timeout: '4s' })],
])('with %s', (_name, setting) => {
  test.each([
    ['a recovery', ERROR, UP],
    ['a recovery with slow answers', ERROR, SLOW],
    ['a new reason', ERROR, HANGS],
    ['a slow target that fails', SLOW, ERROR],
    ['a slow target that hangs', SLOW, HANGS],
  ])('%s is notified no later', (_what, before, after) => {
    expect(delayMs(setting, [before], [after])).toBeLessThanOrEqual(0);
  });

  test('a slow target pages no later, however long its errors take', () => {
    const delays = Array.from({ length: 24 }, (_, i) => {
      const afterMs = (i + 1) * 400;
      return { afterMs, byMs: delayMs(setting, [SLOW], [{ ...ERROR, afterMs }]) };
    });
    expect(delays.filter(({ byMs }) => byMs > 0)).toEqual([]);
  });
});

describe.each<[string, Setting]>([
  ['one region', settingOf(1)],
  ['three regions', settingOf(3)],
  ['every region in each round', settingOf(3, { mode: 'all' })],
  ['no wait', settingOf(3, { confirm: { rounds: 1, after: '0s' } })],
  ['four rounds', settingOf(1, { confirm: { rounds: 4, after: '5s' } })],
  ['a short timeout', settingOf(3, { interval: '10s', timeout: '2s' })],
])('with %s and agents that report overdue probes', (_name, setting) => {
  const reporting = { ...setting, reportsOverdue: true };

  test.each([
    ['healthy', UP],
    ['slow', SLOW],
  ])(
    'a %s target that fails pages no later than the report takes, however long its errors take',
    (_what, before) => {
      const errors = Array.from({ length: 24 }, (_, i) => ({ ...ERROR, afterMs: 40 + i * 400 }));
      const delays = [...errors, HANGS].map((after) => delayMs(reporting, [before], [after]));
      expect(Math.max(...delays)).toBeLessThanOrEqual(TRANSPORT_MS);
    },
  );
});

test('an agent that falls silent in a hold gets no confirming round ahead, which would reach the target together with the first', () => {
  const setting = { ...settingOf(1), reportsOverdue: true, longestHoldMs: 6_000 };
  const asked: number[] = [];
  new TimedRun(setting, (_region, atMs) => (atMs < 60_000 ? UP : (asked.push(atMs), null))).run(
    70_000,
  );
  expect(asked).toEqual([60_000]);
});

test.each<[string, Setting, Seen, Seen, number]>([
  ['a regional outage of a slow target', settingOf(5), [SLOW], [ERROR, ERROR, SLOW], 0],
  ['an outage in two regions of three', settingOf(3), [SLOW], [ERROR, ERROR, SLOW], 0],
  ['a hang in two regions of three', settingOf(3), [SLOW], [HANGS, HANGS, SLOW], 0],
  ['a recovery beside a dead agent', settingOf(3), [null, ERROR], [null, UP], 0],
  ['a recovery of two regions of three', settingOf(3), [ERROR], [UP, UP, ERROR], 1],
])('%s waits for no hold', (_name, setting, before, after, roundTrips) => {
  expect(delayMs(setting, before, after)).toBeLessThanOrEqual(roundTrips * TRANSPORT_MS);
});
