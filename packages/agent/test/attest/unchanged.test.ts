/** A result that repeats "up", "down" or "slow" shares a batch with others, if its job allows that. */
import { failureKindOf, type Job, type Result } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { Gather, heldUntil, paceOf } from '../../src/attest/gather.ts';
import { httpCheck } from '../kit/network.ts';
import { aFailure, someResult } from '../kit/results.ts';

const LIMITS = {
  lingerMs: 25,
  calmLingerMs: 500,
  backlogLingerMs: 1_000,
  batchResults: 100,
  maxResults: 1_000,
};
const check = {
  digest: '',
  definition: { ...httpCheck('http://127.0.0.1/'), degradedAfterMs: 1_000 },
};

const [down, slow] = [aFailure(), someResult({ durationMs: 1_500 })];
const expecting = (failure: string | null) => ({ holdUnchanged: { failure, forMs: 3_500 } });
const STILL_DOWN = expecting(failureKindOf(down.failure!.class));
const STILL_SLOW = expecting(null);

function add(gather: Gather, fields: Partial<Job>, results: Result[], now = 0): Gather {
  const job = {
    phase: 'verify' as const,
    check,
    issuedAt: '2026-01-31T12:00:00.000Z',
    expiresInMs: 10_000,
    deadlineAt: 10_000,
    ...fields,
  };
  const until = heldUntil(job, results, now);
  gather.add(1, results, now, paceOf(job, false, until > now), until);
  return gather;
}

test.each([
  ['the same failure', 3_500, STILL_DOWN, [down, down]],
  ['another slow answer', 3_500, STILL_SLOW, [slow]],
  ['a failure of another kind', -Infinity, expecting('other'), [down]],
  ['a failure of a slow target', -Infinity, STILL_SLOW, [down]],
  ['a slow answer after a failed attempt', -Infinity, STILL_SLOW, [down, slow]],
  ['a recovery', 25, STILL_DOWN, [slow]],
  ['a quick answer of a slow target', 25, STILL_SLOW, [someResult()]],
  ['an abstention', 25, STILL_DOWN, [{ ...down, outcome: 'abstain' as const }]],
  ['a failure for a released coordinator', -Infinity, {}, [down]],
  ['a slow answer for a released coordinator', 25, {}, [slow]],
])('%s is due at %d', (_name, dueAt, job, results) => {
  expect(add(new Gather(LIMITS), job, results).nextDueAt()).toBe(dueAt);
});

test.each([
  ['in its hold leaves at its end', 300, 50, 700],
  ['after its hold leaves half a second after its end', 750, 500, 1_200],
  ['after a wait for its start is no later for that', 1_350, 1_100, 1_600],
])('a healthy result that is ready %s', (_name, now, durationMs, dueAt) => {
  const job = { phase: 'primary', holdMs: 700 } as const;
  const definition = { ...check.definition, degradedAfterMs: null };
  const fields = { ...job, check: { ...check, definition } };
  expect(add(new Gather(LIMITS), fields, [someResult({ durationMs })], now).nextDueAt()).toBe(
    dueAt,
  );
});

test.each([
  ['before a beat leaves at that beat', '02.000', 50, 3_000],
  ['after a beat leaves at the next', '04.500', 700, 5_500],
  ['too long before the next leaves at the end of its hold', '03.500', 1_600, 6_000],
])('a held result that is ready %s', (_name, second, now, dueAt) => {
  const job = { holdMs: 6_000, issuedAt: `2026-01-31T12:00:${second}Z` };
  expect(add(new Gather(LIMITS), job, [someResult()], now).nextDueAt()).toBe(dueAt);
});

test('held results leave with the next healthy ones', () => {
  const gather = add(new Gather(LIMITS), STILL_DOWN, [down]);
  add(gather, STILL_SLOW, [slow], 1_500);
  add(gather, { phase: 'primary', holdMs: 3_000 }, [someResult()], 2_600);
  expect(gather.takeDue(3_000).map(({ jobs }) => jobs.length)).toEqual([3]);
});

test('the end of a hold frees its result, also one that is still to come', () => {
  const gather = add(new Gather(LIMITS), STILL_DOWN, [down]);
  gather.endHold('another', 10);
  expect(gather.takeDue(10)).toEqual([]);
  gather.endHold(down.round, 20);
  expect(gather.takeDue(20)).toHaveLength(1);
  gather.endHold(slow.round, 30);
  expect(add(gather, STILL_SLOW, [slow], 1_500).nextDueAt()).toBe(1_525);
});
