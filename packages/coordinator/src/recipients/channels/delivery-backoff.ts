/** The one rule by which every sender retries: doubling delays, half of each jitter, up to a limit. */
import type { FailedDelivery } from '@trustmonitor/channels';

const PACES = {
  soon: { firstSeconds: 2, longestSeconds: 600 },
  /** For failures that need a manual fix, and for mail that is no alert. */
  slowly: { firstSeconds: 60, longestSeconds: 3_600 },
} as const;
const LONGEST_ASKED_SECONDS = 3_600;
/** Both are about three days. */
const MAX_ATTEMPTS = { soon: 440, slowly: 100 };
/** Failures caused by a gateway or a deployment clear quickly; others do not. */
const QUICK_ATTEMPTS = 3;

/** The receiver probably has the message, so it gets two more copies at most. */
const UNCONFIRMED_SECONDS = [120, 1_800];

/** The delay after so many attempts that were sent, but not confirmed; null to give up. */
const repeatInSeconds = (unconfirmed: number): number | null =>
  UNCONFIRMED_SECONDS[unconfirmed - 1] ?? null;

/** The delay after so many failures, or a longer one that the receiver asked for. */
export function backOffSeconds(
  failures: number,
  pace: keyof typeof PACES,
  askedSeconds: number | null = null,
  random = Math.random,
): number {
  const { firstSeconds, longestSeconds } = PACES[pace];
  const full = Math.min(longestSeconds, firstSeconds * 2 ** (failures - 1));
  const jittered = full / 2 + (random() * full) / 2;
  return Math.max(jittered, Math.min(askedSeconds ?? 0, LONGEST_ASKED_SECONDS));
}

/** For the outbox; null to give up. `unconfirmed` counts the earlier attempts that ended so. */
export function retryInSeconds(
  attempts: number,
  { retry, retryAfterSeconds }: FailedDelivery,
  unconfirmed = 0,
  random = Math.random,
): number | null {
  if (retry === 'never') return null;
  if (retry === 'unconfirmed') return repeatInSeconds(unconfirmed + 1);
  const pace = attempts > QUICK_ATTEMPTS ? retry : 'soon';
  if (attempts >= MAX_ATTEMPTS[pace]) return null;
  return backOffSeconds(
    pace === 'slowly' ? attempts - QUICK_ATTEMPTS : attempts,
    pace,
    retryAfterSeconds,
    random,
  );
}
