import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SteadyClock } from '../src/steady-clock.ts';

/** A wall clock and a monotonic one that a test moves. */
function clocks(startMs = 1_700_000_000_000) {
  let wall = startMs;
  let monotonic = 5_000;
  let asleep = 0;
  let boot = 'first';
  const steady = new SteadyClock({
    wall: () => wall,
    monotonic: () => monotonic,
    uptime: () => monotonic + asleep,
    boot: () => boot,
  });
  return {
    steady,
    clock: () => steady.now(),
    suspend: (ms: number) => {
      wall += ms;
      asleep += ms;
    },
    reboot: () => (boot = 'second'),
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

test('never goes back, whatever the wall clock does', async () => {
  const move = fc.tuple(
    fc.constantFrom('pass', 'step' as const),
    fc.integer({ min: -900_000, max: 900_000 }),
  );
  await fc.assert(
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
  const { clock, suspend, wall } = clocks();
  suspend(8 * 3_600_000);
  expect(clock()).toBe(wall());
});

test.each([-3_600_000, 250_000_000_000])('reports a step of %d ms, and does not follow', (ms) => {
  const { steady, clock, pass, step, suspend } = clocks();
  const before = clock();
  step(ms);
  pass(600_000);
  expect([clock() - before, steady.stepMs]).toEqual([600_000, ms]);
  suspend(600_000);
  expect([clock() - before, steady.stepMs]).toEqual([1_200_000, ms]);
  step(-ms);
  expect([clock() - before, steady.stepMs]).toEqual([1_200_000, 0]);
});

test('an anchor gives the time until the next boot', () => {
  const { steady, pass, step, reboot } = clocks();
  const anchor = steady.anchor();
  step(1e11);
  pass(7_000);
  expect(steady.reckon(anchor)).toBe(anchor.atMs + 7_000);
  reboot();
  expect(steady.reckon(anchor)).toBeNull();
});
