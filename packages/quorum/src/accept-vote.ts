/** Admits a vote to its round, or refuses it with a reason. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { change, copyRound, emit, type Draft } from './draft.ts';
import { roundOf } from './overlap-timeouts.ts';
import { countLateVote } from './regions.ts';
import type { RefusalReason } from './events.ts';
import type { CountedVote, OpenRound } from './types.ts';

export function countVote(draft: Draft, id: Uuid7, vote: CountedVote): boolean {
  const { round: open, clock: at, pastRounds } = draft.state;
  const { agent, region, vote: cast } = vote;
  const round = roundOf(draft.state, id);
  const reason = refusal(round, region, pastRounds.includes(id));
  if (open === null || round === undefined || reason !== null) {
    const seen = { round: id, agent, region, vote: cast, at };
    emit(draft, { type: 'vote.refused', ...seen, reason: reason ?? 'foreign' });
    countLateVote(draft, id, vote);
    return false;
  }
  // A function that abstains is no member of the round.
  if (round.borrowing !== undefined && vote.vote === 'abstain') return false;
  const counted = withVote(round, vote, at);
  const ahead = open.ahead?.map((next) => (next === round ? counted : next)) ?? [];
  change(draft, { round: round === open ? counted : { ...open, ahead } });
  emit(draft, { type: 'vote.counted', round: id, agent, region, vote: cast, at });
  return true;
}

function withVote(round: OpenRound, { tookMs, ...vote }: CountedVote, at: number): OpenRound {
  const votes = [...round.votes, vote];
  if (vote.vote !== 'up' || round.answeredInMs !== undefined) return { ...round, votes };
  const isFirstAsked = vote.region === round.asked[0];
  const askedAt = isFirstAsked ? Math.min(round.openedAt, round.askedAt) : round.askedAt;
  const answeredInMs = Math.min(at - askedAt, (round.hold && tookMs) ?? Infinity);
  return Object.assign(copyRound(round), { votes, answeredInMs });
}

function refusal(
  round: OpenRound | undefined,
  region: string,
  isPast: boolean,
): RefusalReason | null {
  if (round === undefined) return isPast ? 'late' : 'foreign';
  const asked = round.borrowing?.members.map((member) => member.region) ?? round.asked;
  if (!asked.includes(region)) return round.asked.includes(region) ? 'late' : 'not_a_member';
  return round.votes.some((vote) => vote.region === region) ? 'duplicate' : null;
}
