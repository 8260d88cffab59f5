/** A restore must leave the later migrations to the next start, or they take an old network for a new one. */
import { Readable } from 'node:stream';
import { createTestDatabase } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { loadDatabase } from '../../../src/platform/backups/load.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { migrate, migrationFiles } from '../../../src/platform/store/migrate.ts';

const { url } = await createTestDatabase();

test('the revisions in a backup of 0.2.0 get no stricter judgement', async () => {
  const migrations = (await migrationFiles()).filter((name) => name < '0059');
  await loadDatabase(
    url,
    { migrations, tables: [], sequences: [], firstRing: null },
    Readable.from([]),
  );
  const database = await openDatabase({ url });
  onTestFinished(() => database.close());
  await migrate(database);
  const { rows } = await database.query(
    `select column_default from information_schema.columns
      where table_name = 'monitor_revision' and column_name = 'judgements'`,
  );
  expect(rows).toEqual([{ column_default: "'{}'::text[]" }]);
});
