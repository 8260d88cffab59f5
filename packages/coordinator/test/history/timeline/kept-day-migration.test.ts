/** The days that release 0.2.0 saved for an SLA are all that is left of their rounds. */
import { DAY_MS } from '@trustmonitor/protocol';
import { createTestDatabase } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { selectKeptDays } from '../../../src/history/timeline/legacy-table.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { applyMigrations, migrate, migrationFiles } from '../../../src/platform/store/migrate.ts';
import { monitorOf } from '../../support/scheduled.ts';

const { url } = await createTestDatabase();

test('the saved days of an SLA can be reported after the upgrade', async () => {
  const database = await openDatabase({ url });
  onTestFinished(() => database.close());
  const earlier = (await migrationFiles()).filter((name) => name < '0077');
  await database.transaction((tx) => applyMigrations(tx, earlier));
  await database.query("insert into monitor (id, revision, shard) values ('shop', 1, 0)");
  await database.query(
    "insert into monitor_revision (monitor, revision, definition, check_digest) values ('shop', 1, $1, $2)",
    [monitorOf('shop'), Buffer.alloc(32)],
  );
  const fromMs = Date.UTC(2025, 2, 30);
  const ends = [0, 1, 3_600_007, 43_200_000, DAY_MS - 1, DAY_MS];
  const spans = ['unknown', 'down', 'partial', 'degraded', 'up'].map((verdict, i) => ({
    verdict,
    fromMs: fromMs + ends[i]!,
    toMs: fromMs + ends[i + 1]!,
  }));
  const days = new Map([
    [fromMs, { count: 2_880, spans }],
    [fromMs + DAY_MS, { count: 0, spans: [] }],
  ]);
  await database.query("insert into sla values ('shop', '{}', now(), now())");
  for (const [atMs, measured] of days) {
    await database.query("insert into sla_day values ('shop', $1, $2)", [
      new Date(atMs),
      { ...measured, revisions: [1] },
    ]);
  }

  await migrate(database);

  expect(await selectKeptDays(database, 'shop', { fromMs, toMs: Date.now() })).toEqual(days);
});
