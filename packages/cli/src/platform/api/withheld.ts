/** For a request that a command can do without. */
import { isTrustMonitorError } from '@trustmonitor/protocol';

/** Null if the server has no such thing, as a log, or the token lacks the scope. Throws any other error. */
export function nullIfWithheld(error: unknown): null {
  if (isTrustMonitorError(error, 'not_found') || isTrustMonitorError(error, 'auth.forbidden'))
    return null;
  throw error;
}
