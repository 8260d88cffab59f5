/** Who may see and acknowledge an alert, by the roles and teams that were last read. */
import { maySee, type AlertFacts, type RoutingConfig } from '@trustmonitor/alerting';
import type { Scope } from '@trustmonitor/protocol';
import { channelIdOf } from '../../platform/store/channels.ts';
import { reachOf } from '../../platform/teams/index.ts';
import type { Addressee } from '../delivery/addressee.ts';
import type { Person } from '../../recipients/on-call/people.ts';
import type { Snapshot } from './snapshot.ts';
import { isWithin } from '../alerts/rights.ts';

/** Null if the channel is gone. */
export function recallAddressee({ routing }: Snapshot, channel: string): Addressee | null {
  const stored = routing.channels.find((one) => channelIdOf(one) === channel);
  const person = routing.people.find(
    (one) => one.id === stored?.account || one.channels.some(({ id }) => id === channel),
  );
  return stored === undefined ? null : { stored, person: person ?? null };
}

/** For a shared channel, which sees what its teams see. */
export function mayAnswer(
  channel: string,
  facts: AlertFacts,
  { routing, mark, subjects }: Snapshot,
): boolean {
  const config = { ...routing.configAt(mark.atMs), subjects };
  return config.channels.get(channel)?.only === undefined && concerns(channel, facts, config);
}

/** As for a person, one of the monitors that a notice leaves unchecked is enough. */
export function concerns(channel: string, facts: AlertFacts, config: RoutingConfig): boolean {
  const blind = facts.kind === 'notice' ? (facts.covers ?? []) : [];
  return (
    maySee(channel, facts, config) ||
    blind.some((id) => maySee(channel, { ...facts, covers: [id] }, config))
  );
}

export function holdsFor(
  token: Person['token'],
  scope: Scope,
  facts: AlertFacts,
  snapshot: Snapshot,
): boolean {
  const reach = reachOf(token, scope);
  return reach !== null && isWithin(reach, facts, snapshot.memberships);
}
