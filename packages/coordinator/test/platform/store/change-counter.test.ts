/** Polls repeat no select while the version stands, and miss no change. */
import { until } from '@trustmonitor/testkit/until';
import pg from 'pg';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { Database, Queryable } from '../../../src/platform/store/database.ts';
import { hasRows, polled } from '../../../src/platform/store/has-rows.ts';
import { testStore } from '../../support/database.ts';
import { THREE, testNetwork } from '../../support/network.ts';

const store = await testStore();
const network = await testNetwork();
/** It knows nothing of the counter, as an earlier release or psql. */
const writer = await store.open();
const sent: string[] = [];
const database: Database = {
  ...store.database,
  query: (text, values) => {
    sent.push(text);
    return store.database.query(text, values);
  },
};

const CACHEABLE = { isCacheable: true };
const DRAINS = 'select name from drain order by name';
const readDrains = async () =>
  (await polled(database).query<{ name: string }>(DRAINS, [], CACHEABLE)).rows.map(
    ({ name }) => name,
  );
const drain = (db: Queryable, name: string) =>
  db.query(
    "insert into drain (kind, name, since, by, reason) values ('agent', $1, now(), 'me', '')",
    [name],
  );

beforeEach(async () => {
  await writer.query('truncate drain');
  sent.length = 0;
});

test('a select is repeated after each kind of write, and not while the version stands', async () => {
  for (let i = 0; i < 10; i += 1) expect(await readDrains()).toEqual([]);
  // What is remembered also expires, once in five minutes.
  expect(sent.filter((text) => text === DRAINS).length).toBeLessThanOrEqual(2);
  await drain(writer, 'a');
  expect(await readDrains()).toEqual(['a']);
  await writer.query("update drain set name = 'b'");
  expect(await readDrains()).toEqual(['b']);
  const has = (name: string) =>
    hasRows(database, 'select from drain where name = $1', [name], CACHEABLE);
  expect([await has('a'), await has('b')]).toEqual([false, true]);
  await writer.query('delete from drain');
  expect([await readDrains(), await has('b')]).toEqual([[], false]);
  await drain(writer, 'c');
  expect(await readDrains()).toEqual(['c']);
  await writer.query('truncate drain');
  expect(await readDrains()).toEqual([]);
});

test('a select is not repeated for another table, unless the previous release has counted', async () => {
  // What is remembered would expire with time.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
  onTestFinished(() => clock.mockRestore());
  const countReadsAfter = async (write: string) => {
    await writer.query(write);
    await readDrains();
    return sent.splice(0).filter((text) => text === DRAINS).length;
  };
  expect(await countReadsAfter('truncate drain')).toBe(1);
  expect(await countReadsAfter('truncate ban')).toBe(0);
  expect(await countReadsAfter('truncate ban, drain')).toBe(1);
  expect(await countReadsAfter('insert into change_counter values (99, 1)')).toBe(1);
});

test('a writer does not wait for an open transaction, whose late commit is seen', async () => {
  const other = await store.open();
  await writer.transaction(async (early) => {
    await drain(early, 'early');
    await other.transaction(async (tx) => {
      await tx.query("set local lock_timeout = '1ms'");
      await drain(tx, 'later');
    });
    expect(await readDrains()).toEqual(['later']);
    await drain(early, 'last');
  });
  expect(await readDrains()).toEqual(['early', 'last', 'later']);
  expect(
    (await writer.query("select from change_counter where table_name = 'drain'")).rowCount,
  ).toBe(2);
});

test('a change counts although an earlier one of its transaction was rolled back', async () => {
  expect(await readDrains()).toEqual([]);
  await writer.transaction(async (tx) => {
    await tx.query('savepoint attempt');
    await drain(tx, 'undone');
    await tx.query('rollback to attempt');
    await drain(tx, 'kept');
  });
  expect(await readDrains()).toEqual(['kept']);
});

test('a database that has lost a commit is read again, also after another change', async () => {
  await writer.query('create table earlier as table change_counter');
  const loseCommits = () =>
    writer.query(
      'truncate drain; truncate change_counter; insert into change_counter table earlier',
    );
  await drain(writer, 'lost');
  expect(await readDrains()).toEqual(['lost']);
  await loseCommits();
  await drain(writer, 'new');
  expect(await readDrains()).toEqual(['new']);
  await loseCommits();
  expect(await readDrains()).toEqual([]);
});

test('nothing is remembered of a select that is not cacheable, or in a transaction', async () => {
  const joined = 'select from drain, revoked_broker_key';
  await drain(writer, 'a');
  expect(await hasRows(database, joined)).toBe(false);
  await writer.query("insert into revoked_broker_key (nkey, until) values ('key', now())");
  expect(await hasRows(database, joined)).toBe(true);

  const due = 'select from drain where since < now()';
  for (let i = 0; i < 3; i += 1) await hasRows(database, due);
  expect(sent.filter((text) => text.includes(due))).toHaveLength(3);

  await writer.transaction(async (tx) => {
    await tx.query('delete from drain');
    expect(await hasRows(tx, DRAINS, [], CACHEABLE)).toBe(false);
    await drain(tx, 'b');
    expect(await hasRows(tx, DRAINS, [], CACHEABLE)).toBe(true);
  });
});

test('an idle coordinator reads the version, and not the tables that it stands for', async () => {
  await network.start();
  const query = vi.spyOn(pg.Client.prototype, 'query');
  onTestFinished(() => query.mockRestore());
  const isRenewal = (text: string) => text.includes('renew_leases(');
  const isShared = (text: string) => text.includes(' as a0');
  const startedAt = new Date().toISOString();
  // Jobs that are due by time come in between, so one quiet stretch is enough.
  await until('three renewals of the leases with little else between them', async () => {
    // Without keepalives, the regions are soon lost, which is written down every few seconds.
    await Promise.all(THREE.map(({ agent }) => network.agent(agent).beat({ startedAt })));
    const texts = query.mock.calls.map(([one]: unknown[]) =>
      typeof one === 'string' ? one : (one as pg.QueryConfig).text,
    );
    const [from, , to] = texts.flatMap((text, i) => (isRenewal(text) ? i : [])).slice(-3);
    if (to === undefined) return false;
    const stretch = texts.slice(from, to);
    expect(
      stretch.filter((text) => /from (keyring|drain|quarantine|notice)\b(?!\)\))/.test(text)),
    ).toEqual([]);
    expect(stretch.filter((text) => !isShared(text)).length).toBeLessThanOrEqual(8);
    return stretch.some((text) => text.includes('change_counter'));
  });
});
