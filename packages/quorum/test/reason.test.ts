/** An open incident whose failures change in kind. */
import { expect, test } from 'vitest';
import { initialState, step } from '../src/index.ts';

const members = ['ap', 'eu', 'us'].map((region) => ({ region, group: region }));
const policy = {
  quorum: 'majority',
  confirmRounds: 2,
  confirmAfterMs: 5_000,
  recoverRounds: 2,
  partialOpens: false,
};

/** One round a minute, with one letter for each region's kind of failure. Returns the minutes of new reasons. */
function newReasons(rounds: readonly string[]): number[] {
  let state = initialState(1, { policy, mode: 'all', jobMs: 1_000, settleMs: 0, lingerMs: 0 });
  return rounds.flatMap((kinds, minute) => {
    const [at, round] = [minute * 60_000, `r${minute}`];
    const votes = members.map(({ region }, i) => {
      return {
        agent: region,
        region,
        vote: 'down',
        slow: false,
        failure: kinds.charAt(i),
      } as const;
    });
    const asked = step(state, { type: 'round.due', at, round, members });
    const decided = step(asked.state, { type: 'votes', at, round, votes });
    // As after a restart.
    state = JSON.parse(JSON.stringify(decided.state)) as typeof state;
    return decided.effects.some(({ type }) => type === 'incident.reason') ? [minute] : [];
  });
}

const times = (count: number, ...rounds: string[]): string[] =>
  Array.from({ length: count }, () => rounds).flat();

test.each([
  ['is reported once, by its second round', ['sss', 'sss', ...times(5, 'eee')], [3]],
  ['needs most regions', ['sss', 'sss', ...times(5, 'sse'), ...times(5, 'tex')], []],
  ['is ignored if it passes', ['sss', 'sss', 'eee', 'sss', 'eee', 'sss'], []],
  ['is not repeated when two alternate', times(10, 'sss', 'sss', 'eee', 'eee'), [3]],
  [
    'is reported again if it returns for ten minutes',
    ['sss', 'sss', 'eee', 'eee', ...times(12, 'sss')],
    [3, 14],
  ],
])('a new reason %s', (_name, rounds, minutes) => {
  expect(newReasons(rounds)).toEqual(minutes);
});
