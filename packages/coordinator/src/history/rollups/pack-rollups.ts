/**
 * Packs the hours of older days.
 *
 * There is no queue: a sweep asks each monitor for its oldest rows. So it also finds an hour that a late result has
 * written again, and whatever another coordinator has left.
 */
import { FULL_SPEED, type Pace } from '../../platform/offload/task.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import {
  HOURS_IN_ROWS_MS,
  packParts,
  selectOldestInRows,
  selectParts,
  WIDTH_MS,
} from '../../platform/store/rollups/index.ts';
import type { Shards } from '../../platform/store/shards.ts';
import { lockMonitors, selectOwnMonitors } from './share-table.ts';
import { runStep } from './steps.ts';

/** A bucket of each is some 10,000 rows. */
const MONITORS_AT_ONCE = 50;

interface Sweep {
  readonly pace: Pace;
  readonly shards: Shards;
  readonly after: string;
}

/**
 * Makes blocks for the monitors whose ids follow `after`. Returns where to go on, if `pace` or retention
 * stops it, and null at the end.
 */
export async function packRollups(
  database: Database,
  nowMs: number,
  { pace = FULL_SPEED, shards = null, after = '' }: Partial<Sweep> = {},
): Promise<string | null> {
  for (let done = after; ;) {
    const monitors = await selectOwnMonitors(database, shards, done, MONITORS_AT_ONCE);
    if (monitors.length === 0) return null;
    for (let left = monitors; left.length > 0;) {
      const asked = left;
      const steps = await runStep(database, async (tx) => {
        left = await packOldest(tx, asked, nowMs);
        return 1;
      });
      if (steps === 0 || !(await pace())) return done;
    }
    done = monitors.at(-1) ?? done;
  }
}

/** Returns the monitors that had something to pack. */
async function packOldest(
  tx: Queryable,
  monitors: readonly string[],
  nowMs: number,
): Promise<string[]> {
  const endMs = nowMs - HOURS_IN_ROWS_MS;
  const before = new Date(Math.floor(endMs / WIDTH_MS.day) * WIDTH_MS.day);
  await lockMonitors(tx, monitors);
  const buckets = await selectOldestInRows(tx, monitors, before);
  if (buckets.length === 0) return [];
  await packParts(tx, 'day', await selectParts(tx, 'day', buckets));
  return buckets.map(({ monitor }) => monitor);
}
