/** Queries that write and delete the minutes of open hours (`minute-sheet.ts`). */
import type { Uuid7 } from '@trustmonitor/protocol';
import { grouped } from '../../platform/runtime/grouped.ts';
import { plainArray, textArray, timeArray } from '../../platform/store/arrays.ts';
import { formatMinute } from '../../platform/store/blocks/minute-sheet.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { SummedMinute } from './minutes.ts';

const ROWS_AT_ONCE = 5_000;

export interface MinuteOnSheet {
  readonly sheet: Uuid7;
  readonly minute: SummedMinute;
}

/** In one order, because two coordinators share sheets after a takeover. */
export async function upsertSheets(tx: Queryable, all: readonly MinuteOnSheet[]): Promise<void> {
  if (all.length === 0) return;
  const rows = [...grouped(all, ({ sheet }) => sheet)].flatMap(([sheet, own]) =>
    [...grouped(own, ({ minute }) => minute.at.getTime())].map(([atMs, together]) => {
      const texts = together.map(
        ({ minute }) => `${JSON.stringify(minute.monitor)}:${JSON.stringify(formatMinute(minute))}`,
      );
      return { sheet, atMs, sums: `{${texts.join()}}` };
    }),
  );
  await tx.query(
    `insert into minute_sheet (sheet, at, sums)
     select * from unnest($1::uuid[], $2::timestamptz[], $3::text[]::jsonb[]) order by 1, 2
     on conflict (sheet, at) do update set sums = minute_sheet.sums || excluded.sums`,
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
        order by sheet limit ${ROWS_AT_ONCE} for update skip locked))`,
  );
  return rowCount ?? 0;
}
