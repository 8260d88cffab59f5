/**
 * Packs the hours of older days, and once after an upgrade the minutes that earlier releases wrote as rows.
 *
 * There is no queue: a sweep asks each monitor for its oldest rows. So it also finds an hour that a late result has
 * written again, and whatever another coordinator has left.
 */
import { FULL_SPEED, type Pace } from '../../platform/offload/task.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import {
  hasMinutesInRows,
  HOURS_IN_ROWS_MS,
  packParts,
  selectOldestInRows,
  selectParts,
  WIDTH_MS,
  type CoarseLevel,
} from '../../platform/store/rollups/index.ts';
import type { Shards } from '../../platform/store/shards.ts';
import { lockMonitors, selectOwnMonitors } from './share-table.ts';
import { runStep } from './steps.ts';

/** A bucket of each is some 10,000 rows. */
const MONITORS_AT_ONCE = 50;

interface Sweep {
  readonly level: CoarseLevel;
  readonly pace: Pace;
  readonly shards: Shards;
  readonly after: string;
}

/**
 * Makes blocks of `level` for the monitors whose ids follow `after`. Returns where to go on, if `pace` or retention
 * stops it, and null at the end.
 */
export async function packRollups(
  database: Database,
  nowMs: number,
  { level = 'day', pace = FULL_SPEED, shards = null, after = '' }: Partial<Sweep> = {},
): Promise<string | null> {
  for (let done = after; ;) {
    const monitors = await selectOwnMonitors(database, shards, done, MONITORS_AT_ONCE);
    if (monitors.length === 0) return null;
    for (let left = monitors; left.length > 0;) {
      const asked = left;
      const steps = await runStep(database, async (tx) => {
        left = await packOldest(tx, level, asked, nowMs);
        return 1;
      });
      if (steps === 0 || !(await pace())) return done;
    }
    done = monitors.at(-1) ?? done;
  }
}

/** Returns whether none is left. Those of due hours are packed when the hours are rolled up. */
export async function packMinuteRows(
  database: Database,
  nowMs: number,
  pace: Pace,
): Promise<boolean> {
  if (await hasMinutesInRows(database)) await packRollups(database, nowMs, { level: 'hour', pace });
  return !(await hasMinutesInRows(database));
}

/** Returns the monitors that had something to pack. */
async function packOldest(
  tx: Queryable,
  level: CoarseLevel,
  monitors: readonly string[],
  nowMs: number,
): Promise<string[]> {
  const endMs = level === 'day' ? nowMs - HOURS_IN_ROWS_MS : nowMs;
  const before = new Date(Math.floor(endMs / WIDTH_MS[level]) * WIDTH_MS[level]);
  await lockMonitors(tx, monitors);
  const buckets = await selectOldestInRows(tx, level, monitors, before);
  if (buckets.length === 0) return [];
  await packParts(tx, level, await selectParts(tx, level, buckets));
  return buckets.map(({ monitor }) => monitor);
}
