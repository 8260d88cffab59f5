/** Why a check failed, in the words of a notification. */
import { STATUS_CODES } from 'node:http';
import { failureSeen, failureWords, type Result } from '@trustmonitor/protocol';

/** Null for a result without a failure. */
export function reasonIn(result: Result): string | null {
  const failure = failureSeen(result);
  if (failure === null) return null;
  const status = result.failure === null ? null : (result.response?.status ?? null);
  const answer =
    status === null ? null : stepIn(result) + `HTTP ${status} ${STATUS_CODES[status] ?? ''}`.trim();
  switch (failure.class) {
    case 'server_error':
    case 'client_error':
      return answer ?? detailed(failure);
    case 'status_unexpected':
      return answer === null ? detailed(failure) : `${answer} (${failure.detail})`;
    case 'assertion_failed':
      return failure.detail;
    default:
      return detailed(failure);
  }
}

/** The failed step of a journey as a prefix, such as `Order: `; otherwise empty. */
function stepIn(result: Result): string {
  const steps = result.v === 1 ? [] : (result.steps ?? []);
  const begins = ({ name }: { readonly name: string }): boolean =>
    result.failure?.detail.startsWith(`${name}: `) === true;
  const step = steps.find((one) => one.outcome === 'down' && begins(one));
  return step === undefined ? '' : `${step.name}: `;
}

const detailed = (failure: { readonly class: string; readonly detail: string }): string =>
  `${failureWords(failure.class)} (${failure.detail})`;
