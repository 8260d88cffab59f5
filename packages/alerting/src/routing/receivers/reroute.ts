/**
 * Updates a firing alert's receivers after its settings or severity change:
 *
 *     newly routed ----------------------- notified as if the alert had just opened
 *     new in a step that is still ahead -- notified at that step's time
 *     still routed ----------------------- continues; steps that are over do not page it again
 *     renamed ---------------------------- continues under the new name
 *     routed for another severity only --- continues without further steps, if it was notified
 *     no longer routed ------------------- notified of the end only, if it was notified
 *     outside its route's hours ---------- the same, and of an acknowledgement; it continues when they begin again
 *     its alert only warns for now ------- the same
 *     changed or deleted ----------------- see `destinations.ts`
 */
import { isWorse, SEVERITIES } from '../../severity.ts';
import { unacknowledge } from '../escalation/acknowledgement.ts';
import {
  cancelPages,
  carryClock,
  joinClock,
  listPages,
  nextPageAt,
  planNextPage,
  startClock,
} from '../escalation/clock.ts';
import { isHandedOver } from '../escalation/handover.ts';
import { listResponders, withReceivers, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isLowUrgency, isRegionalOutage } from '../model/kinds.ts';
import {
  addressOf,
  firstNotifiedAt,
  isFiring,
  isResponder,
  isUnrouted,
  resetReceiver,
  withLogOf,
  type Receiver,
} from '../model/receiver.ts';
import { findStandIn } from '../model/stand-in.ts';
import { wasTold } from '../told/told.ts';
import { currentChannel, isSameDestination, splitByDestination } from './destinations.ts';
import { findReceivers } from './find-receivers.ts';
import { noteBlindness } from './notices.ts';
import { haveHoursChanged } from './route-hours.ts';

export function mergeReceivers(
  alert: AlertState,
  facts: AlertFacts,
  config: RoutingConfig,
  atMs: number,
): Receiver[] {
  const before = splitByDestination(noteBlindness(alert, facts, atMs), config);
  const routed = alert.continuedAs === undefined ? findReceivers(facts, config) : [];
  const isNamed = ({ channel, former }: Receiver): boolean =>
    former === undefined && routed.some((receiver) => receiver.channel === channel);
  const firstTimesMs = firstNotifiedTimes(before, routed, alert.coveredFromMs);
  const newSinceMs = facts.notice ? atMs : Math.min(atMs, ...firstTimesMs);
  const isHoursChange = haveHoursChanged(alert, config);
  const late = isHoursChange && isAnsweredKnowingly(alert) && { isAfterAck: true as const };
  const taken = new Set<Receiver>();
  const merged = routed.map((receiver): Receiver => {
    const own = before.find((one) => addressOf(one) === receiver.channel);
    // It was renamed, or is back at a former destination.
    const same = before.find(
      (one) => isSameDestination(one, receiver.destination) && !isNamed(one) && !taken.has(one),
    );
    const known = same?.former === undefined ? (own ?? same) : same;
    const next: Receiver =
      isResponder(receiver) && isHandedOver(receiver, known, before, isHoursChange)
        ? { ...receiver, isHandedOver: true }
        : receiver;
    if (known === undefined) return joinClock(alert, { ...next, ...late }, newSinceMs, atMs);
    taken.add(known);
    const { onlyTo, isAfterAck, hold } = known;
    const kept = {
      ...withLogOf(next, known),
      ...late,
      ...(onlyTo && { onlyTo }),
      ...(isAfterAck && { isAfterAck }),
    };
    // Quiet hours are not worked out again until their hold ends, so that one is dropped.
    return carryClock(
      alert,
      hold?.kind === 'quiet_hours' ? { ...kept, hold: null } : kept,
      known,
      atMs,
    );
  });
  const others = before.flatMap((receiver) => {
    const channel = currentChannel(receiver, config);
    const awaitsRecovery = isFiring(receiver) && !isNamed(receiver) && !taken.has(receiver);
    return awaitsRecovery && channel !== null ? [cancelPages({ ...receiver, channel })] : [];
  });
  const mayReturn = isHoursChange || findStandIn(facts, config) !== undefined;
  const receivers = [
    ...merged,
    ...others.map((receiver): Receiver => {
      if ((receiver.former ?? alert.continuedAs) !== undefined) return asUnrouted(receiver);
      const left = withoutSettings(receiver, facts, config);
      return mayReturn && !isUnrouted(receiver) ? { ...left, isOffHours: true } : left;
    }),
  ];
  return receivers.map((receiver) =>
    isFiring(receiver) && nextPageAt(receiver) === undefined
      ? planNextPage(withReceivers(alert, receivers), receiver, atMs)
      : receiver,
  );
}

/** A group's acknowledgement may also have been given for a member that nobody has heard of. */
const isAnsweredKnowingly = (alert: AlertState): boolean =>
  alert.acknowledged !== null &&
  listResponders(alert).some((one) => isFiring(one) || wasTold(one) || one.isAfterAck);

const asUnrouted = (receiver: Receiver): Receiver => ({ ...receiver, isUnrouted: true });

/** For a channel that the alert is no longer routed to. */
function withoutSettings(receiver: Receiver, facts: AlertFacts, config: RoutingConfig): Receiver {
  const isNamedElse = SEVERITIES.some((severity) =>
    findReceivers({ ...facts, severity }, config).some(
      ({ channel }) => channel === receiver.channel,
    ),
  );
  return isNamedElse ? receiver : asUnrouted(receiver);
}

/**
 * When the immediate channels were notified under the current rule, or a dependency's page stood for theirs. The escalation
 * delay counts from then, even if the alert was less severe and had no escalation in between.
 */
function firstNotifiedTimes(
  before: readonly Receiver[],
  routed: readonly Receiver[],
  coveredFromMs: number | undefined,
): number[] {
  return before.flatMap((receiver) => {
    const { group, namedAtMs = 0 } = receiver;
    const firstNotifiedAtMs = firstNotifiedAt(receiver) ?? coveredFromMs ?? null;
    const isNamed = routed.some(
      (one) => isResponder(one) && one.afterMs === 0 && one.group === group,
    );
    return isNamed && firstNotifiedAtMs !== null ? [Math.max(firstNotifiedAtMs, namedAtMs)] : [];
  });
}

/**
 * Routes the alert to the channels for `facts`. The acknowledgement is dropped if the alert is now
 * worse than what was acknowledged.
 */
export function rerouted(
  alert: AlertState,
  facts: AlertFacts,
  config: RoutingConfig,
  atMs: number,
): AlertState {
  const before = withUrgency(alert.over === null ? alert : reopened(alert, atMs), facts, atMs);
  const merged = mergeReceivers(before, facts, config, atMs);
  const next = withReceivers(
    before,
    merged.map((one) => ({ ...one, onlyTo: undefined })),
  );
  const { acknowledged } = before;
  const acknowledgedSeverity = acknowledged?.severity ?? alert.facts.severity;
  // A warning or a notice has an update only when it gets worse, so each one ends its acknowledgement. An outage that spreads keeps it.
  const isWorseNow =
    (['warning', 'notice'].includes(facts.kind) && !isRegionalOutage(facts)) ||
    isWorse(facts.severity, acknowledgedSeverity);
  return acknowledged === null || !isWorseNow ? next : unacknowledge(next, atMs);
}

/** Its acknowledgement was for the earlier problem. */
function reopened(alert: AlertState, atMs: number): AlertState {
  const again = alert.acknowledged === null ? alert : unacknowledge(alert, atMs);
  const receivers = again.receivers.map(resetReceiver);
  return withReceivers({ ...again, escalated: undefined, wasUrgent: undefined }, receivers);
}

/** An alert's escalation starts when it first becomes urgent, or an old warning would page every step at once. */
function withUrgency(alert: AlertState, facts: AlertFacts, atMs: number): AlertState {
  if (isLowUrgency(alert.facts) === isLowUrgency(facts)) return alert;
  if (isLowUrgency(facts)) return { ...alert, wasUrgent: true };
  if (alert.wasUrgent) return alert;
  const receivers = alert.receivers.map((receiver) =>
    isFiring(receiver) || listPages(receiver)[0]?.stepMs === 0
      ? startClock(receiver, atMs)
      : receiver,
  );
  return withReceivers(alert, receivers);
}
