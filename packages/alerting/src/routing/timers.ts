/** When an alert needs the router again, without an event. */
import { ackEndsAt } from './acknowledgement.ts';
import { reminderAt } from './decide.ts';
import { isFiring, isUnrouted, logOf, receiversOf } from './receiver.ts';
import type { RoutingConfig } from './config.ts';
import type { AlertState, Receiver } from './state.ts';

export function listTimers(alert: AlertState, config: RoutingConfig): (number | null)[] {
  const ofReceivers = receiversOf(alert)
    .filter((receiver) => mayBeNotified(alert, receiver))
    .flatMap((receiver) => [
      logOf(receiver).suppression?.untilMs ?? null,
      nextReminder(alert, receiver),
    ]);
  const resumesAtMs = alert.over === null ? alert.resumesAtMs : null;
  return [ackEndsAt(alert, config), resumesAtMs ?? null, ...ofReceivers];
}

/** A receiver that missed the whole alert is never notified, so the end of its suppression needs no wake-up. */
function mayBeNotified({ over }: AlertState, receiver: Receiver): boolean {
  return over === null || isFiring(receiver);
}

function nextReminder(alert: AlertState, receiver: Receiver): number | null {
  const { over, acknowledged } = alert;
  const isReminded = over === null && acknowledged === null && isFiring(receiver);
  // A suppressed reminder is overdue already, so the end of the suppression sets the next wake-up instead.
  return isReminded && logOf(receiver).suppression === null && !isUnrouted(receiver)
    ? reminderAt(alert, receiver)
    : null;
}
