/** `schema.sql` and the functions' files say what a migrated database holds. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { Readable } from 'node:stream';
import { createTestDatabase } from '@trustmonitor/testkit';
import { afterAll, expect, test } from 'vitest';
import { loadDatabase } from '../../../src/platform/backups/load.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { migrate, migrationFiles } from '../../../src/platform/store/migrate.ts';
import { describeSchema, SCHEMA_FILE } from '../../support/schema.ts';

const SOURCE = new URL('../../../src/', import.meta.url);
/** Only a coordinator of 0.7.0 calls these, so they stay as their migrations made them. */
const FOR_PREVIOUS_RELEASE = ['advance_states', 'commit_steady_turn'];

const { url } = await createTestDatabase();
const database = await openDatabase({ url });
afterAll(() => database.close());
await migrate(database);
const schema = await describeSchema(database);

async function selectFunctions() {
  const { rows } = await database.query<{ name: string }>(
    "select proname as name, xmin from pg_proc where pronamespace = 'public'::regnamespace order by 1",
  );
  return rows;
}

test('schema.sql is up to date; if not, run `npm run schema`', async () => {
  await expect(schema).toMatchFileSnapshot(SCHEMA_FILE);
});

test('each function is one source file of its name', async () => {
  const paths = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' });
  const names = [...FOR_PREVIOUS_RELEASE];
  for (const path of paths.filter((one) => one.endsWith('.sql'))) {
    const name = basename(path, '.sql').replaceAll('-', '_');
    const created = readFileSync(new URL(path, SOURCE), 'utf8').match(/^create [^(]*/gm);
    expect(created, path).toEqual([`create or replace function ${name}`]);
    names.push(name);
  }
  expect((await selectFunctions()).map(({ name }) => name)).toEqual(names.toSorted());
});

test('a start replaces the functions of another build, and leaves its own alone', async () => {
  const before = await selectFunctions();
  await migrate(database);
  expect(await selectFunctions()).toEqual(before);
  await database.query(`
    create or replace function is_newest_keyring(ring_version bigint) returns boolean return false;
    comment on table migration is 'another build'`);
  await migrate(database);
  expect(await describeSchema(database)).toBe(schema);
});

test('a restored backup has the functions: at once, or after the next start if it is of 0.7.0', async () => {
  const all = await migrationFiles();
  const restore = (migrations: string[]) =>
    loadDatabase(
      url,
      { migrations, tables: [], sequences: [], firstRing: null },
      Readable.from([]),
    );
  await restore(all);
  expect(await describeSchema(database)).toBe(schema);
  await restore(all.filter((name) => name < '0184'));
  expect(await describeSchema(database)).not.toContain('current_state');
  await migrate(database);
  expect(await describeSchema(database)).toBe(schema);
});

test('the description creates the schema that it describes, and omits no kind of object', async () => {
  await database.query(`drop schema public cascade; create schema public; ${schema}`);
  expect(await describeSchema(database)).toBe(schema);
  await database.query('create view unknown as select');
  await expect(describeSchema(database)).rejects.toThrow('view unknown');
});
