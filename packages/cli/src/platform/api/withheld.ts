/** For a request that a command can do without. */
import { isTrustMonitorError } from '@trustmonitor/protocol';

/** Null if an older coordinator lacks the route, or the token lacks its scope. Throws any other error. */
export function nullIfWithheld(error: unknown): null {
  if (isTrustMonitorError(error, 'not_found') || isTrustMonitorError(error, 'auth.forbidden'))
    return null;
  throw error;
}
