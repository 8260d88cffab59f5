/**
 * Batches the notifications of one channel into one message, as Alertmanager's groups do.
 *
 *     quiet   -- a notification ------------------> waiting   for `groupWait`, if set
 *     waiting -- the wait ends -------------------> sent      all pending items, in one message
 *     sent    -- a notification, too soon --------> waiting   until `groupInterval` after the last
 *     sent    -- `groupInterval` has passed ------> quiet
 */
import type { RoutingConfig } from '../model/config.ts';
import type { GroupState, Item, Send } from '../model/message.ts';
import { addressOf, type Receiver } from '../model/receiver.ts';

const DEFAULT_MAX_ITEMS = 100;

export function withItem(
  group: GroupState | undefined,
  receiver: Receiver,
  item: Item,
  waitsUntilMs: number,
): GroupState {
  const { channel, groupWaitMs: waitMs, groupIntervalMs: intervalMs } = receiver;
  const before = group ?? {
    channel,
    destination: receiver.destination,
    former: receiver.former,
    sentAtMs: null,
    readyAtMs: null,
    pending: [],
  };
  const earliest = (before.sentAtMs ?? -Infinity) + intervalMs;
  const readyAtMs = Math.min(before.readyAtMs ?? Infinity, Math.max(waitsUntilMs, earliest));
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

/** Takes pending items out of a group, which stays the same object if there are none such. */
export function dropPending<Group extends Pick<GroupState, 'pending' | 'readyAtMs'>>(
  group: Group,
  isDropped: (item: Item, place: number) => boolean,
): Group {
  const pending = group.pending.filter((item, place) => !isDropped(item, place));
  if (pending.length === group.pending.length) return group;
  return { ...group, pending, readyAtMs: pending.length === 0 ? null : group.readyAtMs };
}
