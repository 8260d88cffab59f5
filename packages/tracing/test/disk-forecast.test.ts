import { expect, test } from 'vitest';
import { DiskForecast } from '../src/disk-forecast.ts';

const GB = 1024 ** 3;
const DAY_MS = 86_400_000;

/** In how many days it is full, after `days` of samples. */
function forecast(days: number, freeGb: (day: number) => number): number {
  const disk = new DiskForecast();
  for (let atMs = 0; atMs <= days * DAY_MS; atMs += 300_000) {
    disk.note(atMs, freeGb(atMs / DAY_MS) * GB);
  }
  return (disk.predict(Infinity)?.fullInMs ?? Infinity) / DAY_MS;
}

test('a steady rate gives the time that is left', () => {
  expect(forecast(1, (day) => 7 - day)).toBeCloseTo(6);
  expect(forecast(0.1, (day) => 10 - 20 * day)).toBeCloseTo(0.4, 1);
  expect(forecast(0.02, (day) => 10 - 200 * day)).toBeCloseTo(0.03, 2);
});

test('a busy hour and a half says nothing about tomorrow', () => {
  expect(forecast(0.065, (day) => 77 - 100 * day)).toBe(Infinity);
});

test('a trend that has ended is none', () => {
  expect(forecast(0.1, (day) => 77 - 200 * Math.min(day, 0.065))).toBe(Infinity);
});

test('one large copy is no rate', () => {
  expect(forecast(1, (day) => (day < 0.99 ? 50 : 5))).toBe(Infinity);
});

test('a busy quarter of an hour says nothing about next week', () => {
  expect(forecast(1, (day) => 100 - 20 * Math.max(0, day - 0.985))).toBeGreaterThan(7);
});

test('space that retention frees each day counts', () => {
  expect(forecast(4.5, (day) => 4 - (day % 1))).toBeGreaterThan(14);
  expect(forecast(4.5, (day) => 6 - (day % 1) - day / 2)).toBeCloseTo(6.5, 0);
});
