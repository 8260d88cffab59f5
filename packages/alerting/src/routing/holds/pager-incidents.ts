/**
 * One incident at a pager for an incident group. A pager keeps an incident open under a key, until a message with that key closes it.
 *
 *     the opener ------- is the member whose message opened the incident. It alone acknowledges, reopens and closes it.
 *     a covered member - sends nothing, while the incident does what one of its own would do. Otherwise it opens its own.
 *     the opener ends -- the incident is closed when no covered member is left, or passed on: see `notifications/pager-keys.ts`.
 *
 * So each key has one opener at any time, and no opener ends without closing its key or passing it on.
 */
import { isWorse } from '../../severity.ts';
import { nextPageAt } from '../escalation/clock.ts';
import { answersFor } from '../grouping/group-acks.ts';
import { isOpen } from '../grouping/incident-groups.ts';
import { findReceiver, type AlertState } from '../model/alert.ts';
import {
  isDeduplicated,
  isFiring,
  isUnrouted,
  wasAckNotified,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import type { RoutingContext } from './context.ts';
import { sendNothing, type Decision } from './decision.ts';

/** An alert, with its receiver for one pager. */
export interface AtPager {
  readonly alert: AlertState;
  readonly receiver: Receiver;
}

export const isOpener = ({ receiver }: AtPager): boolean =>
  isFiring(receiver) && !isDeduplicated(receiver);

export const isCovered = ({ alert, receiver }: AtPager): boolean =>
  isOpen(alert) && isFiring(receiver) && isDeduplicated(receiver) && !isUnrouted(receiver);

const isMoreSevere = (one: AtPager, other: AtPager): boolean =>
  isWorse(one.alert.facts.severity, other.alert.facts.severity);

function findPeerAt(
  { alert, receiver: { channel } }: AtPager,
  { groups }: RoutingContext,
  isMeant: (peer: AtPager) => boolean,
): AtPager | undefined {
  const atPager = (peer: AlertState | undefined): AtPager | undefined => {
    const receiver = peer && findReceiver(peer, channel);
    return peer && receiver && { alert: peer, receiver };
  };
  return atPager(
    groups.findPeer(alert, (one) => {
      const peer = atPager(one);
      return peer !== undefined && isMeant(peer);
    }),
  );
}

/** Whether the opener's incident rings for the member when it must. */
export function ringsFor(opener: AtPager, member: AtPager, context: RoutingContext): boolean {
  const { alert, receiver } = opener;
  if (!isOpener(opener) || isUnrouted(receiver)) return false;
  if (member.alert.acknowledged !== null) return true;
  if (alert.acknowledged !== null) return answersFor(alert, member.alert, context.config);
  if (!wasAckNotified(receiver)) return true;
  // The acknowledgement has ended, but the pager is silent until the opener's next page.
  const dueMs = nextPageAt(member.receiver) ?? context.atMs;
  if (dueMs > context.atMs) return true;
  return (
    (nextPageAt(receiver) ?? Infinity) <= context.atMs &&
    receiver.hold === null &&
    context.suppressAlert(alert, receiver) === null
  );
}

/** A covered member that has no incident at the pager but that of this opener, which has ended. */
export function findReliant(
  opener: AtPager,
  context: RoutingContext,
  isMeant: (member: AtPager) => boolean = () => true,
): AtPager | undefined {
  const others = context.groups.listWave(opener.alert).flatMap((alert) => {
    const receiver = findReceiver(alert, opener.receiver.channel);
    const isLasting = receiver !== undefined && isOpen(alert) && !isUnrouted(receiver);
    return isLasting && isOpener({ alert, receiver }) ? { alert, receiver } : [];
  });
  return findPeerAt(
    opener,
    context,
    (one) => isCovered(one) && isMeant(one) && others.every((other) => isMoreSevere(one, other)),
  );
}

/** Until then, the other members may still follow an opener that has ended. */
export const passesOnAt = (alert: AlertState, { groups, atMs }: RoutingContext): number =>
  (alert.over?.atMs ?? atMs) + groups.settleMs(alert);

/** For a pager that has had its first page of the alert, or a peer's. Null if the decision stands. */
export function deduplicateAtPager(
  decision: Decision,
  own: AtPager,
  context: RoutingContext,
): Decision | null {
  const { alert, receiver } = own;
  const isEnd = decision.steps.includes('resolved');
  if (isOpener(own)) {
    if (!isEnd || isUnrouted(receiver) || findReliant(own, context) === undefined) return null;
    const [why, dueMs] = ['other monitors of its group are still down', passesOnAt(alert, context)];
    const untilMs = dueMs > context.atMs ? dueMs : null;
    return sendNothing(receiver, { kind: 'inhibition', why, by: null, untilMs });
  }
  const isUpdate = decision.steps.includes('updated');
  const standsFor = (peer: AtPager): boolean =>
    ringsFor(peer, own, context) && !(isUpdate && isMoreSevere(own, peer));
  if (isEnd || alert.acknowledged !== null || findPeerAt(own, context, standsFor))
    return { receiver: decision.receiver, steps: [] };
  // Its own key is new to the pager, so there is nothing to reopen.
  const opener = withNotified(decision.receiver, { isDeduplicated: false, ack: 'none' });
  return { receiver: opener, steps: decision.steps };
}
