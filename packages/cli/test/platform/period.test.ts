import { expect, onTestFinished, test, vi } from 'vitest';
import { periodQuery } from '../../src/platform/input/times.ts';

const local = (day: number, hour: number, minute = 0): string =>
  new Date(2026, 0, day, hour, minute).toISOString();
const NOW_MS = Date.parse(local(20, 9));

test.each([
  [{ from: '02:00', to: '03:00' }, local(20, 2), local(20, 3)],
  [{ from: '23:00', to: '1:30' }, local(19, 23), local(20, 1, 30)],
  [{ from: '14:00', to: '15:00' }, local(19, 14), local(19, 15)],
  [{ from: '08:00', to: '10:00' }, local(20, 8), local(20, 10)],
  [{ from: '2d', to: '90m' }, local(18, 9), local(20, 7, 30)],
  [{ from: '02:00', to: local(5, 3) }, local(5, 2), local(5, 3)],
  [{ from: '2026-01-05' }, '2026-01-05T00:00:00.000Z', undefined],
  [
    { from: '2026-01-05', to: '2026-01-05' },
    '2026-01-05T00:00:00.000Z',
    '2026-01-06T00:00:00.000Z',
  ],
  [{ to: '2026-01-05T00:00Z' }, undefined, '2026-01-05T00:00:00.000Z'],
  [{ from: '02:00', to: '02:00' }, local(20, 2), local(21, 2)],
])('%j is read at 09:00', (options, from, to) => {
  expect(periodQuery(options, NOW_MS)).toEqual({ from, to });
});

test.each(['25:00', 'yesterday', '0d'])('%s is refused', (from) => {
  expect(() => periodQuery({ from }, NOW_MS)).toThrow('neither a day nor a time');
});

test.each([
  ['1h', '2h'],
  ['1h', '60m'],
  ['2026-01-06', '2026-01-05'],
])('--from %s --to %s holds no time, and is refused', (from, to) => {
  expect(() => periodQuery({ from, to }, NOW_MS)).toThrow(`is not before --to ${to}`);
});

test('the hour that summer time skips is not read as a day', () => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  onTestFinished(() => void vi.unstubAllEnvs());
  const morningMs = Date.parse('2026-03-29T09:00+02:00');
  expect(() => periodQuery({ from: '02:00', to: '03:00' }, morningMs)).toThrow('is not before');
  expect(periodQuery({ from: '01:00', to: '04:00' }, morningMs)).toEqual({
    from: '2026-03-29T00:00:00.000Z',
    to: '2026-03-29T02:00:00.000Z',
  });
});
