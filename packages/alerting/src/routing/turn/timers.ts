/** When an alert or a monitor needs the router again, without an event. */
import { ackEndsAt } from '../escalation/acknowledgement.ts';
import { reminderAt } from '../escalation/clock.ts';
import type { Now } from '../holds/context.ts';
import { calmAt, stableAt } from '../holds/flapping.ts';
import { findMute } from '../holds/suppression.ts';
import type { AlertState, MonitorMemory } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import { isFiring, isUnrouted, type Receiver } from '../model/receiver.ts';
import { wakeAt, type Turn } from '../turn-state.ts';

export function setAlertTimers(turn: Turn, alert: AlertState): void {
  const ofAlert = [turn.groups.outlastsAt(alert), muteEndsAt(alert, turn)];
  for (const ms of [...ofAlert, ...listTimers(alert, turn.config)]) wakeAt(turn, ms, alert);
}

/** A muted outage holds the alerts that it covers, also if it has no receiver whose hold would set this timer. */
function muteEndsAt({ facts: { monitor } }: AlertState, now: Now): number | null {
  return monitor && (findMute(monitor, now)?.untilMs ?? null);
}

export function setMonitorTimers(turn: Turn, [, memory]: [string, MonitorMemory]): void {
  const stableAtMs = stableAt(memory);
  wakeAt(turn, calmAt(memory));
  if (stableAtMs !== null && stableAtMs > turn.atMs) wakeAt(turn, stableAtMs);
}

function listTimers(alert: AlertState, config: RoutingConfig): (number | null)[] {
  const ofReceivers = alert.receivers
    .filter((receiver) => mayBeNotified(alert, receiver))
    .flatMap((receiver) => [receiver.hold?.untilMs ?? null, nextReminder(alert, receiver)]);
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
  return isReminded && receiver.hold === null && !isUnrouted(receiver)
    ? reminderAt(alert, receiver)
    : null;
}
