/**
 * "Notified" belongs to a destination, such as a phone number or a routing key, and not to a channel's id.
 *
 *     the destination changes ---- the new one gets the open alert, and the former one its end
 *     some recipients change ----- the same for those; the others go on
 *     the channel is deleted ----- its destination gets the end
 */
import { currentChannel } from './groups.ts';
import { destinationOf, isFiring, logOf, NOT_NOTIFIED, receiversOf, withLog } from './receiver.ts';
import type { FormerDestination, RoutingConfig } from './config.ts';
import type { AlertState, Receiver } from './state.ts';

/** Notes where the channel leads now. */
export function withDestination(
  receiver: Receiver,
  { channels, formers }: RoutingConfig,
): Receiver {
  const destination = destinationOf(channels.get(receiver.channel) ?? {});
  const generation = formers?.findLast(({ channel }) => channel === receiver.channel)?.number;
  return {
    ...receiver,
    ...(destination && { receiver: destination }),
    ...(generation && { generation }),
  };
}

/** The alert's receivers, with one more for each notified destination that its channel has left since. */
export function splitByDestination(alert: AlertState, config: RoutingConfig): Receiver[] {
  const { key } = alert.facts;
  return receiversOf(alert).flatMap((receiver) => {
    const former = findFormer(receiver, config);
    if (former === undefined) return receiver;
    const { address, added, unheard } = former;
    const { isCovered, knownAs = key } = logOf(receiver);
    const now = withDestination(receiver, config);
    if (unheard.includes(knownAs)) return now;
    const group = JSON.stringify([...(JSON.parse(receiver.group) as string[]), address]);
    // The end of a group comes from the member that paged.
    const onResolve = receiver.onResolve && !isCovered;
    const left = address === null ? [] : [{ ...receiver, former: address, group, onResolve }];
    if (added === null && (alert.acknowledged === null || isCovered))
      return [{ ...now, ...NOT_NOTIFIED, knownAs: undefined, againAtMs: undefined }, ...left];
    // An acknowledgement holds first pages, so the alert is sent as an update, followed by who has it.
    if (added === null) return [withLog(now, { eventId: null, isAckNotified: false }), ...left];
    if (added.length === 0 || isCovered) return [now, ...left];
    const onlyTo = logOf(receiver).eventId === alert.newest ? added : undefined;
    return [{ ...withLog(now, { eventId: null }), onlyTo }, ...left];
  });
}

function findFormer(receiver: Receiver, config: RoutingConfig): FormerDestination | undefined {
  if (!config.formers?.length || !isFiring(receiver) || receiver.former !== undefined)
    return undefined;
  const now = config.channels.get(currentChannel(receiver, config) ?? '');
  if (now !== undefined && isSameDestination(receiver, now)) return undefined;
  return config.formers.find(
    ({ channel, number }) => channel === receiver.channel && number > (receiver.generation ?? 0),
  );
}

export const isSameDestination = (
  one: Receiver,
  other: Parameters<typeof destinationOf>[0],
): boolean => destinationOf(one) !== undefined && destinationOf(one) === destinationOf(other);

/** Also for a channel that is deleted. */
export function findPerGroup(
  { channel, former }: Pick<Receiver, 'channel' | 'former'>,
  { channels, formers }: RoutingConfig,
): FormerDestination['perGroup'] {
  return (
    former === undefined
      ? channels.get(channel)
      : formers?.find(({ address }) => address === former)
  )?.perGroup;
}
