/**
 * Groups notifications about several alerts into one message per channel.
 *
 *     quiet   -- a notification ------------------> waiting   for `groupWait`, if set
 *     waiting -- the wait ends -------------------> sent      all pending items, in one message
 *     sent    -- a notification, too soon --------> waiting   until `groupInterval` after the last
 *     sent    -- `groupInterval` has passed ------> quiet
 */
import { addressOf, destinationOf } from './receiver.ts';
import type { RoutingConfig } from './config.ts';
import type { GroupState, Item, Send, Receiver } from './state.ts';

const DEFAULT_MAX_ITEMS = 100;

export function withItem(
  group: GroupState | undefined,
  receiver: Receiver,
  item: Item,
  atMs: number,
): GroupState {
  const { channel, groupWaitMs: waitMs, groupIntervalMs: intervalMs } = receiver;
  const before = group ?? {
    channel,
    receiver: destinationOf(receiver),
    former: receiver.former,
    sentAtMs: null,
    readyAtMs: null,
    pending: [],
  };
  const earliest = (before.sentAtMs ?? -Infinity) + intervalMs;
  const readyAtMs = before.readyAtMs ?? Math.max(atMs + waitMs, earliest);
  return { ...before, waitMs, intervalMs, readyAtMs, pending: [...before.pending, item] };
}

/** Splits the pending items into messages; one per item if grouping is off. */
export function messagesOf(group: GroupState, { channels }: RoutingConfig): Send[] {
  const { channel, pending, waitMs, intervalMs } = group;
  const facts = channels.get(channel);
  const maxItems =
    (group.isInbound && facts?.maxInboundItems) ?? facts?.maxItems ?? DEFAULT_MAX_ITEMS;
  const size = waitMs + intervalMs === 0 ? 1 : Math.max(1, maxItems);
  const count = Math.ceil(pending.length / size);
  return Array.from({ length: count }, (_, i) => {
    return { channel: addressOf(group), items: pending.slice(i * size, (i + 1) * size) };
  });
}

/** The channel's current name, following renames; null if it was deleted. */
export function currentChannel(
  stored: Pick<GroupState, 'channel' | 'receiver' | 'former'>,
  { channels }: RoutingConfig,
): string | null {
  if (channels.has(stored.channel) || stored.former !== undefined) return stored.channel;
  const destination = destinationOf(stored);
  if (destination === undefined) return null;
  return [...channels].find(([, one]) => destinationOf(one) === destination)?.[0] ?? null;
}

/** Takes pending items out of a group, which stays the same object if there are none such. */
export function dropPending(
  group: GroupState,
  isDropped: (item: Item, place: number) => boolean,
): GroupState {
  const pending = group.pending.filter((item, place) => !isDropped(item, place));
  if (pending.length === group.pending.length) return group;
  return { ...group, pending, readyAtMs: pending.length === 0 ? null : group.readyAtMs };
}
