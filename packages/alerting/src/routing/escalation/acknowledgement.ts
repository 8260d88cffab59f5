/**
 * An acknowledgement stops reminders and escalation until it expires or is taken back, or the alert gets
 * worse. The escalation then starts again from its first step.
 */
import { mapReceivers, type Acknowledged, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertChange } from '../model/facts.ts';
import { withAckEnded, type Receiver } from '../model/receiver.ts';
import { findStandIn } from '../model/stand-in.ts';
import { repeatFirstPages, restartClock, stopClock } from './clock.ts';
import { endHandover } from './handover.ts';

/** Answers for the alert at its current severity, and replaces an earlier one. */
export function acknowledge(
  alert: AlertState,
  { id, facts }: AlertChange,
  config: RoutingConfig,
  atMs: number,
): AlertState {
  const acknowledged: Acknowledged = {
    id,
    atMs: alert.acknowledged?.atMs ?? atMs,
    severity: alert.facts.severity,
    ...facts.ack,
    ...(findStandIn(alert.facts, config) && { isOfSpare: true }),
  };
  const member = alert.member && { ...alert.member, wasAcknowledged: true as const };
  // A person who has taken over, and answers before a hold lets them be told, knows of the alert.
  const isAuthor = ({ channel }: Receiver): boolean =>
    !acknowledged.isInherited &&
    acknowledged.by !== undefined &&
    config.channels.get(channel)?.owner === acknowledged.by;
  return stopClock(
    mapReceivers({ ...alert, acknowledged, member }, (one) =>
      withAckEnded(isAuthor(one) ? endHandover(one) : one),
    ),
  );
}

export function unacknowledge(alert: AlertState, atMs: number): AlertState {
  return restartClock(mapReceivers({ ...alert, acknowledged: null }, withAckEnded), atMs);
}

export function ackEndsAt(alert: AlertState, { ackEndsMs }: RoutingConfig): number | null {
  if (alert.acknowledged === null || alert.over !== null) return null;
  return ackEndsMs?.get(alert.acknowledged.carriedFrom ?? alert.facts.key) ?? null;
}

/** Returns the same object unless its acknowledgement has ended. */
export function expireAck(alert: AlertState, config: RoutingConfig, atMs: number): AlertState {
  return atMs < (ackEndsAt(alert, config) ?? Infinity) ? alert : endAck(alert, atMs);
}

/** Pages those again who were notified. */
export function endAck(alert: AlertState, atMs: number): AlertState {
  return repeatFirstPages(unacknowledge(alert, atMs), atMs);
}
