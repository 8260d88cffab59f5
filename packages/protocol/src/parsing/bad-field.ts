/** What every input's reader needs: errors about one field, durations and time zones. */
import Type from 'typebox';
import { TrustMonitorError, type FieldError } from '../errors.ts';
import { aboutField } from '../error-text.ts';

export const DurationInput = Type.Union(
  [Type.String({ maxLength: 32 }), Type.Number({ minimum: 0 })],
  { description: 'A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.' },
);

export function badField(
  pointer: string,
  detail: string,
  kind?: FieldError['kind'],
): TrustMonitorError {
  return new TrustMonitorError('input.invalid', aboutField(pointer, detail), {
    where: pointer,
    fields: [{ pointer, detail, ...(kind === undefined ? {} : { kind }) }],
  });
}

/** The error for a field that is optional in the schema, but required here. */
export function missing(pointer: string, detail: string): TrustMonitorError {
  return badField(pointer, detail, 'missing');
}

/** Throws for the first of these top-level fields that is set. */
export function refuseFields<T>(
  input: T,
  names: readonly (keyof T & string)[],
  detail: string,
): void {
  const name = names.find((one) => input[one] !== undefined);
  if (name !== undefined) throw badField(`/${name}`, detail);
}

export function requireTimezone(timeZone: string | undefined, pointer: string): void {
  if (timeZone === undefined) return;
  try {
    new Intl.DateTimeFormat('en', { timeZone });
  } catch {
    throw badField(pointer, 'is not an IANA time zone, such as Europe/Berlin');
  }
}
