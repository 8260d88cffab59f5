/**
 * One message about flapping for the monitors of one fault. A channel that knows of a peer's flapping is not told of
 * this monitor's. It still gets the group's page for an outage that lasts: see `suppressWhileFlapping`.
 */
import { isWorse } from '../severity.ts';
import { maySee } from './callees.ts';
import { flappingKey } from './flapping.ts';
import type { IncidentGroups } from './incident-groups.ts';
import { findReceiver, isFiring, isPending, logOf } from './receiver.ts';
import type { RoutingContext } from './suppression.ts';
import type { AlertState, Receiver, Suppression } from './types.ts';

const WITH_GROUP: Suppression = {
  kind: 'flapping',
  why: 'it is flapping with its group',
  by: null,
  untilMs: null,
};

interface Turn {
  readonly alerts: ReadonlyMap<string, AlertState>;
  readonly groups: IncidentGroups;
  readonly context: RoutingContext;
}

export function suppressSharedFlapping(
  { facts }: AlertState,
  receiver: Receiver,
  { alerts, groups, context: { config, incidents } }: Turn,
): Suppression | null {
  const { channel } = receiver;
  if (facts.kind !== 'flapping' || facts.monitor === null || !isPending(receiver)) return null;
  if (config.channels.get(channel)?.perGroup === undefined) return null;
  const incident = alerts.get(incidents.get(facts.monitor.id)?.key ?? '');
  // Between outages it has no group, so the last outage decides.
  if (incident === undefined)
    return logOf(receiver).suppression?.kind === 'flapping' ? WITH_GROUP : null;
  const peer = groups.findPeer(incident, (one) => {
    const flapping = alerts.get(flappingKey(one.facts.monitor?.id ?? ''));
    if (flapping?.over !== null || isWorse(facts.severity, flapping.facts.severity)) return false;
    const theirs = findReceiver(flapping, channel);
    return theirs !== undefined && isFiring(theirs) && maySee(channel, one.facts, config);
  });
  return peer === undefined ? null : WITH_GROUP;
}
