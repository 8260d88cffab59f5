/** Formatting of durations and percentages. */
import { expect, test } from 'vitest';
import { formatSpan, percentOf } from '../../src/index.ts';

test.each([
  [0, '0 s'],
  [-5_000, '0 s'],
  [499, '0 s'],
  [59_600, '1 min'],
  [3_900_000, '1 h 5 min'],
  [3_605_000, '1 h'],
  [86_400_000 + 300_000, '1 d'],
  [4 * 86_400_000 + 3 * 3_600_000 + 59_000, '4 d 3 h'],
])('a span of %d ms is %s', (ms, words) => {
  expect(formatSpan(ms)).toBe(words);
});

test.each([
  [1, 3, 100],
  [0, 3, 0],
  // Floating-point error is not a miss, but a near miss is.
  [0.29, 3, 29],
  [0.99999999, 3, 99.999],
  [1 - 1e-12, 2, 99.99],
  [0.999956, 3, 99.995],
])('%d with %d digits is %d %%', (share, digits, percent) => {
  expect(percentOf(share, digits)).toBe(percent);
});
