/** Queries that write, read and delete the minutes of open hours (`minute-sheet.ts`). */
import type { Uuid7 } from '@trustmonitor/protocol';
import { plainArray, textArray, timeArray } from '../arrays.ts';
import type { Queryable } from '../database.ts';
import type { MonitorBucket } from '../rounds/index.ts';
import { formatMinute, parseRegions, type MinuteSums } from './minute-sheet.ts';
import type { RegionRow } from './rollup-rows.ts';
import { UNFLUSHED } from '../unflushed.ts';

const ROWS_AT_ONCE = 5_000;

export type SummedMinute = MonitorBucket & MinuteSums;

/**
 * For the monitors that have a sheet. Of two texts for one minute, `jsonb` keeps the later. Rows are written in one order,
 * because two coordinators share sheets after a takeover.
 */
export async function upsertSheets(
  tx: Queryable,
  minutes: readonly SummedMinute[],
  sheets: ReadonlyMap<string, Uuid7>,
): Promise<void> {
  const rows = [...Map.groupBy(minutes, ({ monitor }) => sheets.get(monitor))].flatMap(
    ([sheet, own]) =>
      [...Map.groupBy(own, ({ at }) => at.getTime())].flatMap(([atMs, together]) => {
        const texts = together.map(
          (one) => `${JSON.stringify(one.monitor)}:${JSON.stringify(formatMinute(one))}`,
        );
        return sheet === undefined ? [] : { sheet, atMs, sums: `{${texts.join()}}` };
      }),
  );
  if (rows.length === 0) return;
  // The minutes' notes are deleted later, so what a crash undoes is summed again.
  await tx.query(
    `insert into minute_sheet (sheet, at, sums)
     select * from unnest($1::uuid[], $2::timestamptz[], $3::text[]::jsonb[]) order by 1, 2
     on conflict (sheet, at) do update set sums = minute_sheet.sums || excluded.sums returning ${UNFLUSHED}`,
    [
      plainArray(rows.map(({ sheet }) => sheet)),
      timeArray(rows.map(({ atMs }) => atMs)),
      textArray(rows.map(({ sums }) => sums)),
    ],
  );
}

/**
 * The newest minute of each of these monitors that has one on a sheet of this hour or the last. An older hour is on a
 * sheet only after a late result, and its minutes need not be the newest.
 */
export async function selectNewestMinutes(
  db: Queryable,
  monitors: readonly string[],
): Promise<{ monitor: string; regions: RegionRow[] }[]> {
  const { rows } = await db.query<{ monitor: string; atMs: number; text: string }>(
    `select monitor, at_ms as "atMs", minute as text from select_newest_minutes($1::text[], $now - interval '2 hours')`,
    [textArray(monitors)],
  );
  return rows.map(({ monitor, atMs, text }) => ({ monitor, regions: parseRegions(atMs, text) }));
}

/** Deletes some rows from before the oldest hour that is open. Returns how many. */
export async function deleteClosedSheets(tx: Queryable): Promise<number> {
  const { rowCount } = await tx.query(
    `delete from minute_sheet where ctid = any (array(
       select ctid from minute_sheet
        where sheet < coalesce((select uuid7_floor(min(at)) from rollup_due where sheet is not null),
                               'ffffffff-ffff-ffff-ffff-ffffffffffff')
        order by sheet limit $1 for update skip locked))`,
    [ROWS_AT_ONCE],
  );
  return rowCount ?? 0;
}
