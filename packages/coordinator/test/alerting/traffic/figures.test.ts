import { TRAFFIC_STEP_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { describeBroken } from '../../../src/alerting/traffic/figures.ts';

const STEP = {
  stage: 'stable',
  errors: 0,
  clientErrors: 0,
  unread: 0,
  totalUs: 0,
  buckets: [],
  counts: [],
  saturationPpm: null,
  steps: 1,
};

test.each([
  ['only the step in which the agent died is left', '>', [10], null],
  ['the agent has just started', '>', [1, 100, 100], null],
  ['all requests came in one burst', '>', [600, 0, 0, 0, 0, 0], null],
  ['users stay away', '>', [100, 100, 100, 100, 0, 0], '> 500, but it is 400 a minute'],
  ['a part of a step is already too much', '<', [100], '< 500, but it is 600 a minute'],
] as const)('a limit on requests when %s', (_story, op, counts, words) => {
  const rows = counts.map((requests, i) => ({
    ...STEP,
    requests,
    at: new Date(i * TRAFFIC_STEP_MS),
  }));
  expect(describeBroken({ subject: 'requests', op, value: 500 }, rows)).toBe(
    words && `traffic.requests ${words}`,
  );
});
