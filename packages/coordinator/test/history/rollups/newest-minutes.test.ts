/** The overview's response times cost one row for each monitor, however much of the hour has passed. */
import { expect, test } from 'vitest';
import { selectNewestMinutes } from '../../../src/platform/store/rollups/index.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();

test('only the newest minute of a sheet is read', async () => {
  await database.query(
    `insert into rollup_due select 'hour', 'site-' || n, date_trunc('hour', $now), gen_random_uuid() from generate_series(1, 500) as n`,
  );
  await database.query(
    `insert into minute_sheet
     select sheet, at + n * interval '1 minute', jsonb_build_object(monitor, E'1\\t0\\t0\\t0\\t0\\neu\\t1\\t0\\t0\\t0\\t' || n || E'\\t\\t{1}\\t{1}\\t')
       from generate_series(0, 29) as n, rollup_due order by n`,
  );
  await database.query('analyze rollup_due, minute_sheet');
  await database.transaction(async (tx) => {
    const countRead = async (): Promise<number> => {
      const { rows } = await tx.query<{ n: number }>(
        `select (seq_tup_read + idx_tup_fetch)::int as n from pg_stat_xact_user_tables where relname = 'minute_sheet'`,
      );
      return rows[0]!.n;
    };
    const before = await countRead();
    expect(await selectNewestMinutes(tx, ['site-7', 'site-8', 'absent'])).toMatchObject([
      { monitor: 'site-7', regions: [{ region: 'eu', totalUs: 29 }] },
      { monitor: 'site-8', regions: [{ region: 'eu', totalUs: 29 }] },
    ]);
    expect((await countRead()) - before).toBe(2);
  });
});
