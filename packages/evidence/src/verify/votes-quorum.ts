/** Checks voters and voting groups, and replays the verdicts. */
import {
  PUSH,
  failedStepOf,
  isPartlyUp,
  isPush,
  parseTimestamp,
  type CheckDefinition,
  type IncidentPredicate,
} from '@trustmonitor/protocol';
import { replay, type CountedVote, type ReplayClaim } from '@trustmonitor/quorum';
import { canonicalText } from '../canonical.ts';
import { isSlow } from '../record/slow.ts';
import { CheckFailed, checked, type Checked } from './checklist.ts';
import { countOf, type VerifiedRecord, type VerifiedRecords } from './record-signature.ts';
import { requireRelayedApart } from './votes-relayed.ts';
import { requireSubject, type Subjects } from './record-subject.ts';
import type { ProvenVote } from './votes-proofs.ts';
import { takesCoordinatorsVote } from '../record/type-rules.ts';

/** The confirmed state of an open incident; null while none is open. */
type IncidentState = ReplayClaim['standing'];

export function checkVotesDistinct(
  records: VerifiedRecords,
  votes: readonly ProvenVote[],
): Checked<null> {
  for (const record of records) {
    const seen = new Set<string>();
    for (const { recorded, batch } of votesOf(record, votes)) {
      for (const voter of [
        `key ${batch.key.kid}`,
        `agent ${recorded.agent}`,
        `region ${recorded.region}`,
      ]) {
        const name = `${recorded.round} ${voter}`;
        if (seen.has(name))
          throw new CheckFailed(`${voter} votes twice in round ${recorded.round}`);
        seen.add(name);
      }
    }
    requireDistinctRounds(record.predicate);
    requireRelayedApart(record.predicate);
  }
  const agents = new Set(votes.map(({ recorded }) => recorded.agent));
  return checked(null, `${countOf(agents.size, 'agent')}, one vote each in a round`);
}

function requireDistinctRounds({ rounds }: IncidentPredicate): void {
  const seen = new Set<string>();
  for (const { round } of rounds) {
    if (seen.has(round)) throw new CheckFailed(`round ${round} is counted twice`);
    seen.add(round);
  }
}

export function checkMembers(
  records: VerifiedRecords,
  votes: readonly ProvenVote[],
  subjects: Subjects,
): Checked<null> {
  const groups = new Set<string>();
  for (const record of records) {
    // An amendment decides nothing. It copies the earlier members, whose groups a newer key ring may have changed.
    if (record.predicate.step === 'amend') continue;
    // Includes revoked keys, which a separate check handles.
    const groupOf = new Map(
      record.ring.keysOf('agent-vote').map(({ region, group }) => [region, group]),
    );
    const regions = new Set<string>();
    for (const { region, group } of record.predicate.members) {
      if (regions.has(region)) throw new CheckFailed(`region ${region} is a member twice`);
      regions.add(region);
      if (groupOf.get(region) !== group) {
        throw new CheckFailed(
          `region ${region} is recorded in group ${group}; the key ring says ` +
            (groupOf.get(region) ?? 'that there is no such region'),
        );
      }
      groups.add(isPush({ region }) ? '(only the coordinator)' : group);
    }
    requireVotersAreMembers(votesOf(record, votes), regions);
    const { definition } = requireSubject(subjects, record);
    if (regions.has(PUSH.region) && !takesCoordinatorsVote(definition.type)) {
      throw new CheckFailed('the coordinator itself votes, and the check is not a heartbeat');
    }
  }
  return checked(null, `voting groups ${[...groups].toSorted().join(', ')}`);
}

function requireVotersAreMembers(votes: readonly ProvenVote[], regions: ReadonlySet<string>): void {
  for (const { batch } of votes) {
    if (batch.key.region === null || !regions.has(batch.key.region)) {
      throw new CheckFailed(`region ${batch.key.region ?? '-'} voted and is not a member`);
    }
  }
}

export function checkVerdicts(
  records: VerifiedRecords,
  votes: readonly ProvenVote[],
  subjects: Subjects,
): Checked<null> {
  const found: string[] = [];
  let confirmed: IncidentState = null;
  let [{ predicate: previous }] = records;
  for (const record of records) {
    const { predicate } = record;
    if (predicate.step === 'amend') {
      requireNoDecision(predicate, confirmed);
      requireSameRule(predicate, previous);
      found.push('amend decides nothing');
      continue;
    }
    previous = predicate;
    const { definition } = requireSubject(subjects, record);
    requireDecision(record, votesOf(record, votes), definition, confirmed);
    confirmed = stateAfter(predicate);
    const rule = predicate.members.every(isPush)
      ? 'as the coordinator says'
      : `under ${predicate.policy.quorum}`;
    found.push(`${predicate.step}: ${predicate.verdict} ${rule}`);
  }
  return checked(null, found.join('; '));
}

/** An amendment is a manual note, with no votes and no change of verdict. */
function requireNoDecision(
  { rounds, votes, verdict }: IncidentPredicate,
  confirmed: IncidentState,
): void {
  if (rounds.length > 0 || votes.length > 0 || verdict !== (confirmed ?? 'up')) {
    throw new CheckFailed('an amend record may not decide anything');
  }
}

/** An amendment must not change the policy or the members. */
function requireSameRule(amended: IncidentPredicate, previous: IncidentPredicate): void {
  for (const field of ['policy', 'members'] as const) {
    if (canonicalText(amended[field]) === canonicalText(previous[field])) continue;
    throw new CheckFailed(`an amend record changes ${field}`);
  }
}

function requireDecision(
  { predicate }: VerifiedRecord,
  votes: readonly ProvenVote[],
  definition: CheckDefinition,
  confirmed: IncidentState,
): void {
  const { step, verdict, policy, members, rounds } = predicate;
  if (step === 'amend') return;
  const replayed = replay({
    policy,
    members,
    step,
    verdict,
    standing: confirmed,
    rounds: rounds.map(({ round, openedAt, closedAt }) => ({
      round,
      openedAt: parseTimestamp(openedAt),
      closedAt: parseTimestamp(closedAt),
      votes: votes
        .filter(({ recorded }) => recorded.round === round)
        .map((vote) => countedVote(vote, definition)),
    })),
  });
  for (const [at, { round, verdict: recorded }] of rounds.entries()) {
    const decided = replayed.rounds[at];
    if (decided?.round !== round || decided.verdict !== recorded) {
      throw new CheckFailed(
        `round ${round} is recorded as ${recorded}; its votes say ${decided?.verdict ?? 'nothing'}`,
      );
    }
  }
  if (!replayed.follows) {
    throw new CheckFailed(`${step} does not follow: ${replayed.reason ?? 'no reason given'}`);
  }
  requireOneWay(predicate, confirmed);
}

const SEVERITY = { up: 0, degraded: 0, partial: 1, down: 2, unknown: Number.NaN };

/** The engine skips rounds that disagree, but a record must list none: its first round dates the outage. */
function requireOneWay({ rounds, verdict }: IncidentPredicate, confirmed: IncidentState): void {
  const direction = SEVERITY[verdict] - SEVERITY[confirmed ?? 'up'];
  for (const round of rounds) {
    if ((SEVERITY[round.verdict] - SEVERITY[verdict]) * direction >= 0) continue;
    throw new CheckFailed(
      `round ${round.round} says ${round.verdict}, which does not support ${verdict}`,
    );
  }
}

function countedVote(
  { batch, recorded, result }: ProvenVote,
  definition: CheckDefinition,
): CountedVote {
  return {
    agent: recorded.agent,
    region: batch.key.region ?? recorded.region,
    vote: result.outcome,
    slow: isSlow(result, definition),
    partly: isPartlyUp(result, definition),
    ...failedStepOf(result, definition),
  };
}

function stateAfter({ step, verdict }: IncidentPredicate): IncidentState {
  if (step === 'resolve') return null;
  return verdict === 'down' || verdict === 'partial' ? verdict : null;
}

const votesOf = (record: VerifiedRecord, votes: readonly ProvenVote[]): ProvenVote[] =>
  votes.filter((vote) => vote.record === record);
