/** Whether users are affected: compares their requests during a failure with those before it. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import { fisherExact } from '../gate/exact.ts';

export interface UsersRequests {
  readonly requests: number;
  /** Answered with 5xx. */
  readonly errors: number;
  readonly spanMs: number;
}

export interface UsersFound {
  readonly code: 'users_affected' | 'users_fine';
  readonly detail: string;
}

/** Fewer requests allow no conclusion. */
const ENOUGH_REQUESTS = 20;
const MAX_CHANCE = 0.005;
const LEAST_TIMES = 1.5;
/** Users are affected if less than this share of the usual requests arrives. */
const SILENCE = 0.1;

/** Null without enough data. */
export function usersFound(during: UsersRequests, before: UsersRequests): UsersFound | null {
  if (during.spanMs === 0 || before.spanMs === 0) return null;
  const expected = (before.requests / before.spanMs) * during.spanMs;
  if (expected >= ENOUGH_REQUESTS && during.requests < SILENCE * expected) {
    const usual = Math.round((before.requests / before.spanMs) * MINUTE_MS);
    const detail = `Users are affected: ${during.requests} requests arrive, usually ${usual} a minute`;
    return { code: 'users_affected', detail };
  }
  if (during.requests < ENOUGH_REQUESTS) return null;
  const share = (all: UsersRequests): number =>
    all.requests === 0 ? 0 : all.errors / all.requests;
  const chance = fisherExact(
    { hits: during.errors, all: during.requests },
    { hits: before.errors, all: before.requests },
  );
  const failed = `${percent(share(during))} of ${during.requests} requests failed`;
  if (chance <= MAX_CHANCE && share(during) >= LEAST_TIMES * share(before)) {
    const detail = `Users are affected: ${failed}, ${percent(share(before))} before`;
    return { code: 'users_affected', detail };
  }
  return { code: 'users_fine', detail: `Users are not affected: ${failed}, as before` };
}

const percent = (share: number): string => `${Number((100 * share).toPrecision(2))} %`;
