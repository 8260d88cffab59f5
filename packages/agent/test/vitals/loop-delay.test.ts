import { expect, onTestFinished, test, vi } from 'vitest';
import { RESOLUTION_MS, watchLoopDelay } from '../../src/vitals/loop-delay.ts';

function stall(): Promise<void> {
  const end = performance.now() + 200;
  while (performance.now() < end);
  return Promise.resolve();
}

test('a stall during a probe counts at once, before any timer has run', async () => {
  const loopDelay = watchLoopDelay();
  await loopDelay.during(stall);
  expect(loopDelay.worstUs()).toBeGreaterThan(150_000);
  loopDelay.stop();
});

test('an earlier stall counts for a probe that was running then', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  let nowMs = 0;
  const loopDelay = watchLoopDelay({ monotonic: () => nowMs, wall: () => nowMs });
  const sampleAt = (atMs: number): void => {
    nowMs = atMs;
    vi.advanceTimersToNextTimer();
  };
  await loopDelay.during(() => Promise.resolve());
  sampleAt(RESOLUTION_MS + 200);
  expect(loopDelay.worstUs()).toBe(200_000);
  // Between probes, a sample is due each second.
  for (let i = 0; i < 3; i += 1) sampleAt(nowMs + 1_000);
  expect(loopDelay.worstUs()).toBe(0);
  expect(loopDelay.worstUs(0)).toBe(200_000);
  expect(loopDelay.worstUs(nowMs)).toBe(0);
  loopDelay.stop();
});

test('system suspend counts as delay', () => {
  const clocks = { now: 0, wallNow: 1_000_000 };
  const loopDelay = watchLoopDelay({ monotonic: () => clocks.now, wall: () => clocks.wallNow });
  expect(loopDelay.worstUs(0)).toBeLessThan(1_000_000);
  clocks.now += 100;
  clocks.wallNow += 30_100;
  expect(loopDelay.worstUs(0)).toBe(30_000_000);
  loopDelay.stop();
});
