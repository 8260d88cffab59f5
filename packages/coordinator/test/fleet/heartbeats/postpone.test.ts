/** Deadlines after the coordinator was frozen from second 100 to 130. */
import { expect, test } from 'vitest';
import { postpone } from '../../../src/fleet/heartbeats/expected.ts';

test.each([
  ['a frequent job whose ping may be lost gets until its next', 60, 120, 200],
  ['a job that was not due gains only the gap', 60, 155, 185],
  ['a daily job gains only the gap', 86_400, 120, 150],
  ['a job that was late stays late', 60, 90, 90],
])('%s', (_name, period, due, after) => {
  const gap = { fromMs: 100_000, toMs: 130_000, restart: false };
  expect(postpone({ periodMs: period * 1_000, graceMs: 10_000 }, due * 1_000, gap)).toBe(
    after * 1_000,
  );
});
