/** Why a check failed, in the words of a notification. */
import {
  failureSeen,
  describeFailure,
  markUnsafe,
  describeHttpAnswer,
  type Result,
} from '@trustmonitor/protocol';

/** A result does not name its check type, and a browser's has no HTTP version either. */
const SMTP_REPLY = /(?:greeting|EHLO|STARTTLS) was answered with \d{3} /;

/** Null for a result without a failure. */
export function reasonIn(result: Result): string | null {
  const seen = failureSeen(result);
  if (seen === null) return null;
  // Agents of earlier releases pass direction overrides on.
  const failure = { ...seen, detail: markUnsafe(seen.detail) };
  const status = result.failure === null ? null : (result.response?.status ?? null);
  const answer = describeHttpAnswer(result);
  switch (failure.class) {
    case 'server_error':
    case 'client_error':
      return answer ?? describeFailure(failure);
    case 'status_unexpected':
      if (status !== null && SMTP_REPLY.test(failure.detail) && !result.response?.httpVersion)
        return `SMTP ${status} (${failure.detail})`;
      return answer === null ? describeFailure(failure) : `${answer} (${failure.detail})`;
    case 'assertion_failed':
    case 'vendor_outage':
    case 'members_down':
    case 'members_unknown':
      return failure.detail;
    default:
      return describeFailure(failure);
  }
}
