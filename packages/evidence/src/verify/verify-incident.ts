/** Verifies one incident, of a bundle or a report, against verified key rings. */
import type { IncidentEvidence } from '@trustmonitor/protocol';
import { incidentBasis, stampsFound } from './grade-basis.ts';
import type { Basis } from './grade.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { boundIncident, type BoundedIncident, type VotedStep } from '../uptime/bounds.ts';
import { checkBounds } from './time-bounds.ts';
import { checkChain } from './record-chain.ts';
import { checkVoteFreshness } from './votes-freshness.ts';
import type { Proven } from './proven.ts';
import {
  checkRecordSignatures,
  checkRingExpiry,
  type VerifiedRecord,
  type VerifiedRecords,
} from './record-signature.ts';
import type { Checklist, VerifyContext } from './checklist.ts';
import { checkRules } from './record-rule.ts';
import { checkSubject, requireSubject, type Subjects } from './record-subject.ts';
import { checkMembers, checkVerdicts, checkVotesDistinct } from './votes-quorum.ts';
import { checkTimes } from './record-times.ts';
import { checkTimestamps } from './time-authority.ts';
import {
  checkVoteBinding,
  checkVoteInclusion,
  checkVotesComplete,
  checkVoteSignatures,
} from './votes-proofs.ts';
import { checkVouched } from './votes-vouched.ts';
import { runWithLog, runWithoutLog } from './log-checks.ts';

export interface VerifiedIncident {
  readonly records: VerifiedRecords;
  readonly bounded: BoundedIncident;
  readonly basis: Basis;
}

/** Throws `Stopped` at the first check that fails. */
export function verifyIncident(
  list: Checklist,
  evidence: IncidentEvidence,
  newest: TrustedKeyRing,
  options: VerifyContext,
): VerifiedIncident {
  const { verifier } = options;
  const { network } = newest;
  const records = list.run('record.signature', () =>
    checkRecordSignatures(evidence, newest, verifier),
  );
  const ring = list.run('keyring.expiry', () => checkRingExpiry(records, newest));
  list.run('record.chain', () => checkChain(records, network));
  const subjects = list.run('record.subject', () => checkSubject(records, evidence.definitions));
  list.run('record.times', () => checkTimes(records));

  const claimed = list.run('votes.complete', () => checkVotesComplete(evidence, records));
  const signed = list.run('votes.signature', () => checkVoteSignatures(claimed, verifier));
  list.run('votes.inclusion', () => checkVoteInclusion(signed, verifier));
  const votes = list.run('votes.binding', () => checkVoteBinding(signed, subjects, network));
  list.run('votes.freshness', () => checkVoteFreshness(votes));
  list.run('votes.distinct', () => checkVotesDistinct(records, votes));
  list.run('members.groups', () => checkMembers(records, votes, subjects));
  list.run('votes.vouched', () => checkVouched(records, votes, newest));
  list.run('quorum.verdict', () => checkVerdicts(records, votes, subjects));

  const proven = { bundle: evidence, records, votes, ring, newest };
  let witnessedMs: number | null = null;
  if (ring.policy === null) runWithoutLog(list, proven);
  else witnessedMs = runWithLog(list, proven, ring.policy, options);
  const bounded = boundIncident(votedSteps(proven, subjects), witnessedMs);
  if (bounded.doubts.length > 0) list.run('time.bounds', () => checkBounds(bounded, options));
  if (evidence.rules !== undefined || ring.isWitnessed || options.requireRule === true) {
    list.run('record.rule', () => checkRules(proven, options));
  }
  let stampedBy: readonly string[] = [];
  if (evidence.timestamps !== undefined || options.authorities !== undefined) {
    const dated = [records[0], ...records.slice(1).slice(-1)];
    stampedBy = list.run('time.authority', () =>
      checkTimestamps(evidence.timestamps ?? [], dated, options),
    );
  }
  const stamps = stampsFound(evidence.timestamps, stampedBy);
  return { records, bounded, basis: incidentBasis(proven, bounded.doubts, stamps, options) };
}

function votedSteps(
  { records: [first, ...later], votes }: Proven,
  subjects: Subjects,
): [VotedStep, ...VotedStep[]] {
  const voted = (record: VerifiedRecord): VotedStep => ({
    predicate: record.predicate,
    results: votes.filter((vote) => vote.record === record).map(({ result }) => result),
    timeoutMs: requireSubject(subjects, record).definition.timeoutMs,
  });
  return [voted(first), ...later.map(voted)];
}
