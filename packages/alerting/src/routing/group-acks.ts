/** Which members of an incident group an acknowledgement answers for, although it was made without them. */
import { isWorse } from '../severity.ts';
import { findStandIn } from './find-receivers.ts';
import { isOpen } from './incident-groups.ts';
import { findReceiver, receiversOf } from './receiver.ts';
import type { AlertState, InheritedAck, RoutingConfig } from './types.ts';

/** The member must be no worse, of the same teams, and routed to the person who acknowledged or to nobody new. */
export function answersFor(peer: AlertState, alert: AlertState, config: RoutingConfig): boolean {
  const { isForGroup = false, by, severity = peer.facts.severity } = peer.acknowledged ?? {};
  if (!isForGroup || !isOpen(peer) || alert.member?.wasAcknowledged) return false;
  if (isWorse(alert.facts.severity, severity) || nameTeams(peer) !== nameTeams(alert)) return false;
  // The acknowledgement of a warning does not cover an outage.
  if (peer.acknowledged?.isOfSpare && findStandIn(alert.facts, config) === undefined) return false;
  const routed = receiversOf(alert).map(({ channel }) => channel);
  return (
    routed.some((channel) => by !== undefined && config.channels.get(channel)?.owner === by) ||
    routed.every((channel) => findReceiver(peer, channel) !== undefined)
  );
}

export function listInheritedAcks(
  wave: readonly AlertState[],
  config: RoutingConfig,
): InheritedAck[] {
  const open = wave.filter(isOpen);
  const waiting = open.filter(({ acknowledged }) => acknowledged === null);
  if (waiting.length === 0) return [];
  const answered = open.filter(({ acknowledged }) => acknowledged?.isForGroup === true);
  const distinct = [...new Map(answered.map((one) => [nameAnswer(one), one])).values()];
  return waiting.flatMap((alert) => {
    const peer = distinct.find((one) => answersFor(one, alert, config));
    return peer === undefined ? [] : { key: alert.facts.key, from: peer.facts.key };
  });
}

const nameTeams = ({ facts }: AlertState): string => (facts.monitor?.teams ?? []).toSorted().join();

/** Equal for peers that answer for the same members. */
function nameAnswer(peer: AlertState): string {
  const { by, severity, isOfSpare } = peer.acknowledged ?? {};
  return [
    by,
    severity,
    isOfSpare,
    nameTeams(peer),
    ...receiversOf(peer).map(({ channel }) => channel),
  ].join(' ');
}
