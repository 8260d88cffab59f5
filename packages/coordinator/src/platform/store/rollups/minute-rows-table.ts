/** The rows in which releases up to 0.6.0 kept minutes. Only their conversion reads them. */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import type { Rollups } from './rollup-rows.ts';
import { packParts, selectParts, type FilledBucket } from './rollups-table.ts';

export async function hasMinuteRows(db: Queryable): Promise<boolean> {
  const { rows } = await db.query(
    'select from rollup_minute union all select from verdict_minute limit 1',
  );
  return rows.length > 0;
}

/** Moves the rows of these monitors' oldest hour into its blocks. Returns whether there were any. The monitors must be locked. */
export async function packOldestMinuteRows(
  tx: Queryable,
  monitors: readonly string[],
): Promise<boolean> {
  const at = await selectOldestHour(tx, monitors);
  if (at === null) return false;
  const taken = await takeRows(tx, monitors, at);
  const buckets = [...taken.keys()].map((monitor) => ({ monitor, at }));
  const merged = (await selectParts(tx, 'hour', buckets)).map((packed): FilledBucket => ({
    ...packed,
    regions: overlay(packed.regions, taken.get(packed.monitor)?.regions),
    verdicts: overlay(packed.verdicts, taken.get(packed.monitor)?.verdicts),
  }));
  await packParts(tx, 'hour', merged);
  return true;
}

/** A late result rewrote its minute as a row, which replaces the one in the block. */
function overlay<Row extends { readonly atMs: number }>(
  packed: readonly Row[],
  rows: readonly Row[] = [],
): Row[] {
  const rewritten = new Set(rows.map(({ atMs }) => atMs));
  return [...packed.filter(({ atMs }) => !rewritten.has(atMs)), ...rows];
}

async function selectOldestHour(db: Queryable, monitors: readonly string[]): Promise<Date | null> {
  const { rows } = await db.query<{ at: Date | null }>(
    `select date_bin('1 hour', min(least((select min(at) from rollup_minute where monitor = m.id),
                                         (select min(at) from verdict_minute where monitor = m.id))), 'epoch') as at
       from unnest($1::text[]) as m (id)`,
    [monitors],
  );
  return rows[0]?.at ?? null;
}

/** Deletes them, and returns them by monitor. */
async function takeRows(
  tx: Queryable,
  monitors: readonly string[],
  hour: Date,
): Promise<Map<string, Rollups>> {
  const { rows } = await tx.query<Rollups & { monitor: string }>(
    `with region as (
       delete from rollup_minute where monitor = any ($1) and at >= $2 and at < $3
       returning monitor, date_part('epoch', at) * 1000 as "atMs", region, up, down, abstain, slow, failures,
                 total_us as "totalUs", buckets, counts, measurements),
     verdict as (
       delete from verdict_minute where monitor = any ($1) and at >= $2 and at < $3
       returning monitor, date_part('epoch', at) * 1000 as "atMs", up, degraded, partial, down, unknown,
                 up_ms, degraded_ms, partial_ms, down_ms, unknown_ms)
     select monitor, coalesce(regions, '[]') as regions, coalesce(verdicts, '[]') as verdicts
       from (select monitor, json_agg(r) as regions from region r group by monitor) as r
       full join (select monitor, json_agg(v) as verdicts from verdict v group by monitor) as v using (monitor)`,
    [monitors, hour, new Date(hour.getTime() + HOUR_MS)],
  );
  return new Map(rows.map((row) => [row.monitor, row]));
}
