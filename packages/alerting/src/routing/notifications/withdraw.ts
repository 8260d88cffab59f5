/**
 * A page leaves its batch only if its alert is still down, unanswered and not silenced. Otherwise it is taken back, as if
 * it had never been queued: it is due again, and held like any other. That applies to phones and pagers. Other channels, and a
 * client's, keep their messages as a record.
 */
import { cancelNextPage, repeatPage } from '../escalation/clock.ts';
import { repeatHandover } from '../escalation/handover.ts';
import { dropPending } from '../grouping/batches.ts';
import type { RoutingContext } from '../holds/context.ts';
import { isBetweenOutages } from '../holds/flapping.ts';
import { ACKNOWLEDGED, BETWEEN_OUTAGES } from '../holds/suppression.ts';
import { findReceiver, mapReceivers, type AlertState } from '../model/alert.ts';
import { isPage, type GroupState, type Item } from '../model/message.ts';
import {
  isAckNotified,
  isDeduplicated,
  isFiring,
  isPending,
  isUnrouted,
  NOT_NOTIFIED,
  notifiedEvent,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import { isPager } from '../receivers/destinations.ts';
import { hadMessage } from '../told/told.ts';
import { setAlert, type Turn } from '../turn-state.ts';
import { enqueue } from './enqueue.ts';

interface Addressed {
  readonly alert: AlertState;
  readonly receiver: Receiver;
}

export function withdrawPages(turn: Turn, [key, batch]: [string, GroupState]): void {
  const { channel, former, pending, readyAtMs } = batch;
  const { isPaging = false, only } = turn.config.channels.get(channel) ?? {};
  if (former !== undefined || !isPaging || only !== undefined) return;
  const dropped = new Set<Item>();
  for (const [alertKey, items] of Map.groupBy(pending, ({ alert }) => alert)) {
    const own = findAddressed(turn.alerts.get(alertKey), channel);
    for (const item of own ? withdraw(turn, own, items) : []) dropped.add(item);
  }
  if (dropped.size === 0) return;
  // A page that was passed on has waited as long as the one that it replaces.
  const current = { ...(turn.batches.get(key) ?? batch), readyAtMs };
  turn.batches.set(
    key,
    dropPending(current, (item) => dropped.has(item)),
  );
}

function findAddressed(alert: AlertState | undefined, channel: string): Addressed | undefined {
  const receiver = alert && findReceiver(alert, channel);
  return alert && receiver && { alert, receiver };
}

/** Returns the items to drop, of those that wait for one receiver. */
function withdraw(turn: Turn, own: Addressed, items: readonly Item[]): readonly Item[] {
  const reason = findReason(own, turn);
  // A message that was written after the acknowledgement is news, and no page.
  const atPager = isPager(own.receiver, turn.config);
  const isNews = (one: Item) => one.isAnswered ?? (atPager && one.isSummary);
  const pages = items.filter((one) => isPage(one) && !(reason === 'answered' && isNews(one)));
  const [page] = pages;
  if (reason === null || page === undefined) return [];
  const standsFor = new Set(pages.flatMap((one) => one.standsFor ?? []));
  // An incident that is open at a pager is passed on by `pager-keys.ts`.
  const heir = atPager && !page.isFirst ? undefined : findHeir(turn, own, standsFor);
  if (heir !== undefined) passOn(turn, heir, page, standsFor);
  if (page.isFirst) {
    putBack(turn, own, asUnheard(own.receiver), pages);
    if (heir === undefined) forgetPeers(turn, own);
    return items;
  }
  // The pager still holds the alert as acknowledged. A new acknowledgement that is queued already is not owed again.
  const isReopening = pages.some(({ reopens }) => reopens) && !isAckNotified(own.receiver);
  const receiver = isReopening ? withNotified(own.receiver, { ack: 'earlier' }) : own.receiver;
  const owed = heir === undefined ? pages.filter((one) => isStillOwed(one, own)) : [];
  const due = owed.reduce((one, item) => asDue(one, item, own.alert, turn.atMs), receiver);
  if (owed.length > 0) putBack(turn, own, due, owed);
  else if (isReopening) change(turn, own, receiver);
  return pages;
}

/** Why no page is owed. Null if one is. */
function findReason(
  { alert, receiver }: Addressed,
  context: RoutingContext,
): 'over' | 'unrouted' | 'muted' | 'answered' | null {
  const { over, recoveredAtMs, facts } = alert;
  if (over !== null || recoveredAtMs !== undefined || isBetweenOutages(facts, context))
    return 'over';
  // A warning's page stands for the incident that has taken its place.
  if (isUnrouted(receiver) && alert.continuedAs === undefined) return 'unrouted';
  if (alert.pause?.isMuted) return 'muted';
  return isAnswered(alert) ? 'answered' : null;
}

/** The author of an inherited acknowledgement had not heard of this alert. */
const isAnswered = ({ acknowledged }: AlertState): boolean =>
  acknowledged !== null && !acknowledged.isInherited;

/** A member of its group that is still owed the page: one that it `standsFor`, or one that has never had a message of its own. */
function findHeir(
  turn: Turn,
  { alert, receiver: own }: Addressed,
  standsFor: ReadonlySet<string>,
): Addressed | undefined {
  const isHeir = (peer: AlertState): boolean => {
    const receiver = findReceiver(peer, own.channel);
    if (receiver === undefined || !isFiring(receiver)) return false;
    const isCovered = standsFor.has(peer.facts.key) || isDeduplicated(receiver);
    return isCovered && findReason({ alert: peer, receiver }, turn) === null;
  };
  return findAddressed(turn.groups.findPeer(alert, isHeir), own.channel);
}

/** The heir may have another batch, in which the page does not wait again. */
function passOn(
  turn: Turn,
  heir: Addressed,
  { step, isFirst, alert }: Item,
  covered: ReadonlySet<string>,
): void {
  const standsFor = [...covered].filter((key) => key !== heir.alert.facts.key);
  const options = { ...(isFirst && { isFirst }), ...(standsFor.length > 0 && { standsFor }) };
  const from = findAddressed(turn.alerts.get(alert), heir.receiver.channel);
  const readyAtMs = (from && turn.batches.get(from.receiver.group)?.readyAtMs) ?? undefined;
  enqueue(turn, heir.alert, heir.receiver, step, { ...options, readyAtMs });
  change(turn, heir, withNotified(heir.receiver, { isDeduplicated: false }));
}

/** An acknowledgement answers the pages before it, and its end starts the escalation again. A summary must not become a page. */
function isStillOwed(page: Item, { alert, receiver }: Addressed): boolean {
  if (alert.over !== null || page.isSummary || !isFiring(receiver)) return false;
  if (isUnrouted(receiver) && !receiver.isOffHours) return false;
  return !isAnswered(alert) || page.isAnswered === true;
}

const asUnheard = (receiver: Receiver): Receiver => ({
  ...cancelNextPage(receiver),
  ...NOT_NOTIFIED,
});

/** Undoes what a later page has noted: that the receiver has the latest event, or has had its turn. */
function asDue(receiver: Receiver, { step }: Item, alert: AlertState, atMs: number): Receiver {
  if (step === 'opened') return withNotified(receiver, { eventId: null });
  if (step !== 'updated') return repeatPage(alert, receiver, atMs);
  const eventId = notifiedEvent(receiver);
  return eventId === alert.newest ? withNotified(receiver, { eventId: eventId - 1 }) : receiver;
}

/** Replaces the receiver by `due`, which is owed the pages again. The time that they have waited still counts. */
function putBack(
  turn: Turn,
  { alert, receiver }: Addressed,
  due: Receiver,
  pages: readonly Item[] = [],
): void {
  const hold =
    turn.suppressAlert(alert, receiver) ??
    (isAnswered(alert) ? ACKNOWLEDGED : null) ??
    (isBetweenOutages(alert.facts, turn) ? BETWEEN_OUTAGES : null);
  const readyAtMs = turn.batches.get(receiver.group)?.readyAtMs ?? undefined;
  const isBriefing = pages.some((page) => page.step === 'reminder' && page.isAnswered);
  const next = {
    ...(isBriefing ? repeatHandover(due) : due),
    state: { ...due.state, readyAtMs },
    hold,
  };
  // One that has left the route without a message awaits no recovery.
  const kept = isUnrouted(next) && isPending(next) ? [] : next;
  const receivers = alert.receivers.flatMap((one) => (one === receiver ? kept : one));
  setAlert(turn, { ...alert, receivers });
}

/** The channel has heard of no member for which the page stood, unless another one has paged it. */
function forgetPeers(turn: Turn, { alert, receiver: { channel } }: Addressed): void {
  const peers = turn.groups.listWave(alert).flatMap((peer) => findAddressed(peer, channel) ?? []);
  if (peers.some(({ receiver }) => hadMessage(receiver))) return;
  for (const peer of peers) putBack(turn, peer, asUnheard(peer.receiver));
}

function change(turn: Turn, { alert, receiver }: Addressed, next: Receiver): void {
  setAlert(
    turn,
    mapReceivers(alert, (one) => (one === receiver ? next : one)),
  );
}
