/** State digests for ETags and for the audit log's before and after values. */
import { canonicalBytes, digestOf } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';

/** SHA-256 of the canonical JSON, in hex. */
export function digestOfState(state: unknown): string {
  return digestOf(canonicalBytes(state), nodeVerifier.sha256);
}
