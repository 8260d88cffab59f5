/**
 * Merges what a router did in memory into the stored state of an alert. The stored facts stay, because only signed
 * votes change them. Memory adds who was notified, and the acknowledgement.
 *
 * Every coordinator hands over its own copy, so merging twice changes nothing.
 */
import { withReceivers, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertChange } from '../model/facts.ts';
import {
  addressOf,
  isFiring,
  lastNotifiedAt,
  NOT_NOTIFIED,
  notifiedEvent,
  resetReceiver,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import { isPager } from '../receivers/destinations.ts';
import { hadMessage } from '../told/told.ts';

/** The events that exist only in memory count from here, so that they are newer than any stored one. */
export const FIRST_MEMORY_EVENT = 2 ** 50;

export interface CarriedAlert {
  readonly state: AlertState;
  /** The stored acknowledgement that the router in memory began with. */
  readonly knownAck: number | null;
}

const notifiedAt = (receiver: Receiver): number => lastNotifiedAt(receiver) ?? -Infinity;
const escalatedAt = ({ escalated }: AlertState): number => escalated?.atMs ?? -Infinity;

export function carryOver(stored: AlertState, carried: CarriedAlert): AlertState {
  const memory = withStoredEvents(carried.state, stored.newest);
  const { acknowledged, over, openedAtMs } = memory;
  const receivers = mergeLogs(stored, memory);
  if (over === null) {
    const isNewAck = stored.acknowledged !== null && stored.acknowledged.id !== carried.knownAck;
    const merged = {
      ...stored,
      // The next turn applies the current settings.
      settings: '',
      standIn: undefined,
      openedAtMs: Math.min(openedAtMs, stored.openedAtMs),
      acknowledged: isNewAck ? stored.acknowledged : acknowledged,
      escalated: escalatedAt(memory) >= escalatedAt(stored) ? memory.escalated : stored.escalated,
      recoveredAtMs: undefined,
      continuedAs: stored.continuedAs ?? memory.continuedAs,
      member:
        stored.member === null || memory.continuedAs ? null : (memory.member ?? stored.member),
    };
    return withReceivers(merged, receivers);
  }
  if (stored.over !== null) return withReceivers(stored, receivers);
  if (stored.receivers.some((one) => notifiedAt(one) > over.atMs)) return stored;
  // Those who got the recovery need no second one, and must be paged again if it does not last.
  const recoveredAtMs = stored.facts.kind === 'incident' ? over.atMs : undefined;
  const recovered = { ...stored, acknowledged: null, escalated: undefined, recoveredAtMs };
  return withReceivers(recovered, receivers.map(resetReceiver));
}

/** The alert as it is just before `opening` is routed. */
export function carryInto({ id, facts }: AlertChange, carried: CarriedAlert): AlertState {
  const empty = { ...carried.state, facts, newest: id, acknowledged: null, over: null };
  return carryOver(withReceivers(empty, []), carried);
}

/** For an outage without an incident. Its pagers keep the key that it was sent under, so that its incident goes on there. */
export function withPagerKeys(alert: AlertState, config: RoutingConfig): AlertState {
  const { sentAs } = alert.facts;
  if (sentAs === undefined) return alert;
  const receivers = alert.receivers.map((one) =>
    isPager(one, config) && isFiring(one) && hadMessage(one)
      ? { ...one, knownAs: one.knownAs ?? sentAs }
      : one,
  );
  return withReceivers(alert, receivers);
}

/** An outage has got its incident. Programs, which follow each incident by its id, hear it open. People have had their message. */
export function announceIncident(alert: AlertState, { channels }: RoutingConfig): AlertState {
  const receivers = alert.receivers.map((receiver) => {
    const { isPaging = false, isPersonal = false, perGroup } = channels.get(receiver.channel) ?? {};
    return isPaging || isPersonal || perGroup !== undefined
      ? receiver
      : withNotified(receiver, { eventId: null });
  });
  return withReceivers(alert, receivers);
}

/**
 * For an alert whose incident is lost. Its successor opens with an event whose id may be higher than the lost ones, and
 * that is no news to those who had the last of them.
 */
export function asUpToDate(alert: AlertState): AlertState {
  const receivers = alert.receivers.map((receiver) =>
    (notifiedEvent(receiver) ?? -1) < alert.newest
      ? receiver
      : withNotified(receiver, { eventId: FIRST_MEMORY_EVENT }),
  );
  return withReceivers(alert, receivers);
}

/** For a stored alert whose recovery has reached these addresses. They need no second one, and are paged again if it does not last. */
export function asRecovered(
  alert: AlertState,
  addresses: ReadonlySet<string>,
  recoveredAtMs: number,
): AlertState {
  const receivers = alert.receivers.map((receiver) =>
    addresses.has(addressOf(receiver)) ? { ...receiver, ...NOT_NOTIFIED } : receiver,
  );
  const recovered = { ...alert, acknowledged: null, escalated: undefined, recoveredAtMs };
  return withReceivers(recovered, receivers);
}

/** Replaces the events that existed only in memory by a stored one. */
export function withStoredEvents(alert: AlertState, stored: number): AlertState {
  const replace = (id: number): number => (id < FIRST_MEMORY_EVENT ? id : stored);
  const { newest, acknowledged, over } = alert;
  return withReceivers(
    {
      ...alert,
      newest: replace(newest),
      acknowledged: acknowledged && { ...acknowledged, id: replace(acknowledged.id) },
      over: over && { ...over, id: replace(over.id) },
    },
    alert.receivers.map((receiver) => {
      const eventId = notifiedEvent(receiver);
      // A database that has gone back gives the ids of lost events to new ones.
      return eventId === null
        ? receiver
        : withNotified(receiver, { eventId: Math.min(eventId, stored) });
    }),
  );
}

/** For each channel, the side that notified it last. */
function mergeLogs(stored: AlertState, carried: AlertState): Receiver[] {
  const isUnrecorded = carried.facts.key !== stored.facts.key;
  const merged = new Map(stored.receivers.map((one) => [addressOf(one), one]));
  for (const receiver of carried.receivers) {
    const known = merged.get(addressOf(receiver));
    // Memory did not know the incident, so its recovery has not closed the incident's page.
    const isOwed = isUnrecorded && known !== undefined && isFiring(known);
    if (isOwed && receiver.state.status === 'resolved') continue;
    if (known !== undefined && notifiedAt(receiver) < notifiedAt(known)) continue;
    // The key of the incident's page must still be closed. The notice closes its own.
    const keepsKey = isOwed && hadMessage(known);
    merged.set(addressOf(receiver), keepsKey ? { ...receiver, knownAs: known.knownAs } : receiver);
  }
  return [...merged.values()];
}
