/** The one place where a notification becomes a message: each waits in its batch (`enqueue.ts`) until `sendBatch` takes it. */
import { messagesOf } from '../grouping/batches.ts';
import type { RoutingContext } from '../holds/context.ts';
import type { GroupState, Item } from '../model/message.ts';
import { currentChannel } from '../receivers/destinations.ts';
import { isLimited } from '../receivers/listeners.ts';
import { wakeAt, type Turn } from '../turn-state.ts';

/** Sends the batch if it is due, and forgets it once its interval has passed. */
export function sendBatch(turn: Turn, [key, batch]: [string, GroupState]): void {
  const { atMs, config, batches } = turn;
  const { readyAtMs, sentAtMs, intervalMs } = batch;
  const channel = currentChannel(batch, config);
  if (channel === null) batches.delete(key);
  else if (readyAtMs === null) {
    if ((sentAtMs ?? 0) + intervalMs <= atMs) batches.delete(key);
  } else if (readyAtMs <= atMs) {
    const items = batch.pending.map(({ isFirst: _first, isAnswered: _answered, ...item }) => item);
    const pending = withAcks(items, channel, turn);
    turn.sends.push(...messagesOf({ ...batch, channel, pending }, config));
    batches.set(key, { ...batch, sentAtMs: atMs, readyAtMs: null, pending: [] });
  } else wakeAt(turn, readyAtMs);
}

/** Every message about an acknowledged alert says who has it. */
function withAcks(
  items: readonly Item[],
  channel: string,
  { alerts, config }: RoutingContext,
): readonly Item[] {
  if (isLimited(channel, config)) return items;
  return items.map((item) => {
    if (item.step === 'resolved' || item.step === 'acknowledged') return item;
    const alert = alerts.get(item.alert);
    return alert?.acknowledged ? { ...item, ack: alert.acknowledged.id } : item;
  });
}
