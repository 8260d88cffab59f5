/** What the engine needs to know of a result whose target refused to be measured. */
import {
  isTurnedAway,
  MAX_RETRY_AFTER_MS,
  parseTimestamp,
  retryAfterMs,
  type Result,
} from '@trustmonitor/protocol';
import type { CountedVote } from '@trustmonitor/quorum';

type Refusal = Pick<CountedVote, 'turnedAway' | 'retryAfterMs' | 'unavailableMs'>;

/**
 * Only a 429 pauses the rounds. A 503 is an outage: a pause would delay its page and its recovery, and leave its time
 * unmeasured. So its `Retry-After` holds back only extra rounds.
 */
export function readRefusal({ outcome, failure, response, startedAt }: Result): Refusal | null {
  const asks =
    (response?.status === 429 || response?.status === 503) && failure?.class !== 'blocked';
  const askedMs = asks ? retryAfterMs(response, parseTimestamp(startedAt)) : 0;
  const waitMs = Math.min(askedMs, MAX_RETRY_AFTER_MS);
  const name = failure?.class;
  const isUnavailable = response?.status === 503 && name !== 'feed_unreadable';
  const asked = isUnavailable ? { unavailableMs: waitMs } : { retryAfterMs: waitMs };
  const wait = waitMs > 0 ? asked : null;
  return outcome === 'abstain' && isTurnedAway(name) ? { turnedAway: name, ...wait } : wait;
}
