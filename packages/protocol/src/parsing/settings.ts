/** Reads each setting of a process separately, so that all errors are reported together. */
import { TrustMonitorError, isTrustMonitorError } from '../errors.ts';

type Readers = Readonly<Record<string, () => unknown>>;
type Read<R extends Readers> = { readonly [K in keyof R]: ReturnType<R[K]> };

/** Runs all readers, and merges their `config.invalid` errors into one. */
export function readAll<R extends Readers>(readers: R): Read<R> {
  const faults = new Map<string, TrustMonitorError>();
  const entries = Object.entries(readers).map(([key, read]) => {
    try {
      return [key, read()];
    } catch (error) {
      if (!isTrustMonitorError(error, 'config.invalid')) throw error;
      // Two settings can read the same variable.
      if (!faults.has(error.message)) faults.set(error.message, error);
      return [key, undefined];
    }
  });
  const [first, ...others] = faults.values();
  if (first === undefined) return Object.fromEntries(entries) as Read<R>;
  if (others.length === 0) throw first;
  throw new TrustMonitorError('config.invalid', [...faults.keys()].join('; '), {
    where: first.where,
    hint: first.hint,
    fields: [first, ...others].flatMap(({ fields }) => fields),
  });
}
