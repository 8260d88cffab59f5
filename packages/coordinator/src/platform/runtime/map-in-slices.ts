import { setImmediate as nextTurn } from 'node:timers/promises';

const SLICE_MS = 20;

/** Like `items.map(work)`, but yields regularly so that leases and rounds keep running. */
export async function mapInSlices<T, R>(items: readonly T[], work: (item: T) => R): Promise<R[]> {
  const done: R[] = [];
  let beganAt = performance.now();
  for (const item of items) {
    done.push(work(item));
    if (performance.now() - beganAt < SLICE_MS) continue;
    await nextTurn();
    beganAt = performance.now();
  }
  return done;
}
