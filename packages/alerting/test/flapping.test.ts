import { expect, test } from 'vitest';
import { detectFlapping, settleFlapping, type FlapRule } from '../src/flapping.ts';

const RULE: FlapRule = { threshold: 3, windowMs: 100, stableForMs: 50 };
const at = (...timesMs: number[]) => timesMs.map((atMs) => ({ atMs }));

test.for([
  { timesMs: [50, 100], wasFlapping: false, keptMs: [50, 100], isFlapping: false },
  { timesMs: [1, 50, 100], wasFlapping: false, keptMs: [1, 50, 100], isFlapping: true },
  { timesMs: [0, 50, 100], wasFlapping: false, keptMs: [50, 100], isFlapping: false },
  { timesMs: [1, 2, 50, 100], wasFlapping: false, keptMs: [2, 50, 100], isFlapping: true },
  { timesMs: [0, 100], wasFlapping: true, keptMs: [100], isFlapping: true },
])(
  'changes at $timesMs: flapping is $isFlapping',
  ({ timesMs, wasFlapping, keptMs, isFlapping }) => {
    const before = { changes: at(...timesMs), isFlapping: wasFlapping };
    expect(detectFlapping(RULE, before, 100)).toEqual({ changes: at(...keptMs), isFlapping });
  },
);

test('flapping ends after the stable time, and its changes count no more', () => {
  const flapping = { changes: at(1, 2, 3), isFlapping: true };
  expect(settleFlapping(RULE, flapping, { stableSinceMs: 3, atMs: 52 })).toBe(flapping);
  expect(settleFlapping(RULE, flapping, { stableSinceMs: 3, atMs: 53 })).toEqual({
    changes: [],
    isFlapping: false,
  });
});

test('a subject that is not flapping keeps its changes while it is stable', () => {
  const stable = { changes: at(1, 2), isFlapping: false };
  expect(settleFlapping(RULE, stable, { stableSinceMs: 2, atMs: 60 })).toBe(stable);
});
