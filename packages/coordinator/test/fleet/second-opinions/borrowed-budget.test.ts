import { HOUR_MS } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Budget } from '../../../src/fleet/second-opinions/budget.ts';
import { readBorrowedSettings } from '../../../src/fleet/second-opinions/settings.ts';

test('no hour takes the whole allowance, whatever is asked', async () => {
  const burst = fc.tuple(fc.nat({ max: 600_000 }), fc.nat({ max: 100 }), fc.boolean());
  await fc.assert(
    fc.property(fc.array(burst, { maxLength: 60, size: 'max' }), (bursts) => {
      let nowMs = 0;
      const budget = new Budget(250, () => nowMs);
      const taken: number[] = [];
      for (const [afterMs, count, isFirstLook] of bursts) {
        nowMs += afterMs;
        for (let i = 0; i < count; i += 1) if (budget.take(2, isFirstLook)) taken.push(nowMs);
        expect(taken.filter((atMs) => atMs >= nowMs - HOUR_MS).length * 2).toBeLessThanOrEqual(225);
      }
    }),
  );
});

test('repeated looks leave enough for nineteen new failures', () => {
  const budget = new Budget(250, () => 0);
  while (budget.take(2, false));
  expect(Math.floor(budget.left / 2)).toBe(19);
  expect(budget.take(2, true)).toBe(true);
});

test('it rests until the reset when others have used most of the allowance', () => {
  let nowMs = 0;
  const budget = new Budget(250, () => nowMs);
  budget.follow({ limit: 250, remaining: 20, resetMs: 600_000 });
  expect(budget.take(2, true)).toBe(false);
  nowMs = 600_000;
  expect(budget.take(2, true)).toBe(true);
});

test.each([1, Infinity])('neither a limit of %d nor a clock that is set back ends it', (limit) => {
  let nowMs = 1_000 * HOUR_MS;
  const budget = new Budget(250, () => nowMs);
  budget.follow({ limit, remaining: 0, resetMs: 600_000 });
  nowMs = 0;
  expect(budget.left).toBe(75);
});

test('Globalping is left to the API unless its setting says on or off', () => {
  expect(readBorrowedSettings({}).globalping).toBeNull();
  expect(readBorrowedSettings({ TM_GLOBALPING: 'on' }).globalping).toBe(true);
  expect(() => readBorrowedSettings({ TM_GLOBALPING: 'yes' })).toThrow('not on or off');
  expect(() => readBorrowedSettings({ TM_BORROWED_TARGETS: 'http://a/' })).toThrow('not a network');
});
