import { expect, test } from 'vitest';
import { ianaZone } from '../../src/hosted/better-stack-zones.ts';

test.each([
  ['Berlin', '14:00'],
  ['Kyiv', '15:00'],
  ['Mumbai', '17:30'],
  ['Arizona', '05:00'],
  ['Mountain Time (US & Canada)', '06:00'],
  ['Canberra', '22:00'],
  ["Nuku'alofa", '01:00'],
  ['International Date Line West', '00:00'],
])('in %s, noon UTC in July is %s', (name, time) => {
  const options = { timeZone: ianaZone(name) ?? 'none', timeStyle: 'short' } as const;
  expect(new Date('2026-07-01T12:00Z').toLocaleTimeString('en-GB', options)).toBe(time);
});
