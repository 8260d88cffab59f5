/** Many requests fail, although the target is not down. */
import { expect, test } from 'vitest';
import { buildConfig, Monitor } from './monitor.ts';

const [UP, RETRIED, PARTIAL, DOWN] = ['up up up', 'retried up up', 'down up up', 'down down down'];
const repeat = (count: number, answers: string): string[] =>
  Array.from({ length: count }, () => answers);
const FULL = repeat(4, RETRIED);
const play = (...rounds: string[]): Monitor => new Monitor({ lookMs: 2_000 }).play(...rounds);

test.each([
  ['a retry that passes adds 12', [RETRIED], 12, false],
  ['an outage counts once, when it passes', [DOWN, DOWN, UP], 12, false],
  ['a region that always fails does not count', [PARTIAL, PARTIAL], 0, false],
  ['each `up` takes 1 off', [RETRIED, 'up up abstain'], 10, false],
  ['four passed failures raise the warning', FULL, 46, true],
  ['the warning lasts while the score falls', [...FULL, UP], 43, true],
  ['the warning ends at 0, also beside a dead region', [...FULL, ...repeat(23, PARTIAL)], 0, false],
])('%s', (_, rounds, score, on) => {
  expect(play(...rounds).state.intermittent).toMatchObject({ score, on });
});

test.each([
  ['follows a failure that has passed', [RETRIED], 2],
  ['is needless once the warning is raised', FULL, null],
  ['is needless for a region that always fails', [PARTIAL, PARTIAL], null],
  ['is not sent to a target that is down', [RETRIED, DOWN, DOWN], null],
  ['is not sent to a target that turns regions away', [RETRIED, 'up up blocked'], null],
])('an extra round %s', (_, rounds, wantsAt) => {
  expect(play(...rounds).wantsAt).toBe(wantsAt);
});

test.each([
  ['all regions while it lasts', [], 'a b c'],
  ['one region once it is over', repeat(4, UP), 'a'],
  ['one region while the target turns them away', ['blocked blocked blocked'], 'a'],
])('a suspicion asks %s', (_, rounds, asked) => {
  const monitor = new Monitor({ lookMs: 2_000, mode: 'rotate' }).play(RETRIED, ...rounds);
  expect(monitor.open(100).asked).toBe(asked);
});

test('a suspicion asks one region while its host has no turn free, and a failure all of them', () => {
  const askedAfter = (round: string) =>
    new Monitor({ lookMs: 2_000, mode: 'rotate' })
      .play(RETRIED, round)
      .open(100, { isSparing: true }).asked;
  expect([UP, DOWN].map(askedAfter)).toEqual(['a', 'a b c']);
});

test('the warning ends when it is switched off', () => {
  expect(
    play(...FULL)
      .edit({ config: buildConfig({}) })
      .play(UP).state.intermittent,
  ).toBeUndefined();
});
