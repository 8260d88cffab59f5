/**
 * The state of a sign-in in progress. It is kept in a sealed cookie, so that unauthenticated requests
 * write nothing to the database.
 *
 *     started -> finished or failed: the first callback clears the cookie
 *            \-> expired after ten minutes
 *
 * A copy of the cookie is useless: the provider accepts each code once.
 */
import { parserOf } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';

export const PENDING_SECONDS = 600;
/** Used in place of a monitor id and a secret name when sealing; no monitor has them. */
const SEALED_UNDER = ['sign-in', 'pending'] as const;

const Pending = Type.Object({
  state: Type.String(),
  nonce: Type.String(),
  /** The PKCE code verifier (RFC 7636). */
  verifier: Type.String(),
  /** The console path to redirect to afterwards. */
  next: Type.String(),
  /** Unix time in ms. */
  expiresAt: Type.Number(),
});
export type Pending = Static<typeof Pending>;
const parser = parserOf(Pending);

export function sealPending(box: SecretBox, pending: Pending): string {
  return box.seal(...SEALED_UNDER, JSON.stringify(pending));
}

/** Null if it is forged or expired. */
export function openPending(box: SecretBox, sealed: string, nowMs: number): Pending | null {
  try {
    const pending = parser.parse(JSON.parse(box.open(...SEALED_UNDER, sealed)), 'cookie');
    return pending.expiresAt > nowMs ? pending : null;
  } catch {
    return null;
  }
}

const PATH = /^\/[\x21-\x5b\x5d-\x7e]{0,500}$/;

/** A local path, or the overview if it is invalid. It is only ever appended to our own URL. */
export function nextPath(given: unknown): string {
  return typeof given === 'string' && PATH.test(given) ? given : '/';
}
