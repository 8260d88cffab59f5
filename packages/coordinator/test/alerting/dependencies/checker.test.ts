/** What is answered for a dependency that has lost votes, and for an outage whose page waits for a check. */
import type { MonitorState } from '@trustmonitor/quorum';
import { expect, test } from 'vitest';
import { DependencyChecker } from '../../../src/alerting/dependencies/checker.ts';
import type { Decisions } from '../../../src/core/rounds/decisions.ts';
import { roundOf, scheduledMonitor, T0 } from '../../support/scheduled.ts';

function watch(state: Partial<MonitorState>) {
  const fresh = scheduledMonitor('gateway');
  const scheduled = { ...fresh, state: { ...fresh.state, ...state } };
  const all = new Map([['gateway', scheduled]]);
  const monitors = { all: () => all.values(), get: (id: string) => all.get(id) };
  const checker = new DependencyChecker({
    listLoops: () => [{ loop: { monitors, checkEverywhere: () => undefined }, shards: [0] }],
    listTeams: () => [],
    clock: () => T0,
  });
  return {
    ask: (more = {}) =>
      checker.reply([
        { key: 'gateway', dependency: 'gateway', teams: [], sinceMs: T0, ...more },
      ])[0]!,
    close: (verdict: 'up' | 'unknown') =>
      checker.observe({
        rounds: [{ scheduled, effect: { round: roundOf({}, { verdict }) } }],
      } as unknown as Decisions),
  };
}

test('a round without a verdict is no passed check', () => {
  const { ask, close } = watch({ verdict: 'up' });
  ask();
  close('unknown');
  expect(ask().checkedAtMs).toBeLessThan(T0);
  close('up');
  expect(ask().checkedAtMs).toBe(T0);
});

test('an unknown monitor holds its dependents only while its outage is being confirmed', () => {
  const streak = {
    towards: 'down',
    firstAt: T0,
    rounds: [roundOf({ eu: 'down', us: 'down' })],
  } as const;
  const confirming = { verdict: 'unknown', streak } as const;
  expect(watch(confirming).ask().failing).toEqual([{ monitor: 'gateway', regions: null }]);
  const unknown = { since: T0, rounds: 2, alerted: true };
  expect(watch({ ...confirming, unknown }).ask()).toMatchObject({ failing: [], checkedAtMs: T0 });
});

test('a page waits also when the recovery was confirmed after its alert was read', () => {
  const pastRounds = [roundOf({}).id];
  const recheck = (state: Partial<MonitorState>, sinceMs = T0) =>
    watch({ verdict: 'up', pastRounds, ...state }).ask({ isRecheck: true, sinceMs }).isRecovering;
  expect(recheck({})).toBe(true);
  // The verdict is from before an outage that only memory has seen.
  expect(recheck({}, T0 + 60_000)).toBeUndefined();
  expect(recheck({ streak: { towards: 'down', firstAt: T0, rounds: [] } })).toBeUndefined();
  expect(recheck({ verdict: 'degraded' })).toBeUndefined();
});
