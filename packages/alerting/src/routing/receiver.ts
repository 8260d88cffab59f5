/**
 * What one receiver, which is a channel, has been notified of about one alert. Alertmanager calls this its notification log.
 *
 * The state is stored as JSON, and earlier releases read it. So its fields keep their first names, such as `tracks`, `knows`
 * and `told`, and this file translates them for the rest of the router.
 */
import type { AlertState, PastHold, Receiver, Suppression } from './state.ts';

export interface NotificationLog {
  /** What its last notification said about the alert. `pending`: it has had none, although the alert may be firing. */
  readonly status: 'pending' | 'firing' | 'resolved';
  /** The latest event that opened or updated the alert, of those that it was notified of. */
  readonly eventId: number | null;
  readonly firstNotifiedAtMs: number | null;
  readonly lastNotifiedAtMs: number | null;
  readonly isAckNotified: boolean;
  /** It has been notified of this or an earlier acknowledgement, and has not been paged since. */
  readonly wasAckNotified: boolean;
  /** Why a notification that is due was not sent. */
  readonly suppression: Suppression | null;
  /** It has had no message of this alert, because those of its group stood for them: see `cover.ts`. */
  readonly isCovered: boolean;
  /** A message of its group has named or counted this alert: see `told.ts`. Undefined if an earlier release stored it. */
  readonly isMentioned: boolean | undefined;
  /** For a pager: the key under which it has the alert, if that is a warning's. See `continuation.ts`. */
  readonly knownAs: string | undefined;
  readonly lastHold: PastHold | undefined;
}

const STATUS = { nothing: 'pending', open: 'firing', over: 'resolved' } as const;
const STORED_STATUS = { pending: 'nothing', firing: 'open', resolved: 'over' } as const;

export const NOT_NOTIFIED = {
  knows: 'nothing',
  told: null,
  firstToldAtMs: null,
  toldAtMs: null,
  knowsAck: false,
  wasAckNotified: undefined,
  isMentioned: false,
  held: null,
} as const;

export function logOf(receiver: Receiver): NotificationLog {
  return {
    status: STATUS[receiver.knows],
    eventId: receiver.told,
    knownAs: receiver.knownAs,
    firstNotifiedAtMs: receiver.firstToldAtMs,
    lastNotifiedAtMs: receiver.toldAtMs,
    isAckNotified: receiver.knowsAck,
    wasAckNotified: receiver.knowsAck || receiver.wasAckNotified === true,
    isMentioned: receiver.isMentioned,
    suppression: receiver.held,
    isCovered: receiver.isCovered === true && receiver.knows !== 'nothing',
    lastHold: receiver.lastHold,
  };
}

export function withLog(receiver: Receiver, changes: Partial<NotificationLog>): Receiver {
  const log = { ...logOf(receiver), ...changes };
  return {
    ...receiver,
    knows: STORED_STATUS[log.status],
    told: log.eventId,
    knownAs: log.knownAs,
    firstToldAtMs: log.firstNotifiedAtMs,
    toldAtMs: log.lastNotifiedAtMs,
    knowsAck: log.isAckNotified,
    wasAckNotified: log.wasAckNotified || undefined,
    isMentioned: log.isMentioned,
    held: log.suppression,
    isCovered: log.isCovered || undefined,
    lastHold: log.lastHold,
  };
}

/** It has not been notified of the alert. */
export const isPending = (receiver: Receiver): boolean => logOf(receiver).status === 'pending';

/** It was notified that the alert is firing, and not yet that it is resolved. */
export const isFiring = (receiver: Receiver): boolean => logOf(receiver).status === 'firing';

/** No route names it any more. It is kept only to be notified that the alert is resolved. */
export const isUnrouted = ({ isLeft }: Receiver): boolean => isLeft === true;

export const asUnrouted = (receiver: Receiver): Receiver => ({ ...receiver, isLeft: true });

/** Where a channel's messages go, which stays the same when the channel is renamed. */
export function destinationOf(channel: {
  readonly receiver?: string | null | undefined;
}): string | undefined {
  return channel.receiver ?? undefined;
}

/** What its messages are queued for. A channel and its former destinations are different receivers. */
export const addressOf = ({ channel, former }: Pick<Receiver, 'channel' | 'former'>): string =>
  former ?? channel;

/** None for an alert that is not known. */
export function receiversOf(alert: AlertState | null | undefined): readonly Receiver[] {
  return alert?.tracks ?? [];
}

/** Those who answer for the alert. Whatever decides when people are paged must ask these alone: see `limited.ts`. */
export const listResponding = (alert: AlertState | null | undefined): Receiver[] =>
  receiversOf(alert).filter(({ isLimited }) => isLimited !== true);

export const findReceiver = (alert: AlertState, channel: string): Receiver | undefined =>
  receiversOf(alert).find((one) => one.channel === channel);

export function withReceivers(alert: AlertState, receivers: readonly Receiver[]): AlertState {
  return { ...alert, tracks: receivers };
}

/** Whether no receiver awaits another message. */
export function isDone(alert: AlertState): boolean {
  if (alert.facts.isOneOff) return !receiversOf(alert).some(isPending);
  return alert.over !== null && !receiversOf(alert).some(isFiring);
}
