/** What the engine needs to know of a result whose target refused to be measured. */
import {
  isTurnedAway,
  MAX_RETRY_AFTER_MS,
  parseTimestamp,
  retryAfterMs,
  type Result,
} from '@trustmonitor/protocol';
import type { CountedVote } from '@trustmonitor/quorum';

type Refusal = Pick<CountedVote, 'turnedAway' | 'retryAfterMs'>;

/** Only a 429 pauses the rounds: the `Retry-After` of a 503 would delay the page for an outage. */
export function readRefusal({ outcome, failure, response, startedAt }: Result): Refusal | null {
  const isLimit = response?.status === 429 && failure?.class !== 'blocked';
  const waitMs = isLimit ? retryAfterMs(response, parseTimestamp(startedAt)) : 0;
  const name = failure?.class;
  const wait = waitMs > 0 ? { retryAfterMs: Math.min(waitMs, MAX_RETRY_AFTER_MS) } : null;
  return outcome === 'abstain' && isTurnedAway(name) ? { turnedAway: name, ...wait } : wait;
}
