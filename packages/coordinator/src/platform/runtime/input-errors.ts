/** Errors and input checks that many routes share. */
import { TrustMonitorError } from '@trustmonitor/protocol';

/** `what` names the resource: `monitor checkout`. */
export const notFound = (what: string, hint?: string) =>
  new TrustMonitorError('not_found', `there is no ${what}`, { hint });

/** Returns the value, or throws `not_found`. */
export function found<T>(value: T | null | undefined, what: string, hint?: string): T {
  if (value === null || value === undefined) throw notFound(what, hint);
  return value;
}

export const invalidInput = (where: string, message: string, hint?: string) =>
  new TrustMonitorError('input.invalid', message, { where, hint });

export function requireSameId(inBody: string | undefined, inPath: string, hint?: string): void {
  if (inBody === undefined || inBody === inPath) return;
  throw invalidInput('/id', `/id is ${inBody}, the path says ${inPath}`, hint);
}

export function requireInstant(text: string, pointer: string): Date {
  const date = new Date(text);
  // 31 February would be taken for 3 March.
  if (!Number.isNaN(date.getTime()) && date.toISOString().startsWith(text.slice(0, 19))) {
    return date;
  }
  throw invalidInput(pointer, `${pointer} ${text} is not a time`);
}
