/** Findings on whether the agents can keep evidence coming: as witnesses, and as voters that the root vouches for. */
import type { JoinTokenSummary, WitnessesResource } from '@trustmonitor/protocol';
import { describeWitnesses } from '../../../platform/witnesses.ts';
import { fail, ok, warn, type Finding } from './finding.ts';

export function witnessFindings(witnesses: WitnessesResource | null): Finding[] {
  const words = witnesses && describeWitnesses(witnesses);
  if (witnesses === null || words === null) return [];
  if (words.advice === null) return [ok('witnesses', words.seen)];
  return [(witnesses.blockedBy === null ? warn : fail)('witnesses', words.seen, words.advice)];
}

export function joinTokenFindings(tokens: readonly JoinTokenSummary[]): Finding[] {
  return tokens.flatMap(({ id, region, warning }) =>
    warning === undefined ? [] : warn('join token', `${id} admits agents to ${region}`, warning),
  );
}
