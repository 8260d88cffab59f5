/** Which members of an incident group an acknowledgement answers for, although it was made without them. */
import { isWorse } from '../../severity.ts';
import { findReceiver, listResponders, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import { isDeduplicated } from '../model/receiver.ts';
import { findStandIn } from '../model/stand-in.ts';
import type { InheritedAck, RoutingState } from '../model/state.ts';
import { hadMessage, wasTold } from '../told/told.ts';
import { areStrangers, isOpen, isPartOf } from './incident-groups.ts';
import { isObserved } from './observed.ts';

/** The member must be no worse, of the same teams, and routed to the person who acknowledged or to nobody new. */
export function answersFor(peer: AlertState, alert: AlertState, config: RoutingConfig): boolean {
  if (peer.acknowledged === null) return false;
  const { isForGroup = false, by, severity, isOfSpare } = peer.acknowledged;
  if (alert.member?.wasAcknowledged) return false;
  if (findStandIn(alert.facts, config)?.outage === peer.facts.key) return true;
  if (isPartOf(peer.facts, alert.facts, config) || areStrangers(peer, alert, config)) return false;
  if (!isForGroup && !isPartOf(alert.facts, peer.facts, config)) return false;
  if (isWorse(alert.facts.severity, severity) || nameTeams(peer) !== nameTeams(alert)) return false;
  // The acknowledgement of a warning does not answer for an outage.
  if (isOfSpare && findStandIn(alert.facts, config) === undefined) return false;
  const routed = listResponders(alert).map(({ channel }) => channel);
  return (
    routed.some((channel) => by !== undefined && config.channels.get(channel)?.owner === by) ||
    routed.every((channel) => findReceiver(peer, channel) !== undefined)
  );
}

export function listInheritedAcks(
  wave: readonly AlertState[],
  config: RoutingConfig,
  atMs: number,
): InheritedAck[] {
  const open = wave.filter(isOpen);
  const waiting = open.filter((one) => one.acknowledged === null && !isCoveredUntold(one));
  if (waiting.length === 0) return [];
  const answered = open.filter(({ acknowledged }) => acknowledged !== null);
  const distinct = [...new Map(answered.map((one) => [nameAnswer(one, config), one])).values()];
  return waiting.flatMap((alert) => {
    const peer = distinct.find(
      (one) =>
        isObserved(one, alert, atMs) &&
        answersFor(one, alert, config) &&
        !wouldLapse(one, alert, answered, config),
    );
    return peer === undefined ? [] : { key: alert.facts.key, from: peer.facts.key };
  });
}

/**
 * An inherited acknowledgement ends with the related outages that its author knew of: see `lapsed-peers.ts`. If none is open,
 * passing it on would only repeat the alert's own pages. A spare keeps it, and one that relies on a peer's page needs it to end.
 */
function wouldLapse(
  peer: AlertState,
  alert: AlertState,
  answered: readonly AlertState[],
  config: RoutingConfig,
): boolean {
  const { by, isInherited = false } = peer.acknowledged ?? {};
  if (!isInherited || findStandIn(alert.facts, config) !== undefined) return false;
  if (!alert.receivers.some(hadMessage) || alert.receivers.some(isDeduplicated)) return false;
  return answered.every(
    (one) =>
      one.acknowledged?.isInherited === true ||
      one.acknowledged?.by !== by ||
      areStrangers(one, alert, config),
  );
}

/** Its dependency holds its pages, so it needs no acknowledgement, and gets none before somebody has heard of it. */
function isCoveredUntold(alert: AlertState): boolean {
  const responders = listResponders(alert);
  return (
    responders.length > 0 &&
    responders.every((one) => one.hold?.alert !== undefined && !wasTold(one))
  );
}

/** A spare's acknowledgement answers for its outage, not only for its warning, once the composite that names it has one. */
export function followComposite(
  alert: AlertState,
  alerts: RoutingState['alerts'],
  config: RoutingConfig,
): AlertState {
  const { acknowledged: own, facts, openedAtMs } = alert;
  const composite = alerts.get(findStandIn(facts, config)?.outage ?? '');
  if (composite?.over !== null || own === null || !(own.isOfSpare ?? own.isOfComposite))
    return alert;
  const { atMs = -Infinity, isInherited = false } = composite.acknowledged ?? {};
  const wasShown = !isInherited && openedAtMs <= atMs;
  if (wasShown === (own.isOfComposite ?? false)) return alert;
  const flags = { isOfComposite: wasShown || undefined, isOfSpare: !wasShown || undefined };
  return { ...alert, acknowledged: { ...own, ...flags } };
}

const nameTeams = ({ facts }: AlertState): string => (facts.monitor?.teams ?? []).toSorted().join();

/** Equal for peers that answer for the same members. */
function nameAnswer(peer: AlertState, config: RoutingConfig): string {
  if (config.subjects.get(peer.facts.monitor?.id ?? '')?.rule) return peer.facts.key;
  const { by, severity, isOfSpare, isForGroup } = peer.acknowledged ?? {};
  return [
    by,
    severity,
    isOfSpare,
    isForGroup,
    peer.sight?.isLost,
    peer.member?.reason === 'member',
    nameTeams(peer),
    ...listResponders(peer).map(({ channel }) => channel),
  ].join(' ');
}
