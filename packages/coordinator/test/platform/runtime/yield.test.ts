import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { PromiseCache } from '../../../src/platform/runtime/promise-cache.ts';
import { mapInSlices, runUrgently } from '../../../src/platform/runtime/yield.ts';

/** Longer than a slice. */
function holdThread(): void {
  const endsAt = performance.now() + 6;
  while (performance.now() < endsAt);
}

test('however many requests have long work, a turn of the event loop runs one slice of it', async () => {
  let turn = 0;
  const step = (): number => {
    holdThread();
    return turn;
  };
  const work = Promise.all(Array.from({ length: 8 }, () => mapInSlices([1, 2, 3], step)));
  while ((await Promise.race([work, nextTurn(null)])) === null) turn += 1;
  // Each may take its first step at once.
  const turns = (await work).flatMap((own) => own.slice(1));
  expect(new Set(turns).size).toBe(16);
});

test('urgent work does not wait for a slice at each of its round trips, and long work still ends', async () => {
  const TRIPS = 100;
  let slices = 0;
  const long = mapInSlices(Array.from({ length: TRIPS }), () => {
    holdThread();
    slices += 1;
  });
  await runUrgently(async () => {
    for (let trip = 0; trip < TRIPS; trip += 1) await nextTurn();
    expect(slices).toBeLessThan(TRIPS / 2);
    await long;
  });
  expect(slices).toBe(TRIPS);
});

test('callers share a value that takes longer to make than it is kept', async () => {
  const cache = new PromiseCache<number>(1, 10);
  let made = 0;
  const make = () => nextTurn((made += 1));
  expect(await Promise.all([cache.get('', 0, make), cache.get('', 50, make)])).toEqual([1, 1]);
  expect(await cache.get('', 50, make)).toBe(2);
});
