/**
 * Packs older hours by day, and by hour those minutes that are rows (`store-minutes.ts`).
 *
 *     bucket rolled up, and old -> its parts are replaced by one block in one transaction
 *     bucket due again          -> unpacked, in the transaction that made it due (`roll-up.ts`)
 *
 * There is no queue: a sweep asks each monitor for its oldest rows. So it also finds those of
 * earlier releases, and whatever another coordinator has left.
 */
import { IN_ROWS_MS, PACKED, type PackedLevel } from '../../platform/store/blocks/rollup-block.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { LEVELS } from './rollups-table.ts';
import { lockMonitors, selectOwnMonitors, type Shards } from './share-table.ts';
import { FULL_SPEED, runStep } from './steps.ts';
import { packParts, selectOldestInRows, unpackParts } from './rollup-blocks-table.ts';

/** A bucket of each is some 10,000 rows. */
const MONITORS_AT_ONCE = 50;

/**
 * Sweeps the monitors whose ids follow `after`. Returns where to go on, if `pace` or retention
 * stops it, and null at the end.
 */
export async function packRollups(
  database: Database,
  nowMs: number,
  { pace = FULL_SPEED, shards = null as Shards, after = '' } = {},
): Promise<string | null> {
  for (let done = after; ;) {
    const monitors = await selectOwnMonitors(database, shards, done, MONITORS_AT_ONCE);
    if (monitors.length === 0) return null;
    for (const level of ['minute', 'hour'] as const) {
      for (let left = monitors; left.length > 0;) {
        const asked = left;
        const steps = await runStep(database, async (tx) => {
          left = await packOldest(tx, level, asked, nowMs);
          return 1;
        });
        if (steps === 0 || !(await pace())) return done;
      }
    }
    done = monitors.at(-1) ?? done;
  }
}

/** Returns the monitors that had something to pack. */
async function packOldest(
  tx: Queryable,
  level: PackedLevel,
  monitors: readonly string[],
  nowMs: number,
): Promise<string[]> {
  const { block } = PACKED[level];
  const { widthMs } = LEVELS[block];
  const before = new Date(Math.floor((nowMs - IN_ROWS_MS[level]) / widthMs) * widthMs);
  await lockMonitors(tx, monitors);
  const buckets = await selectOldestInRows(tx, level, monitors, before);
  if (buckets.length === 0) return [];
  await unpackParts(
    tx,
    buckets.map((bucket) => ({ ...bucket, level: block })),
  );
  await packParts(tx, level, buckets);
  return buckets.map(({ monitor }) => monitor);
}
