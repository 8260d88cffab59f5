/** History is rewritten in short transactions, so that it neither delays checks nor holds back vacuum. */
import type { Pace } from '../../platform/offload/task.ts';
import { tryShareLock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';

/** Returns the number of items that it handled. */
type Step = (tx: Queryable) => Promise<number>;

/** Returns 0 while retention runs. The step locks the monitors that it rewrites (`share-table.ts`). */
export function runStep(database: Database, step: Step): Promise<number> {
  return database.transaction(async (tx) => ((await tryShareLock(tx, 'history')) ? step(tx) : 0));
}

/** Until a step finds nothing to do, or `pace` stops it. Returns the number of items handled. */
export async function repeatStep(database: Database, pace: Pace, step: Step): Promise<number> {
  let total = 0;
  for (;;) {
    const count = await runStep(database, step);
    total += count;
    if (count === 0 || !(await pace())) return total;
  }
}
