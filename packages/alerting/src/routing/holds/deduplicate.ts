/**
 * One page for an incident group. Each member is routed as if it were alone. A notification is then left out only if
 * a peer's message to the same channel stands for it, so no channel that would have heard goes without.
 *
 *     first page ------ left out if a peer has paged the channel, if `inhibits` agrees
 *     later page ------ left out if such a peer has paged the channel since this member last did
 *     acknowledgement - that of a group is sent by the member that paged
 *     recovery -------- sent by the member that paged, once its peers have recovered too
 *
 * A deduplicated notification is logged with the time of the peer's, so the member can go on if the peer recovers.
 * After the first page, a pager has its own rules: see `pager-incidents.ts`.
 */
import { CLOSE_IN_TIME_MS } from '../../incident-groups/relate.ts';
import { repeatIntervalMs } from '../escalation/clock.ts';
import { isOpen, type IncidentGroups } from '../grouping/incident-groups.ts';
import { findReceiver, type AlertState } from '../model/alert.ts';
import type { ItemStep } from '../model/message.ts';
import {
  isAckNotified,
  isDeduplicated,
  isFiring,
  isPending,
  lastNotifiedAt,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import { getsGroupAsOne, isPager } from '../receivers/destinations.ts';
import type { RoutingContext } from './context.ts';
import type { Decision } from './decision.ts';
import { deduplicateRecovery } from './group-end.ts';
import { describeInhibition, inhibits } from './inhibition.ts';
import { deduplicateAtPager } from './pager-incidents.ts';

interface Notifying {
  readonly alert: AlertState;
  /** As it was before the decision. */
  readonly receiver: Receiver;
  readonly groups: IncidentGroups;
  readonly context: RoutingContext;
}

/** Returns what is left of the decision. */
export function deduplicate(decision: Decision, notifying: Notifying): Decision {
  const { alert, receiver, context } = notifying;
  const [step] = decision.steps;
  if (step === undefined) return decision;
  const { lastHold: held } = receiver;
  const ended = { ...decision.receiver, lastHold: held && { endedAtMs: context.atMs, ...held } };
  const sent = { ...decision, receiver: withNotified(ended, { isDeduplicated: false }) };
  if (!alert.member || !getsGroupAsOne(receiver, context.config)) return sent;
  if (isPager(receiver, context.config) && !isPending(receiver))
    return deduplicateAtPager(decision, notifying, context) ?? sent;
  if (step === 'resolved') return deduplicateRecovery(decision, notifying) ?? sent;
  const peers = decision.steps.map((one) =>
    one === 'acknowledged' ? findAckPeer(notifying) : findPagedPeer(one, notifying),
  );
  const [peer] = peers;
  const theirs = peer && findReceiver(peer, receiver.channel);
  if (peer === undefined || theirs === undefined || peers.includes(undefined)) return sent;
  const theirsMs = lastNotifiedAt(theirs) ?? context.atMs;
  // A member that joins must not begin with a reminder.
  const isOld = context.atMs - theirsMs >= repeatIntervalMs(receiver);
  const lastAtMs = isOld ? context.atMs : theirsMs;
  const isUnsent = isPending(receiver) || isDeduplicated(receiver);
  const why = `it is covered by the page for ${peer.facts.monitor?.id}`;
  const lastHold = isPending(receiver) ? describeInhibition(peer, why, { kind: 'notifies' }) : held;
  return {
    receiver: withNotified(
      // An earlier incident at the pager may have named it, and this one must too.
      {
        ...decision.receiver,
        lastHold,
        ...(isPager(receiver, context.config) && { isMentioned: false }),
      },
      { lastAtMs, isDeduplicated: isUnsent },
    ),
    steps: [],
    ...(step !== 'acknowledged' && { coveredBy: peer.facts.key }),
  };
}

/** A peer that the same channel takes for firing. */
function findFiring(
  { alert, receiver: { channel }, groups }: Notifying,
  isMeant: (peer: AlertState, theirs: Receiver) => boolean,
): AlertState | undefined {
  return groups.findPeer(alert, (peer) => {
    const theirs = findReceiver(peer, channel);
    return theirs !== undefined && isFiring(theirs) && isMeant(peer, theirs);
  });
}

function findPagedPeer(step: ItemStep, notifying: Notifying): AlertState | undefined {
  const { alert, receiver, context } = notifying;
  const isFirst = isPending(receiver);
  return findFiring(notifying, (peer, theirs) => {
    if (!isOpen(peer) || !isRecent(step, receiver, theirs, context.atMs)) return false;
    // A pager's incident outlasts the member that opened it.
    if (isFirst && isDeduplicated(theirs) && !isPager(theirs, context.config)) return false;
    // A dependent that has paged, before its dependency failed or in a later step, has woken the channel for both.
    const held = context.suppressAlert(peer, theirs);
    const isHeld = held !== null && !(held.kind === 'inhibition' && step !== 'updated');
    const page = { alert, channel: receiver.channel };
    return inhibits({ alert: peer, as: 'peer', isHeld }, page, context) !== null;
  });
}

function isRecent(step: ItemStep, own: Receiver, theirs: Receiver, atMs: number): boolean {
  if (isPending(own) || (step === 'updated' && isDeduplicated(own))) return true;
  const theirsMs = lastNotifiedAt(theirs) ?? -Infinity;
  const withinMs = Math.min(CLOSE_IN_TIME_MS, repeatIntervalMs(own));
  return theirsMs > (lastNotifiedAt(own) ?? -Infinity) && atMs - theirsMs < withinMs;
}

function findAckPeer(notifying: Notifying): AlertState | undefined {
  const { alert, receiver } = notifying;
  if (alert.acknowledged?.isInherited) {
    const told = findFiring(
      notifying,
      (_, theirs) => isAckNotified(theirs) && !isDeduplicated(theirs),
    );
    if (told !== undefined) return told;
  }
  if (alert.acknowledged?.isForGroup !== true || !isDeduplicated(receiver)) return undefined;
  return findFiring(notifying, (peer, theirs) => isOpen(peer) && !isDeduplicated(theirs));
}
