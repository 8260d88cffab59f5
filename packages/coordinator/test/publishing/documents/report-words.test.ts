/** The numbers and dates of a report. */
import { expect, test } from 'vitest';
import { readCalendar } from '../../../src/publishing/documents/report/calendar.ts';
import { showUptime } from '../../../src/publishing/documents/report/words.ts';
import { periodOfMonth } from '../../../src/publishing/reports/period.ts';

const timezone = 'Europe/Berlin';
// The clocks change on 29 March.
const MARCH = periodOfMonth('2026-03', Infinity, timezone);
const MAY = periodOfMonth('2026-05', Infinity, timezone);

test.for([
  [999_999, null, '99.99 %'],
  [999_949, 999_950, '99.994 %'],
  [999_950, 999_950, '99.995 %'],
  [1_000_000, 999_000, '100 %'],
] as const)('an uptime of %i is never rounded across its target', ([ppm, targetPpm, text]) => {
  expect(showUptime(ppm, targetPpm)).toBe(text);
});

test('a calendar follows the clocks, and has months for a long period', () => {
  const hours = readCalendar(MARCH, timezone).slots.map(
    ({ fromMs, toMs }) => (toMs - fromMs) / 3_600_000,
  );
  expect(hours).toEqual(Array<number>(31).fill(24).with(28, 23));
  const year = readCalendar({ fromMs: Date.UTC(2025, 6), toMs: Date.UTC(2026, 6) }, 'UTC');
  expect([year.period, year.slots.length]).toEqual(['1 July 2025 to 30 June 2026', 12]);
  const part = readCalendar(
    { fromMs: MAY.fromMs, toMs: Date.parse('2026-05-09T10:20:30Z') },
    timezone,
  );
  expect(part.dates).toBe('1 May, 00:00 to 9 May, 12:20, Europe/Berlin time');
});
