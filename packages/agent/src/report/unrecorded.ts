/** The results of test runs, and votes for a coordinator that cannot store results. They bypass the spool, and are sent once. */
import {
  isOneOff,
  MAX_UNRECORDED_VOTES,
  type Keepalive,
  type Result,
  type UnrecordedVote,
} from '@trustmonitor/protocol';

const LINGER_MS = 25;
/** Even at three bytes each, well below the broker's limit of 1 MiB for a message. */
const MAX_CHARS = 128 * 1024;

export type Unrecorded = Pick<Keepalive, 'unrecorded' | 'unrecordedResults'>;

/** Returns a function that takes a job's attempts. Only a test run shows those that were retried. */
export function collectUnrecorded(send: (votes: Unrecorded) => void) {
  const waiting: Result[] = [];
  let chars = 0;
  const flush = (): void => {
    const results = waiting.splice(0);
    chars = 0;
    if (results.length > 0) send({ unrecorded: results.map(toVote), unrecordedResults: results });
  };
  return (results: readonly Result[]): void => {
    for (const result of results.filter((one) => one.final || isOneOff(one))) {
      if (waiting.length === 0) setTimeout(flush, LINGER_MS);
      waiting.push(result);
      chars += JSON.stringify(result).length;
      if (waiting.length === MAX_UNRECORDED_VOTES || chars >= MAX_CHARS) flush();
    }
  };
}

/** A coordinator of 0.11.0 reads the results only if these come with them. */
function toVote({ monitor, round, outcome, failure }: Result): UnrecordedVote {
  return { monitor, round, vote: outcome, reason: failure?.detail.slice(0, 200) ?? '' };
}
