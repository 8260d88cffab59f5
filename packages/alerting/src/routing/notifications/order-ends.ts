/** A new route gives an alert's receivers other batches. Its recovery must not leave before what still waits in the old ones. */
import { dropPending } from '../grouping/batches.ts';
import type { GroupState, Item } from '../model/message.ts';
import { addressOf } from '../model/receiver.ts';
import type { Turn } from '../turn-state.ts';

const nameItem = (batch: GroupState, { alert }: Item): string => `${addressOf(batch)} ${alert}`;

export function orderEnds({ batches }: Turn): void {
  /** By channel and alert: the latest message that is no recovery. */
  const waiting = new Map<string, { readonly key: string; readonly news: number }>();
  for (const [key, batch] of batches) {
    for (const item of batch.pending.filter(({ step }) => step !== 'resolved')) {
      const name = nameItem(batch, item);
      if (item.news >= (waiting.get(name)?.news ?? 0)) waiting.set(name, { key, news: item.news });
    }
  }
  if (waiting.size === 0) return;
  for (const [key, batch] of batches) {
    const moved = batch.pending.filter((item) => {
      const earlier = item.step === 'resolved' ? waiting.get(nameItem(batch, item)) : undefined;
      const target = earlier && earlier.key !== key && batches.get(earlier.key);
      if (!target || earlier.news >= item.news) return false;
      batches.set(earlier.key, { ...target, pending: [...target.pending, item] });
      return true;
    });
    if (moved.length > 0)
      batches.set(
        key,
        dropPending(batch, (item) => moved.includes(item)),
      );
  }
}
