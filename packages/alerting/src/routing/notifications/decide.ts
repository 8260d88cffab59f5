/** Decides which notifications one receiver is owed for one alert now, or what holds them. */
import { firstDelayMs, nextPageAt, planNextPage, reminderAt } from '../escalation/clock.ts';
import { awaitsHandover, endHandover } from '../escalation/handover.ts';
import type { RoutingContext } from '../holds/context.ts';
import { sendNothing, type Decision, type Hold } from '../holds/decision.ts';
import { CALM, findFlappingVerdict } from '../holds/flapping.ts';
import { runStages } from '../holds/stages.ts';
import { findReceiver, type AlertState } from '../model/alert.ts';
import type { ItemStep } from '../model/message.ts';
import {
  asFiring,
  isAckNotified,
  isFiring,
  isListener,
  isResponder,
  isUnrouted,
  notifiedEvent,
  withNotified,
  type Notified,
  type Receiver,
} from '../model/receiver.ts';
import { findPerGroup } from '../receivers/destinations.ts';
import { hadMessage } from '../told/told.ts';

/** One decision for each receiver of the alert. */
export function decideAll(alert: AlertState, context: RoutingContext): Decision[] {
  return runStages(alert, context, (receiver, hold) => decide(alert, receiver, hold, context));
}

function decide(
  alert: AlertState,
  receiver: Receiver,
  hold: Hold,
  context: RoutingContext,
): Decision {
  if (alert.over !== null) return decideResolved(receiver, hold, context);
  const { state } = receiver;
  return state.status === 'pending'
    ? decideFirst(alert, receiver, hold, context)
    : decideFollowUp(alert, receiver, state, hold, context);
}

function decideFirst(
  alert: AlertState,
  receiver: Receiver,
  hold: Hold,
  context: RoutingContext,
): Decision {
  const { atMs } = context;
  // A person who takes over a rotation must learn of its firing alerts, even of those that are acknowledged.
  const isHandover = alert.acknowledged !== null && awaitsHandover(alert, receiver);
  const suppression = hold(isHandover ? 'handover' : 'first');
  if (suppression !== null) return sendNothing(receiver, suppression);
  // One message says what has happened and who has it.
  const isBriefing =
    isHandover ||
    (alert.acknowledged !== null &&
      receiver.isAfterAck === true &&
      findPerGroup(receiver, context.config) !== undefined);
  const firing = asFiring({ ...receiver, hold: null }, alert.newest, atMs);
  return {
    receiver: afterNotifying(
      alert,
      withNotified(firing, { ack: isBriefing ? 'current' : 'none' }),
      atMs,
    ),
    steps: [isBriefing ? 'reminder' : firstDelayMs(receiver) > 0 ? 'escalated' : 'opened'],
  };
}

function decideFollowUp(
  alert: AlertState,
  receiver: Receiver,
  log: Notified,
  hold: Hold,
  context: RoutingContext,
): Decision {
  if (isUnrouted(receiver)) return decideUnrouted(alert, receiver, context);
  const { atMs } = context;

  const steps: ItemStep[] = [];
  const isUpdated = log.eventId === null || log.eventId < alert.newest;
  const isDue =
    awaitsHandover(alert, receiver) ||
    (alert.acknowledged === null && atMs >= (reminderAt(alert, receiver) ?? Infinity));
  const suppression = isUpdated || isDue ? hold(isDue ? 'repeat' : 'update') : null;
  if (suppression === null && isUpdated) steps.push(...listUpdates(alert, receiver, context));
  else if (suppression === null && isDue)
    steps.push((nextPageAt(receiver) ?? Infinity) <= atMs ? 'escalated' : 'reminder');
  const next = steps.length > 0 ? afterNotifying(alert, receiver, atMs) : receiver;
  const isPagedAgain = steps.length > 0 && alert.acknowledged === null && log.ack !== 'none';
  // Others who were notified may be about to respond, so nothing suppresses an acknowledgement.
  const isNewAck = isOwedAck(alert, receiver);
  if (isNewAck && !knowsOfAck(alert, receiver, context)) steps.push('acknowledged');
  if (steps.length === 0 && !isNewAck && (!isUpdated || suppression !== null))
    return sendNothing(receiver, suppression);
  return {
    receiver: withNotified(
      { ...next, hold: suppression },
      {
        eventId: suppression === null && isUpdated ? alert.newest : log.eventId,
        ...(steps.length > 0 && { lastAtMs: atMs, readyAtMs: undefined }),
        ack: isNewAck ? 'current' : isPagedAgain && log.ack === 'earlier' ? 'none' : log.ack,
      },
    ),
    steps,
    isPagedAgain,
  };
}

const isOwedAck = ({ acknowledged }: AlertState, receiver: Receiver): boolean =>
  acknowledged !== null && isResponder(receiver) && !isAckNotified(receiver);

/** Outside its hours, a chat or a pager still learns who has the alert. A person is left in peace. */
function decideUnrouted(
  alert: AlertState,
  receiver: Receiver,
  { config }: RoutingContext,
): Decision {
  if (!receiver.isOffHours || !isOwedAck(alert, receiver)) return sendNothing(receiver, null);
  const { isPhone = false, isPersonal = false } = config.channels.get(receiver.channel) ?? {};
  return {
    receiver: withNotified({ ...receiver, hold: null }, { ack: 'current' }),
    steps: isPhone || isPersonal ? [] : ['acknowledged'],
  };
}

/** A program hears every incident open. An acknowledged alert that has not got worse wakes nobody who knows of it. */
function listUpdates(
  alert: AlertState,
  receiver: Receiver,
  { config }: RoutingContext,
): ItemStep[] {
  const { perGroup, isPaging = false } = config.channels.get(receiver.channel) ?? {};
  if (notifiedEvent(receiver) === null) return [perGroup === undefined ? 'opened' : 'updated'];
  if (isListener(receiver)) return ['updated'];
  const isAnswered =
    alert.acknowledged !== null && !awaitsHandover(alert, receiver) && !receiver.onlyTo;
  return isAnswered && (isPaging || perGroup === 'page') ? [] : ['updated'];
}

/** The phone of its author does. So does a reader of a flapping monitor's outage, and it is no news to one who takes that for up. */
function knowsOfAck(
  { acknowledged, facts }: AlertState,
  { channel }: Receiver,
  { config, alerts, memoryOf }: RoutingContext,
): boolean {
  const { isPhone = false, isPaging = false, owner } = config.channels.get(channel) ?? {};
  if (isPhone && owner !== undefined && owner === acknowledged?.by) return true;
  if (facts.kind !== 'flapping') return false;
  if (findFlappingVerdict(memoryOf(facts.monitor?.id ?? '') ?? CALM, channel) === 'up') return true;
  const outage = alerts.get(acknowledged?.carriedFrom ?? '');
  // A pager has an alert for each of the two.
  return (isPhone || !isPaging) && hadMessage(outage && findReceiver(outage, channel));
}

/** Every message shows the alert's current state, so one stands for all pages and reminders that are due. */
function afterNotifying(alert: AlertState, receiver: Receiver, atMs: number): Receiver {
  return planNextPage(alert, endHandover(withNotified(receiver, { lastAtMs: atMs })), atMs);
}

/** A receiver takes an alert for firing until it hears otherwise, so a silence does not suppress the recovery. */
function decideResolved(receiver: Receiver, hold: Hold, { atMs }: RoutingContext): Decision {
  if (!isFiring(receiver)) return { receiver, steps: [] };
  const resolved = withNotified({ ...receiver, hold: null }, { status: 'resolved' });
  if (!receiver.onResolve) return { receiver: resolved, steps: [] };
  const suppression = hold('recovery');
  if (suppression !== null) return sendNothing(receiver, suppression);
  return { receiver: withNotified(resolved, { lastAtMs: atMs }), steps: ['resolved'] };
}
