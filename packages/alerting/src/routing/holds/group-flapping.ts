/**
 * One message about flapping for the monitors of one fault. A channel that knows of a peer's flapping is not told of
 * this monitor's. It still gets the group's page for an outage that lasts: see `suppressWhileFlapping`.
 */
import type { AlertState } from '../model/alert.ts';
import { flappingKey } from '../model/kinds.ts';
import type { Receiver, Suppression } from '../model/receiver.ts';
import { getsGroupAsOne } from '../receivers/destinations.ts';
import type { RoutingContext } from './context.ts';
import { inhibits } from './inhibition.ts';

const WITH_GROUP: Suppression = {
  kind: 'flapping',
  why: 'it is flapping with its group',
  by: null,
  untilMs: null,
  ends: 'it fails without its group',
};

export function suppressSharedFlapping(
  alert: AlertState,
  receiver: Receiver,
  context: RoutingContext,
): Suppression | null {
  const { alerts, groups, config, incidents } = context;
  const [{ facts }, { channel }] = [alert, receiver];
  if (facts.kind !== 'flapping' || facts.monitor === null) return null;
  if (!getsGroupAsOne(receiver, config)) return null;
  const incident = alerts.get(incidents.get(facts.monitor.id)?.key ?? '');
  // Between outages it has no group, so the last outage decides.
  if (incident === undefined) return receiver.hold?.kind === 'flapping' ? WITH_GROUP : null;
  const peer = groups.findPeer(incident, (one) => {
    const flapping = alerts.get(flappingKey(one.facts.monitor?.id ?? ''));
    return (
      flapping?.over === null &&
      inhibits({ alert: flapping, as: 'peer' }, { alert, channel }, context) !== null
    );
  });
  return peer === undefined ? null : WITH_GROUP;
}
