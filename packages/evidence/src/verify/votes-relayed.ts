/**
 * Votes that a coordinator fetched from a service that signs nothing. They are its own word, so they stand beside
 * the agents' votes and never among them: the verdict must follow without them.
 */
import type { IncidentPredicate } from '@trustmonitor/protocol';
import { contentsOf } from '../bundle/contents.ts';
import { CheckFailed } from './checklist.ts';

export function requireRelayedApart({ relayed = [], rounds, members }: IncidentPredicate): void {
  const seen = new Set<string>();
  for (const { round, region, group } of relayed) {
    if (!rounds.some((one) => one.round === round)) {
      throw new CheckFailed(`a vote is relayed for round ${round}, which its record does not list`);
    }
    if (members.some((member) => member.region === region || member.group === group)) {
      throw new CheckFailed(`a relayed vote has the region or group of an agent: ${region}`);
    }
    if (seen.has(`${round} ${region}`)) throw new CheckFailed(`${region} is relayed twice`);
    seen.add(`${round} ${region}`);
  }
}

/** A note for the grade of a verified file; none without relayed votes. */
export function relayedInWords(file: object): string[] {
  const relays = contentsOf(file).statements.flatMap(({ content: { predicate } }) =>
    'relayed' in predicate ? predicate.relayed.map(({ relay }) => relay) : [],
  );
  if (relays.length === 0) return [];
  const names = [...new Set(relays)].join(' and ');
  return [`Votes relayed from ${names} are the operator's word: no agent signed them.`];
}
