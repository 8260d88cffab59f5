/**
 * Which outages each destination and each person has been notified of. A destination is notified of an outage by that outage's own
 * message, or by one of its group that names or counts it. The receiver keeps that (`model/receiver.ts`), so the record goes
 * wherever the alert goes. Everything that depends on what somebody knows asks here, and compares no times.
 */
import { findReceiver, mapReceivers, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import { isDeduplicated, isPending, type Receiver } from '../model/receiver.ts';

/** How long news of a growing outage waits for more. Monitors at the default interval have all been checked by then. */
export const SUMMARY_AFTER_MS = 60_000;

/** It has had a message of this alert itself. */
export function hadMessage(receiver: Receiver | undefined): boolean {
  return receiver !== undefined && !isPending(receiver) && !isDeduplicated(receiver);
}

export const wasTold = (receiver: Receiver | undefined): boolean =>
  hadMessage(receiver) || receiver?.isMentioned === true;

/** Whether the channel was told, or another of its owner's. A call leaves nothing to read, so it counts only for itself. */
export function hasRead(alert: AlertState, channel: string, { channels }: RoutingConfig): boolean {
  const owner = channels.get(channel)?.owner;
  return alert.receivers.some((receiver) => {
    const { owner: theirs, isCall } = channels.get(receiver.channel) ?? {};
    const isSame = receiver.channel === channel || (Boolean(owner) && theirs === owner && !isCall);
    return isSame && wasTold(receiver);
  });
}

/** Notes that a message of its group has named or counted it. Returns the same object if that is no news. */
export function withMention(alert: AlertState, channel: string): AlertState {
  const receiver = findReceiver(alert, channel);
  if (receiver === undefined || wasTold(receiver)) return alert;
  return mapReceivers(alert, (one) => (one === receiver ? { ...one, isMentioned: true } : one));
}
