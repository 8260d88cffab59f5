/** Days on which a route's hours begin and end around a change of the clocks. */
import type { Day } from './setup.ts';

/** Berlin's clocks change at 01:00 UTC. The times in UTC are worked out by hand. */
const write = (
  date: string,
  [from, to]: [string, string],
  [fromUtc, untilUtc]: [string, string],
  day: 'sat' | 'sun' = 'sun',
): Day => ({
  rule: { hours: [{ days: [day], from, to }], timezone: 'Europe/Berlin' },
  startMs: Date.parse(`${date}T00:40Z`),
  fromMs: Date.parse(`${date}T${fromUtc}Z`),
  untilMs: Date.parse(`${date}T${untilUtc}Z`),
});
export const DAYS = {
  'in winter': write('2026-01-11', ['01:50', '02:10'], ['00:50', '01:10']),
  'that begin before midnight': write('2026-01-11', ['18:00', '02:10'], ['00:00', '01:10'], 'sat'),
  'that last through the skipped hour': write('2026-03-29', ['01:50', '03:10'], ['00:50', '01:10']),
  'that end in the skipped hour': write('2026-03-29', ['01:00', '02:05'], ['00:00', '01:05']),
  'that begin in the repeated hour': write('2026-10-25', ['02:50', '03:05'], ['00:50', '02:05']),
  'that end in the repeated hour': write('2026-10-25', ['02:00', '02:50'], ['00:00', '00:50']),
};
