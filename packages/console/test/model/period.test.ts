import { expect, test } from 'vitest';
import { gridOf } from '../../src/model/bars.ts';
import {
  linkPeriod,
  periodQuery,
  readPeriod,
  stepPeriod,
  widenPeriod,
} from '../../src/model/period.ts';

const at = (clock: string): number => Date.parse(`2026-03-12T${clock}Z`);
const NOW_MS = at('12:00:20');
const NIGHT = { fromMs: at('02:00'), toMs: at('03:00') };
const read = (query: string) => readPeriod(new URLSearchParams(query));

test('an address keeps its period, and a released one still has its range', () => {
  expect(read(linkPeriod('', NIGHT))).toEqual(NIGHT);
  expect(read('range=30d')).toBe('30d');
});

test.each([
  'range=constructor',
  'from=yesterday&to=today',
  'from=2026-03-12T03:00Z&to=2026-03-12T02:00Z',
  'from=2026-03-12T03:00Z',
])('%s names no period', (query) => {
  expect(read(query)).toBeNull();
});

test('a step back and a step forward return to the preset', () => {
  const earlier = stepPeriod('1h', -1, NOW_MS);
  expect(earlier).toEqual({ fromMs: at('10:01'), toMs: at('11:01') });
  expect(stepPeriod(earlier, 1, NOW_MS)).toBe('1h');
});

test('zooming out keeps the middle, and never passes the present', () => {
  expect(widenPeriod(NIGHT, NOW_MS)).toEqual({ fromMs: at('01:00'), toMs: at('04:00') });
  expect(widenPeriod(NIGHT, at('03:30'))).toEqual({ fromMs: at('00:30'), toMs: at('03:30') });
});

test('a preset has no end in the API, and dates get a grid that holds them', () => {
  expect(periodQuery('1h', NOW_MS)).toEqual({ from: '2026-03-12T11:00:20Z' });
  expect(gridOf(NIGHT, NOW_MS)).toMatchObject({ ...NIGHT, step: '1m', cells: 60 });
});
