/** Errors and input checks that many routes share. */
import { aboutField, type ErrorText, TrustMonitorError } from '@trustmonitor/protocol';

/** `what` names the resource: `monitor checkout`. */
export const notFound = (what: string, hint?: string) =>
  new TrustMonitorError('not_found', `there is no ${what}`, { hint });

/** Returns the value, or throws `not_found`. */
export function found<T>(value: T | null | undefined, what: string, hint?: string): T {
  if (value === null || value === undefined) throw notFound(what, hint);
  return value;
}

export const invalidInput = (where: string, message: ErrorText, hint?: string) =>
  new TrustMonitorError('input.invalid', message, { where, hint });

export function requireSameId(inBody: string | undefined, inPath: string): void {
  if (inBody === undefined || inBody === inPath) return;
  const hint = 'An id cannot be changed: create a new one and delete the old one.';
  throw invalidInput('/id', aboutField('/id', `is ${inBody}, the path says ${inPath}`), hint);
}
