/** The schemas of instants, schedules and time zones. They stand apart from `time.ts`, which the console's first page loads. */
import Type from 'typebox';

/**
 * A timestamp in common notations: RFC 3339, with a space for the T, an offset without its colon
 * (`git log`, `date +%z`) or `UTC` for the Z.
 */
export const Instant = (description = 'RFC 3339, with Z or an offset.') =>
  Type.String({
    maxLength: 64,
    pattern: String.raw`^\d{4}-\d{2}-\d{2}[Tt ]\d{2}:\d{2}(:\d{2}([.,]\d+)?)? ?([Zz]|UTC|[+-]\d{2}(:?\d{2})?)$`,
    patternErrorMessage:
      'must be a real day and time with its zone, such as 2026-12-01T01:00:00Z or 2026-12-01 01:00 +01:00',
    description,
    examples: ['2026-12-01T01:00:00Z'],
  });

export const CronOf = (example: string) =>
  Type.String({
    pattern: String.raw`[\s\S]{9}`,
    patternErrorMessage: 'must have five fields, such as "0 0 * * *" for @daily',
    maxLength: 100,
    description: 'Five fields: minute, hour, day of the month, month, day of the week.',
    examples: [example],
  });

export const Timezone = Type.String({
  minLength: 1,
  maxLength: 64,
  description: 'An IANA time zone; daylight saving time is observed.',
  examples: ['Europe/Berlin'],
});
