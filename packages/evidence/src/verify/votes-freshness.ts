/** Checks agents' signed timestamps against the recorded rounds, and against each other. */
import { isPush, parseTimestamp } from '@trustmonitor/protocol';
import { MAX_CLOCK_SKEW_MS, isFresh } from '../record/clock-skew-limit.ts';
import { CheckFailed, checked, type Checked } from './checklist.ts';
import type { ProvenVote } from './votes-proofs.ts';

export function checkVoteFreshness(votes: readonly ProvenVote[]): Checked<null> {
  for (const vote of votes) requireFresh(vote);
  requireVotesInOrder(votes);
  return checked(null, `agents' clocks agree to within ${MAX_CLOCK_SKEW_MS / 1_000} s`);
}

/**
 * A record's jobs are sent after the votes of the record before have arrived. Clocks may be set back, and an agent
 * restored with a lower batch number, so either may disagree with that order, but not both.
 */
function requireVotesInOrder(votes: readonly ProvenVote[]): void {
  const byAgents = votes.filter(({ batch }) => !isPush(batch.key));
  const latest = new Map<string, ProvenVote>();
  let decidedAt = '';
  for (const record of new Set(byAgents.map((vote) => vote.record))) {
    const { step, rounds } = record.predicate;
    const own = byAgents.filter((vote) => vote.record === record);
    const pairs = own.flatMap((vote) => {
      const before = latest.get(vote.batch.key.kid);
      return before === undefined ? [] : [{ vote, before }];
    });
    const isDatedEarlier = rounds.some(({ openedAt }) => openedAt < decidedAt);
    if (isDatedEarlier && pairs.length === 0) {
      throw new CheckFailed(
        `a round of the ${step} record opened before ${decidedAt}, when the record before was decided`,
      );
    }
    for (const { vote, before } of pairs) {
      if (vote.batch.batch.seq > before.batch.batch.seq) continue;
      if (!isDatedEarlier && startedMs(vote) >= startedMs(before)) continue;
      throw new CheckFailed(
        `${vote.recorded.agent} voted for the ${step} record at ${vote.result.startedAt}, ` +
          `not after its vote of ${before.result.startedAt} for an earlier record`,
      );
    }
    for (const vote of own.toSorted((a, b) => startedMs(a) - startedMs(b))) {
      latest.set(vote.batch.key.kid, vote);
    }
    decidedAt = rounds.at(-1)?.closedAt ?? decidedAt;
  }
}

const startedMs = ({ result }: ProvenVote): number => parseTimestamp(result.startedAt);

function requireFresh({ record, recorded, batch, result }: ProvenVote): void {
  const round = record.predicate.rounds.find((candidate) => candidate.round === recorded.round);
  if (round === undefined) throw new CheckFailed(`round ${recorded.round} is not recorded`);
  const openedAt = parseTimestamp(round.openedAt);
  const closedAt = parseTimestamp(round.closedAt);
  for (const at of [result.startedAt, batch.batch.sealedAt]) {
    if (!isFresh(parseTimestamp(at), openedAt, closedAt)) {
      throw new CheckFailed(
        `${recorded.agent} signed at ${at}; its round was from ${round.openedAt} to ${round.closedAt}`,
      );
    }
  }
}
