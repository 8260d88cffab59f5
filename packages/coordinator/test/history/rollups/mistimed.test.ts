import { expect, test } from 'vitest';
import { countFailures } from '../../../src/platform/store/latency.ts';
import { sumMinute } from '../../../src/history/rollups/sums.ts';

function roundOf(totalMs: number, loopDelayMs: number) {
  const result = {
    agent: 'eu-1',
    region: 'eu',
    final: true,
    outcome: 'up',
    failure: null,
    response: null,
    phases: { totalUs: totalMs * 1_000 },
    selfCheck: { loopDelayUs: loopDelayMs * 1_000 },
  };
  return {
    round: { verdict: 'up', votes: [] },
    results: [{ leaf: JSON.stringify(result), counted: true }],
  } as never;
}

test('an answer that its agent was too busy to time is up, and has no latency', () => {
  const [region] = sumMinute([roundOf(20, 5), roundOf(300, 200), roundOf(2_000, 200)]).regions;
  expect(region).toMatchObject({
    up: 3,
    totalUs: 2_020_000,
    counts: [1, 1],
    failures: { agent_overloaded: 1 },
  });
});

test.each([
  [{ down: 0, abstain: 0, failures: { agent_overloaded: 3 } }, {}],
  [{ down: 2, abstain: 0, failures: { agent_overloaded: 3, http_500: 2 } }, { http_500: 2 }],
  [
    { down: 0, abstain: 2, failures: { agent_overloaded: 3, job_late: 1 } },
    { agent_overloaded: 1, job_late: 1 },
  ],
])('a time that is left out is no failure to users: %j', (counts, shown) => {
  expect(countFailures(counts)).toEqual(shown);
});
