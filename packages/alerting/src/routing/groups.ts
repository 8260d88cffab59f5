/**
 * Groups notifications about several alerts into one message per channel.
 *
 *     quiet   -- something to say ----------------> waiting   for `groupWait`, or not at all
 *     waiting -- its time has come ---------------> sent      all that waits, in one message
 *     sent    -- something to say, too soon ------> waiting   until `groupInterval` after that
 *     sent    -- `groupInterval` has passed ------> quiet
 */
import type { GroupState, Item, RoutingConfig, Send, Track } from './types.ts';

export function withItem(
  group: GroupState | undefined,
  track: Track,
  item: Item,
  atMs: number,
): GroupState {
  const { channel, receiver, groupWaitMs: waitMs, groupIntervalMs: intervalMs } = track;
  const before = group ?? { channel, receiver, sentAtMs: null, readyAtMs: null, pending: [] };
  const earliest = (before.sentAtMs ?? -Infinity) + intervalMs;
  const readyAtMs = before.readyAtMs ?? Math.max(atMs + waitMs, earliest);
  return { ...before, waitMs, intervalMs, readyAtMs, pending: [...before.pending, item] };
}

/** As many messages as it takes; one for each item where nothing is to be put together. */
export function messagesOf(group: GroupState, maxItems: number): Send[] {
  const { channel, pending, waitMs, intervalMs } = group;
  const size = waitMs + intervalMs === 0 ? 1 : Math.max(1, maxItems);
  const count = Math.ceil(pending.length / size);
  return Array.from({ length: count }, (_, i) => {
    return { channel, items: pending.slice(i * size, (i + 1) * size) };
  });
}

/** Where messages to a channel go: under another name, where it was renamed; null where it is gone. */
export function channelNow(
  { channel, receiver }: Pick<GroupState, 'channel' | 'receiver'>,
  { channels }: RoutingConfig,
): string | null {
  if (channels.has(channel)) return channel;
  if (receiver === undefined) return null;
  return [...channels].find(([, one]) => one.receiver === receiver)?.[0] ?? null;
}
