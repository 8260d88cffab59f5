import { expect, test } from 'vitest';
import { yieldToChecks } from '../../../src/platform/runtime/yield.ts';

test('background work waits exactly until checks have caught up', async () => {
  const lags = [900, 501, 500, 900];
  await yieldToChecks(() => lags.shift() ?? 0, Infinity);
  expect(lags).toEqual([900]);
});

test('background work continues after the limit if checks stay late', async () => {
  const startedAt = performance.now();
  await yieldToChecks(() => 900, 60);
  expect(performance.now() - startedAt).toBeGreaterThanOrEqual(60);
});
