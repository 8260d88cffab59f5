/** What the operators of assertions mean. */
import type { Assertion, Comparison } from './assertion.ts';

export function compare<T extends number | string>(op: Comparison, actual: T, value: T): boolean {
  switch (op) {
    case '==':
      return actual === value;
    case '!=':
      return actual !== value;
    case '<':
      return actual < value;
    case '<=':
      return actual <= value;
    case '>':
      return actual > value;
    case '>=':
      return actual >= value;
  }
}

/** True for an assertion about anything but the status. */
export function allowsStatus(assertion: Assertion, status: number): boolean {
  if (assertion.subject !== 'status') return true;
  const { op, value } = assertion;
  if (!Array.isArray(value)) return compare(op as Comparison, status, value);
  return value.some(({ from, to }) => status >= from && status <= to) === (op === 'in');
}

/** False if the assertions contradict each other, as `status == 200` and `status == 204` do. */
export function allowAnyStatus(assertions: readonly Assertion[]): boolean {
  for (let status = 100; status <= 999; status++) {
    if (assertions.every((one) => allowsStatus(one, status))) return true;
  }
  return false;
}
