import { histogramFrom, type Histogram } from '@trustmonitor/alerting';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readRows } from '../../../src/platform/store/rollups/index.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();

/** Names only the columns that older releases know. Returns whether the row is packed. */
async function store({ buckets, counts }: Histogram): Promise<boolean | undefined> {
  const { rows } = await database.query<{ packed: boolean }>(
    `insert into rollup_day values ('shop', 'eu', 'epoch', 1, 0, 0, 0, null, 1, $1, $2)
     on conflict (monitor, at, region) do update set buckets = $1, counts = $2
     returning histogram is not null as packed`,
    [buckets, counts],
  );
  return rows[0]?.packed;
}

async function read() {
  const rows = await readRows(database, { monitor: 'shop', level: 'day', fromMs: 0, toMs: 1 });
  return rows.regions;
}

test('a day’s histogram reads back as it was last written', async () => {
  const count = fc.oneof(fc.constantFrom(1, 254, 255, 256), fc.integer({ min: 1 }));
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(1_000), count)), async (entries) => {
      const histogram = histogramFrom(new Map(entries));
      expect(await store(histogram)).toBe(entries.length > 0);
      expect(await read()).toMatchObject([histogram]);
    }),
  );
});

test('a day from before the upgrade is read from its arrays', async () => {
  const histogram = { buckets: [250, 300], counts: [3, 700] };
  await store(histogram);
  await database.query('update rollup_day set histogram = null');
  expect(await read()).toMatchObject([histogram]);
});

test('the previous release, which unites all columns of the tables, finds the histogram', async () => {
  await store({ buckets: [5], counts: [2] });
  const { rows } = await database.query(
    `select encode(histogram, 'hex') as histogram from (
       select *, null::bytea as histogram from rollup_minute
       union all select *, null::bytea from rollup_hour
       union all select * from rollup_day) as region`,
  );
  expect(rows).toEqual([{ histogram: '000502' }]);
});
