import { expect, test } from 'vitest';
import { usersFound } from '../../src/index.ts';

const MINUTE = 60_000;
const of = (requests: number, errors: number, spanMs = MINUTE) => ({ requests, errors, spanMs });
const usual = of(30_000, 30, 30 * MINUTE);

test.each([
  [of(1_000, 1), usual, 'Users are not affected: 0.1 % of 1000 requests failed, as before'],
  [of(1_000, 400), usual, 'Users are affected: 40 % of 1000 requests failed, 0.1 % before'],
  [of(20, 4), usual, 'Users are affected: 20 requests arrive, usually 1000 a minute'],
  [of(3, 0), usual, 'Users are affected: 3 requests arrive, usually 1000 a minute'],
  [of(3, 3), of(60, 0, 30 * MINUTE), null],
  [of(0, 0, 0), usual, null],
  [of(500, 0), of(0, 0, 0), null],
])('%o after %o', (during, before, expected) => {
  expect(usersFound(during, before)?.detail ?? null).toBe(expected);
});
