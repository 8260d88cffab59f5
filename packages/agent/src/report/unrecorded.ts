/** Votes for a coordinator that cannot store results. They bypass the spool, and are sent once. */
import { MAX_UNRECORDED_VOTES, type Result, type UnrecordedVote } from '@trustmonitor/protocol';

const LINGER_MS = 25;

/** Returns a function that takes a job's results. */
export function collectUnrecorded(send: (votes: UnrecordedVote[]) => void) {
  const waiting: UnrecordedVote[] = [];
  const flush = (): void => {
    while (waiting.length > 0) send(waiting.splice(0, MAX_UNRECORDED_VOTES));
  };
  return (results: readonly Result[]): void => {
    const last = results.find(({ final }) => final);
    if (last === undefined) return;
    const { monitor, round, outcome: vote, failure } = last;
    if (waiting.length === 0) setTimeout(flush, LINGER_MS);
    waiting.push({ monitor, round, vote, reason: failure?.detail.slice(0, 200) ?? '' });
  };
}
