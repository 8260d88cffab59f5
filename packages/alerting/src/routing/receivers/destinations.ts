/**
 * "Notified" belongs to a destination, such as a phone number or a routing key, and not to a channel's id.
 *
 *     the destination changes ---- the new one gets the open alert, and the former one its end
 *     some recipients change ----- the same for those; the others go on
 *     the channel is deleted ----- its destination gets the end
 */
import { cancelNextPage } from '../escalation/clock.ts';
import type { AlertState } from '../model/alert.ts';
import type { FormerDestination, RoutingConfig } from '../model/config.ts';
import {
  isDeduplicated,
  isFiring,
  NOT_NOTIFIED,
  notifiedEvent,
  withAckEnded,
  withNotified,
  type Address,
  type Receiver,
} from '../model/receiver.ts';

/** Notes where the channel leads now. */
export function withDestination(
  receiver: Receiver,
  { channels, formers }: RoutingConfig,
): Receiver {
  const destination = channels.get(receiver.channel)?.receiver;
  const generation = formers?.findLast(({ channel }) => channel === receiver.channel)?.number;
  return {
    ...receiver,
    ...(destination && { destination }),
    ...(generation && { generation }),
  };
}

/** The alert's receivers, with one more for each notified destination that its channel has left since. */
export function splitByDestination(alert: AlertState, config: RoutingConfig): Receiver[] {
  const { key } = alert.facts;
  return alert.receivers.flatMap((receiver) => {
    const former = findFormer(receiver, config);
    if (former === undefined) return receiver;
    const { address, added, unheard } = former;
    const { knownAs = key } = receiver;
    const isUnsent = isDeduplicated(receiver);
    const now = withDestination(receiver, config);
    if (unheard.includes(knownAs)) return now;
    const group = JSON.stringify([...(JSON.parse(receiver.group) as string[]), address]);
    // The end of a group comes from the member that paged.
    const onResolve = receiver.onResolve && !isUnsent;
    const left = address === null ? [] : [{ ...receiver, former: address, group, onResolve }];
    if (added === null && (alert.acknowledged === null || isUnsent))
      return [cancelNextPage({ ...now, ...NOT_NOTIFIED, knownAs: undefined }), ...left];
    // An acknowledgement holds first pages, so the alert is sent as an update, followed by who has it.
    if (added === null) return [withNotified(withAckEnded(now), { eventId: null }), ...left];
    if (added.length === 0 || isUnsent) return [now, ...left];
    const onlyTo = notifiedEvent(receiver) === alert.newest ? added : undefined;
    return [{ ...withNotified(now, { eventId: null }), onlyTo }, ...left];
  });
}

function findFormer(receiver: Receiver, config: RoutingConfig): FormerDestination | undefined {
  if (!config.formers?.length || !isFiring(receiver) || receiver.former !== undefined)
    return undefined;
  const now = config.channels.get(currentChannel(receiver, config) ?? '');
  if (isSameDestination(receiver, now?.receiver)) return undefined;
  return config.formers.find(
    ({ channel, number }) => channel === receiver.channel && number > (receiver.generation ?? 0),
  );
}

export const isSameDestination = (
  { destination }: Address,
  other: string | null | undefined,
): boolean => destination !== undefined && destination === other;

/** Also for a channel that is deleted. */
export function findPerGroup(
  { channel, former }: Address,
  { channels, formers }: RoutingConfig,
): FormerDestination['perGroup'] {
  return (
    former === undefined
      ? channels.get(channel)
      : formers?.find(({ address }) => address === former)
  )?.perGroup;
}

/** It wakes people, and keeps an incident open under a key: see `holds/pager-incidents.ts`. */
export function isPager({ channel, former }: Address, { channels }: RoutingConfig): boolean {
  const { isPaging = false, perGroup } = channels.get(channel) ?? {};
  return former === undefined && isPaging && perGroup === undefined;
}

/** Whether one member's message can stand for the others of its group. */
export const getsGroupAsOne = (address: Address, config: RoutingConfig): boolean =>
  findPerGroup(address, config) !== undefined || isPager(address, config);

/** The channel's current name, following renames; null if it was deleted. */
export function currentChannel(stored: Address, { channels }: RoutingConfig): string | null {
  if (channels.has(stored.channel) || stored.former !== undefined) return stored.channel;
  const { destination } = stored;
  if (destination === undefined) return null;
  return [...channels].find(([, one]) => one.receiver === destination)?.[0] ?? null;
}
