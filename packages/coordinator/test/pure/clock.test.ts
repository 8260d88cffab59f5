import fc from 'fast-check';
import { expect, test } from 'vitest';
import { createClock } from '../../src/runtime/clock.ts';

/** A wall clock and a monotonic one that a test moves. */
function clocks(startMs = 1_700_000_000_000) {
  let wall = startMs;
  let monotonic = 5_000;
  const clock = createClock(
    () => wall,
    () => monotonic,
  );
  return {
    clock,
    /** Time passes for both. */
    pass: (ms: number) => {
      wall += ms;
      monotonic += ms;
    },
    /** Steps the wall clock. */
    step: (ms: number) => (wall += ms),
    wall: () => wall,
  };
}

test('follows the wall clock', () => {
  const { clock, pass, wall } = clocks();
  pass(12_345);
  expect(clock()).toBe(wall());
});

test('never goes back, whatever the wall clock does', () => {
  const move = fc.tuple(
    fc.constantFrom('pass', 'step' as const),
    fc.integer({ min: -900_000, max: 900_000 }),
  );
  fc.assert(
    fc.property(fc.array(move), (moves) => {
      const { clock, pass, step } = clocks();
      let last = clock();
      for (const [kind, ms] of moves) {
        if (kind === 'pass') pass(Math.abs(ms));
        else step(ms);
        const now = clock();
        expect(now).toBeGreaterThanOrEqual(last);
        last = now;
      }
    }),
  );
});

test('slews a small step by at most 10%', () => {
  const { clock, pass, step, wall } = clocks();
  const before = clock();
  step(5_000);
  pass(10_000);
  expect(clock() - before).toBe(11_000);
  for (let i = 0; i < 5; i++) {
    pass(10_000);
    clock();
  }
  expect(clock()).toBe(wall());
});

test('catches up immediately after a suspend', () => {
  const { clock, step, wall } = clocks();
  step(8 * 3_600_000);
  expect(clock()).toBe(wall());
});

test('converges within twenty minutes after a ten-minute step back', () => {
  const { clock, pass, step, wall } = clocks();
  step(-600_000);
  for (let minute = 0; minute < 20; minute++) {
    pass(60_000);
    clock();
  }
  expect(clock()).toBe(wall());
});
