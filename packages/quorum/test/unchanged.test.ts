/** Which rounds let agents hold their votes. `test/sim/unchanged.test.ts` has the times to a page. */
import { expect, test } from 'vitest';
import { Monitor } from './monitor.ts';

const [DOWN, SLOW] = ['error error error', 'slow slow slow'];
const OUTAGE = [DOWN, DOWN];
const DEGRADED = [SLOW, SLOW, SLOW, SLOW];
const SETTINGS = {
  jobMs: 8_000,
  lingerMs: 400,
  overlaps: true,
  followsRegions: true,
  lookMs: 5_000,
};

const openAfter = (rounds: readonly string[], longestHoldMs = 3_000): Monitor =>
  new Monitor(SETTINGS).play(...rounds).open(100, { longestHoldMs });

test.each([
  ['an outage, until half time', OUTAGE, { failure: 'server_error', forMs: 4_000 }],
  ['a slow target, until a hang must be looked for', DEGRADED, { failure: null, forMs: 3_500 }],
  ['no healthy target', ['up up up'], undefined],
  ['no confirmation of an outage', [...DEGRADED, DOWN], undefined],
  ['no confirmation of a recovery', [...OUTAGE, 'up up up'], undefined],
  ['no confirmation of a reason', [...OUTAGE, 'dns dns dns'], undefined],
  ['no recovery of a region', [...OUTAGE, 'up error error'], undefined],
  ['no outage that spares a region', ['up error error', 'up error error'], undefined],
  ['no regional outage', ['error up up', 'error up up'], undefined],
  ['no undecided monitor', [...OUTAGE, '- - -', '- - -'], undefined],
  ['no target that is only becoming slow', DEGRADED.slice(1), undefined],
])('votes may wait for %s', (_name, rounds, hold) => {
  expect(openAfter(rounds, 9_000).list('ask').at(-1)?.hold).toEqual(hold);
});

test('a decided round waits for the held votes of its other regions', () => {
  const monitor = openAfter(OUTAGE).vote(101, 'error error -').vote(103, '- - error');
  expect(monitor.lastRound?.votes).toHaveLength(3);
  expect(monitor.list('hold.ended')).toEqual([]);
});

test.each([
  ['up', OUTAGE],
  ['dns', OUTAGE],
  ['abstain', OUTAGE],
  ['up', DEGRADED],
  ['error', DEGRADED],
])('an unexpected %s ends the hold once, for the silent regions', (answer, rounds) => {
  const monitor = openAfter(rounds).vote(101, `${answer} - -`).vote(101.1, `- ${answer} -`);
  expect(monitor.list('hold.ended')).toMatchObject([{ regions: ['b', 'c'], at: 101_000 }]);
});

test('a round that is hurried waits for a silent region as briefly as any other', () => {
  const monitor = openAfter(OUTAGE).vote(101, 'error error -').feed({ type: 'hurry', at: 101_000 });
  expect(monitor.wait(110).lastRound?.closedAt).toBe(101_400);
});
