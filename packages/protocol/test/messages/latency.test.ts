import { expect, test } from 'vitest';
import {
  Finding,
  describeDelays,
  leastLatencyUsOf,
  listShownSteps,
  longestLatencyUsOf,
  longestPhasesOf,
  parserOf,
  wasAgentBusy,
  type Result,
} from '../../src/index.ts';

const took = (us: number) => ({
  resolveUs: null,
  connectUs: 100,
  tlsUs: null,
  processingUs: us - 100,
  transferUs: 0,
  totalUs: us,
});
const bounds = (leastUs: number, mostUs: number) => ({ least: took(leastUs), most: took(mostUs) });
const resultOf = (us: number, finding: Finding | null, more = {}) =>
  ({
    v: 2,
    phases: took(us),
    response: null,
    selfCheck: { loopDelayUs: 70_000 },
    ...(finding && { findings: [finding] }),
    ...more,
  }) as Result;

test.each([
  [13_000, 13_000, false],
  [13_000, 20_000, false],
  [13_000, 90_000, true],
  [800_000, 870_000, false],
  [800_000, 900_000, true],
])('a check of %i to %i us has both times', (leastUs, mostUs, isBusy) => {
  const result = resultOf(leastUs, describeDelays([bounds(leastUs, mostUs)]));
  expect(leastLatencyUsOf(result)).toBe(leastUs);
  expect(longestPhasesOf(result)).toEqual(took(mostUs));
  expect(wasAgentBusy(result)).toBe(isBusy);
});

test('the longest times of the most steps fit one finding', () => {
  const each = Array.from({ length: 64 }, (_, i) => bounds(1_000, 100_000_000 + i));
  const finding = describeDelays([bounds(64_000, 64_000), ...each]);
  expect(parserOf(Finding).check(finding)).toBe(true);
  const steps = each.map(({ least }) => ({ phases: least }));
  const shown = listShownSteps(resultOf(64_000, finding, { steps }));
  expect(shown.map(({ phases }) => phases)).toEqual(each.map(({ most }) => most));
});

test.each([
  ['a mark of 0.11.0', {}, 83_000],
  ['a mark of 0.11.0 on some steps', { steps: ['0'] }, 13_000],
  ['a delay that is no number', { us: ['-5 NaN'] }, 13_000],
])('a result with %s has a time', (_, values, us) => {
  expect(longestLatencyUsOf(resultOf(13_000, { code: 'mistimed', detail: '', values }))).toBe(us);
});
