import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { untilTick } from '../../../src/platform/runtime/tick.ts';

test('a wait of whole seconds ends on a whole second, and at most a timer’s error later than asked', async () => {
  const now = fc.integer({ min: 0, max: 1e9 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 3_600 }), now, (seconds, nowMs) => {
      const waitMs = untilTick(seconds * 1_000, nowMs);
      expect((nowMs + waitMs) % 1_000).toBe(0);
      expect(waitMs).toBeLessThanOrEqual(seconds * 1_000 + 2);
      expect(waitMs).toBeGreaterThan((seconds - 1) * 1_000);
    }),
  );
});

test('a timer that fired just before its tick does not run twice', () => {
  expect(untilTick(1_000, 4_999.2)).toBe(1_001);
});

test('other waits are exact', () => {
  expect([300, 1_750].map((waitMs) => untilTick(waitMs, 4_321))).toEqual([300, 1_750]);
});
