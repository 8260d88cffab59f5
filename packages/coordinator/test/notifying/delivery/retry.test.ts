import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { retryInSeconds } from '../../../src/recipients/channels/delivery-backoff.ts';

const failed = (
  retryAfterSeconds: number | null = null,
  retry: 'soon' | 'slowly' | 'unconfirmed' | 'never' = 'soon',
) => ({ ok: false, retry, retryAfterSeconds, error: 'x' }) as const;

test('backs off exponentially with jitter, up to ten minutes', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 439 }), (attempts) => {
      const full = Math.min(600, 2 * 2 ** (attempts - 1));
      const seconds = retryInSeconds(attempts, failed())!;
      expect(seconds).toBeGreaterThanOrEqual(full / 2);
      expect(seconds).toBeLessThanOrEqual(full);
    }),
  );
});

test("honours the receiver's delay, up to an hour", () => {
  expect(retryInSeconds(1, failed(90))).toBe(90);
  expect(retryInSeconds(1, failed(999_999))).toBe(3_600);
  expect(retryInSeconds(1, failed(0))).toBeGreaterThanOrEqual(1);
});

test('gives up on permanent failures, and after about three days', () => {
  expect(retryInSeconds(1, failed(null, 'never'))).toBeNull();
  expect(retryInSeconds(440, failed())).toBeNull();
  const total = Array.from({ length: 439 }, (_, i) => retryInSeconds(i + 1, failed())!);
  const days = total.reduce((sum, seconds) => sum + seconds, 0) / 86_400;
  expect(days).toBeGreaterThan(1.5);
  expect(days).toBeLessThan(4);
});

test('retries permanent-looking failures soon at first, then less and less often', () => {
  const refused = failed(null, 'slowly');
  expect(retryInSeconds(3, refused)).toBeLessThanOrEqual(8);
  expect(retryInSeconds(4, refused)).toBeGreaterThanOrEqual(30);
  expect(retryInSeconds(100, refused)).toBeNull();
  const total = Array.from({ length: 99 }, (_, i) => retryInSeconds(i + 1, refused)!);
  const days = total.reduce((sum, seconds) => sum + seconds, 0) / 86_400;
  expect(days).toBeGreaterThan(1.5);
  expect(days).toBeLessThan(4.5);
});

test('repeats what was sent but not confirmed twice, however many attempts never connected', () => {
  const delays = [0, 1, 2].map((copies) => retryInSeconds(50, failed(null, 'unconfirmed'), copies));
  expect(delays).toEqual([120, 1_800, null]);
});
