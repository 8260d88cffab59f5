/** Reads the current key ring for display, without verifying it. */
import { isTiebreaker, type KeyRing, type RingKey, type SignedRing } from '@trustmonitor/protocol';
import { textOf } from '../model/statement.ts';

/** `envelopes` ends with the newest version, whole. Null if it is empty. */
export function newestRing(envelopes: readonly SignedRing[]): KeyRing | null {
  const newest = envelopes.at(-1);
  return newest === undefined || !('payload' in newest)
    ? null
    : (JSON.parse(textOf(newest.payload)) as KeyRing);
}

export type KeyState = 'in force' | 'not yet' | 'expired' | 'revoked';

export function stateOfKey(key: RingKey, nowMs: number): KeyState {
  const { validFor, revokedAtLogSize } = key;
  if (revokedAtLogSize !== null && !isTiebreaker(key)) return 'revoked';
  if (Date.parse(validFor.start) > nowMs) return 'not yet';
  return validFor.end !== null && Date.parse(validFor.end) <= nowMs ? 'expired' : 'in force';
}
