/** Results of a check that asks each address of a name (`addresses: all`). */
import type { CheckDefinition } from '../check-definitions/check.ts';
import type { Failure } from '../votes/failure.ts';
import type { Result } from './result.ts';

/** Whether an `up` applies to only some addresses. Shared by coordinator and verifier. */
export function isPartlyUp(
  result: Result,
  { addresses }: Pick<CheckDefinition, 'addresses'>,
): boolean {
  return addresses === 'all' && result.outcome === 'up' && failedStep(result) !== undefined;
}

/** The failure of an attempt, or of one of its addresses; null if there is none. */
export function failureSeen(result: Result): Failure | null {
  if (result.failure !== null) return result.failure;
  const { name, failure } = failedStep(result) ?? {};
  if (failure === undefined || failure === null) return null;
  return { ...failure, detail: `${name}: ${failure.detail}`.slice(0, 500) };
}

function failedStep(result: Result) {
  return result.v === 1 ? undefined : result.steps?.find(({ outcome }) => outcome === 'down');
}
