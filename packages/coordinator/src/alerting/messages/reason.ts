/** Why a check failed, in the words of a notification. */
import { STATUS_CODES } from 'node:http';
import { failureSeen, failureWords, markUnsafe, type Result } from '@trustmonitor/protocol';

/** A result does not name its check type, and a browser's has no HTTP version either. */
const SMTP_REPLY = /(?:greeting|EHLO|STARTTLS) was answered with \d{3} /;

/** Null for a result without a failure. */
export function reasonIn(result: Result): string | null {
  const seen = failureSeen(result);
  if (seen === null) return null;
  // Agents of earlier releases pass direction overrides on.
  const failure = { ...seen, detail: markUnsafe(seen.detail) };
  const status = result.failure === null ? null : (result.response?.status ?? null);
  const answer =
    status === null ? null : stepIn(result) + `HTTP ${status} ${STATUS_CODES[status] ?? ''}`.trim();
  switch (failure.class) {
    case 'server_error':
    case 'client_error':
      return answer ?? detailed(failure);
    case 'status_unexpected':
      if (status !== null && SMTP_REPLY.test(failure.detail) && !result.response?.httpVersion)
        return `SMTP ${status} (${failure.detail})`;
      return answer === null ? detailed(failure) : `${answer} (${failure.detail})`;
    case 'assertion_failed':
    case 'vendor_outage':
    case 'members_down':
    case 'members_unknown':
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
