/** Queries that write and delete the minutes of open hours (`minute-sheet.ts`). */
import type { Uuid7 } from '@trustmonitor/protocol';
import { grouped } from '../../runtime/grouped.ts';
import { plainArray, textArray, timeArray } from '../arrays.ts';
import type { Queryable } from '../database.ts';
import type { MonitorBucket } from '../rounds/index.ts';
import { formatMinute, type MinuteSums } from './minute-sheet.ts';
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
  const rows = [...grouped(minutes, ({ monitor }) => sheets.get(monitor))].flatMap(([sheet, own]) =>
    [...grouped(own, ({ at }) => at.getTime())].flatMap(([atMs, together]) => {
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
