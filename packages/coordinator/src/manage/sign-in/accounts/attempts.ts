/**
 * Limits guesses across all coordinators. An attempt is counted before it is checked, so parallel
 * ones gain nothing, and an address is counted whether it has an account or not.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { hashToken } from '../../../platform/runtime/token.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  countAttempt,
  deleteAttempts,
  uncountAttempts,
} from '../../../platform/accounts/credentials-table.ts';

const WINDOW_MINUTES = 15;
/** Per email address, and per client. Only the first protects an account: a client can be forged. */
const MOST = {
  'sign-in': { email: 10, client: 60 },
  reset: { email: 3, client: 20 },
} as const;

export interface Attempt {
  readonly kind: keyof typeof MOST;
  readonly email: string;
  readonly client: string;
}

// Hashed, because people type their password into the wrong field.
const keyOf = (kind: Attempt['kind'], subject: string): string =>
  hashToken(`${kind} ${subject.toLowerCase()}`);

/** Throws `rate.limited`. */
export async function countOrRefuse(db: Queryable, attempt: Attempt): Promise<void> {
  for (const by of ['client', 'email'] as const) {
    const key = keyOf(attempt.kind, attempt[by]);
    const { count, seconds } = await countAttempt(db, key, WINDOW_MINUTES);
    if (count <= MOST[attempt.kind][by]) continue;
    throw new TrustMonitorError('rate.limited', 'there have been too many attempts', {
      hint: `Try again in ${Math.ceil(seconds / 60)} min, or sign in with a passkey.`,
    });
  }
}

/** For an attempt that was no wrong guess. */
export const uncount = (db: Queryable, { kind, email, client }: Attempt): Promise<void> =>
  uncountAttempts(db, [keyOf(kind, email), keyOf(kind, client)]);

export const forgetGuesses = (db: Queryable, email: string): Promise<void> =>
  deleteAttempts(db, keyOf('sign-in', email));
