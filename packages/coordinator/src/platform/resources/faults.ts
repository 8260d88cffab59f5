/** Collects the errors of a plan, so that all are reported together. */
import {
  faultAt,
  isTrustMonitorError,
  TrustMonitorError,
  type FieldError,
} from '@trustmonitor/protocol';

/** The error's fields, below the pointer `prefix`. */
function faultsOf(error: TrustMonitorError, prefix: string): FieldError[] {
  const hint = error.hint === undefined ? '' : `. ${error.hint}`;
  if (error.fields.length === 0) {
    return [faultAt(prefix + (error.where ?? ''), [...error.parts, hint])];
  }
  return error.fields.map(({ pointer, detail, parts }) =>
    faultAt(prefix + pointer, [...(parts ?? [detail]), hint]),
  );
}

/** A list of the result, or an empty one after adding the error to `faults`. */
export function attempt<T>(pointer: string, faults: FieldError[], work: () => T): T[] {
  try {
    return [work()];
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    faults.push(...faultsOf(error, pointer));
    return [];
  }
}

export function requireNoFaults(fields: readonly FieldError[]): void {
  const [first] = fields;
  if (first !== undefined)
    throw new TrustMonitorError('input.invalid', first.parts ?? first.detail, { fields });
}
