/**
 * A receiver is one destination of one alert, with what it has been notified of. Alertmanager calls that its notification log.
 *
 *     pending  -- it is due, and nothing holds it --------------> firing
 *     pending  -- the alert is resolved ------------------------> pending    it is never notified
 *     firing   -- an update, a reminder or a further page ------> firing
 *     firing   -- the alert is resolved, and nothing holds it --> resolved
 *     resolved -- the alert fires again ------------------------> pending
 *     firing   -- it needs a first message after all -----------> pending    a new destination, its peer is gone, or its page was withdrawn
 */
import type { HOLD_KINDS, QuietHours } from '@trustmonitor/protocol';

export type Receiver = Responder | Listener;

/** A receiver that a route names. It answers for the alert, so it can be woken, reminded and escalated to. */
export interface Responder extends Address, Delivery, Log {
  readonly role: 'responder';
  /** The escalation delay. Unless 0, the channel is notified only while the alert is unacknowledged. */
  readonly afterMs: number;
  /** Absent if one step pages it, at its beginning. Read it by `listPages`. */
  readonly pages?: readonly Page[] | undefined;
  /** When it is paged again: by a later step, after an acknowledgement, or for a withdrawn page. See `escalation/clock.ts`. */
  readonly nextPageAtMs?: number | undefined;
  readonly remindEveryMs: number | null;
  readonly quietHours: QuietHours | null;
  /** Its route asks for alerts that an incident explains. */
  readonly sendExplained?: true;
  /** The rotation in which the channel's owner is on call. */
  readonly rotation?: string | undefined;
  /** Its owner has taken over since its last notification: see `escalation/handover.ts`. */
  readonly isHandedOver?: true | undefined;
}

/** A limited channel, such as a client's. It has no steps, reminders or quiet hours: see `receivers/listeners.ts`. */
export interface Listener extends Address, Delivery, Log {
  readonly role: 'listener';
}

/** Where its messages go: see `receivers/destinations.ts`. */
export interface Address {
  readonly channel: string;
  /** Identifies the channel across renames. */
  readonly destination?: string | undefined;
  /** The number of the channel's latest `FormerDestination` when it was routed. */
  readonly generation?: number | undefined;
  /** It is a former destination of the channel, with this address. */
  readonly former?: string | undefined;
}

/** How the settings apply to it: see `receivers/reroute.ts`. */
interface Delivery {
  /** Notifications with the same group are sent together. */
  readonly group: string;
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  readonly onResolve: boolean;
  /** When it was added, or had to wait again, if that was after the alert opened. Its delay counts from then. */
  readonly namedAtMs?: number;
  /** No route names it any more, so it is notified only of the alert's end. */
  readonly isUnrouted?: boolean;
  /** It left when a route's hours changed or its alert began only to warn. It may return, so it is also notified of an acknowledgement. */
  readonly isOffHours?: true;
  /** A route's hours brought it in after those who knew of the alert had acknowledged it. */
  readonly isAfterAck?: true;
}

interface Log {
  readonly state: Pending | Notified;
  /** Why a notification that is due was not sent. */
  readonly hold: Suppression | null;
  readonly lastHold?: PastHold | undefined;
  /** A message of its group has named or counted this alert. */
  readonly isMentioned: boolean;
  /** For a pager: the key under which it has the alert, if that is another alert's. See `turn/continuation.ts` and `notifications/pager-keys.ts`. */
  readonly knownAs?: string | undefined;
  /** Its next update is news only to these recipients, who were added to the channel. */
  readonly onlyTo?: readonly string[] | undefined;
}

interface Waited {
  /** Its page was withdrawn, and would have left its batch then. It does not wait for `groupWait` a second time. */
  readonly readyAtMs?: number | undefined;
}

interface Pending extends Waited {
  readonly status: 'pending';
}

export interface Notified extends Waited {
  /** What its last notification said about the alert. */
  readonly status: 'firing' | 'resolved';
  /** The latest event that opened or updated the alert, of those that it was notified of. Null makes an update due. */
  readonly eventId: number | null;
  /** Both are null if a release that kept no state notified it. */
  readonly firstAtMs: number | null;
  readonly lastAtMs: number | null;
  /** Which acknowledgement it was notified of since its last page: the one in force, or one that has ended. */
  readonly ack: 'none' | 'current' | 'earlier';
  /** It has had no message of this alert, because a peer's stood for each: see `holds/deduplicate.ts`. */
  readonly isDeduplicated: boolean;
}

/** One notification by an escalation, in ms from its start. */
export interface Page {
  /** When its step begins. */
  readonly stepMs: number;
  /** Later than that for a person's further channels. */
  readonly afterMs: number;
}

/** Why a notification that is due is not sent yet. */
export interface Suppression {
  readonly kind: (typeof HOLD_KINDS)[number];
  readonly why: string;
  /** What causes it: a silence id, a monitor or a region. */
  readonly by: string | null;
  /** When it expires; null if only an event ends it. */
  readonly untilMs: number | null;
  /** The key of the alert that inhibits it. */
  readonly alert?: string | undefined;
  /** The person who asked for it, as in the audit log. */
  readonly who?: string | undefined;
  /** The event that ends it, after "until". It names no monitor, so everybody may read it. */
  readonly ends?: string | undefined;
}

/** What last held a receiver's first notification, and when that was sent after all. */
export type PastHold = Suppression & { readonly endedAtMs?: number };

export const NOT_NOTIFIED = {
  state: { status: 'pending' },
  hold: null,
  isMentioned: false,
} as const;

export const isResponder = (receiver: Receiver): receiver is Responder =>
  receiver.role === 'responder';
export const isListener = (receiver: Receiver): receiver is Listener =>
  receiver.role === 'listener';

export const isPending = ({ state }: Receiver): boolean => state.status === 'pending';
export const isFiring = ({ state }: Receiver): boolean => state.status === 'firing';
export const isUnrouted = (receiver: Receiver): boolean => receiver.isUnrouted === true;

const findNotified = ({ state }: Receiver): Notified | undefined =>
  state.status === 'pending' ? undefined : state;

export const notifiedEvent = (receiver: Receiver): number | null =>
  findNotified(receiver)?.eventId ?? null;
export const firstNotifiedAt = (receiver: Receiver): number | null =>
  findNotified(receiver)?.firstAtMs ?? null;
export const lastNotifiedAt = (receiver: Receiver): number | null =>
  findNotified(receiver)?.lastAtMs ?? null;
export const isDeduplicated = (receiver: Receiver): boolean =>
  findNotified(receiver)?.isDeduplicated ?? false;
export const isAckNotified = (receiver: Receiver): boolean =>
  findNotified(receiver)?.ack === 'current';
/** Of this or an earlier acknowledgement, and it has not been paged since. */
export const wasAckNotified = (receiver: Receiver): boolean =>
  (findNotified(receiver)?.ack ?? 'none') !== 'none';

/** The receiver after its first notification, of this event. */
export function asFiring(receiver: Receiver, eventId: number, atMs: number | null): Receiver {
  const times = { firstAtMs: atMs, lastAtMs: atMs };
  return {
    ...receiver,
    state: { status: 'firing', eventId, ...times, ack: 'none', isDeduplicated: false },
  };
}

/** Changes what a receiver was notified of. A pending receiver stays as it is. */
export function withNotified(receiver: Receiver, changes: Partial<Notified>): Receiver {
  const notified = findNotified(receiver);
  return notified ? { ...receiver, state: { ...notified, ...changes } } : receiver;
}

/** For when the acknowledgement ends or is replaced. */
export const withAckEnded = (receiver: Receiver): Receiver =>
  isAckNotified(receiver) ? withNotified(receiver, { ack: 'earlier' }) : receiver;

/** For an alert that fires again before every channel was notified of its end. */
export const resetReceiver = (receiver: Receiver): Receiver =>
  receiver.state.status === 'resolved' ? { ...receiver, ...NOT_NOTIFIED } : receiver;

/** Gives `receiver` what `known` has been notified of. */
export function withLogOf(
  receiver: Receiver,
  { state, hold, lastHold, isMentioned, knownAs }: Receiver,
): Receiver {
  return { ...receiver, state, hold, lastHold, isMentioned, knownAs };
}

/** What its messages are queued for. A channel and its former destinations are different receivers. */
export const addressOf = ({ channel, former }: Address): string => former ?? channel;

/** The JSON pointer of the rule that a receiver follows; null for a monitor's own routes, and for a limited channel. */
export function ruleOf({ group }: Pick<Receiver, 'group'>): string | null {
  const [path] = JSON.parse(group) as [string];
  return path === 'own' ? null : path;
}
