/** What a coordinator takes from its last copy after a failover, with a real database. */
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { recallAlerts } from '../../../src/notifying/in-memory/recall.ts';
import { readSnapshot, SnapshotReader } from '../../../src/notifying/in-memory/snapshot.ts';
import { Unstored } from '../../../src/notifying/in-memory/unstored.ts';
import { SentPages } from '../../../src/notifying/repair/sent-pages.ts';
import { insertStagedEvent } from '../../../src/notifying/self-monitoring/self-check/self-check-table.ts';
import { testStore } from '../../support/database.ts';
import { startPostgresProxy } from '../../support/postgres-proxy.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const store = await testStore();
const { database, url } = store;

test("the self-check's event is no acknowledgement to recall", async () => {
  await insertStagedEvent(database);
  const [unstored, copy] = [new Unstored(), await readSnapshot(database, Date.now())];
  expect(copy.events).toHaveLength(1);
  unstored.noteRewind(copy);
  await recallAlerts(database, unstored, new SentPages());
  expect([unstored.acks.size, unstored.beforeRewind]).toEqual([0, null]);
});

test('catching up copies what was just committed, or says that the database is lost', async () => {
  const proxy = await startPostgresProxy(url);
  const deps = {
    calm: new Calm(),
    database: await store.open({ url: proxy.url }),
    clock: Date.now,
    log: pino({ level: 'silent' }),
  };
  const reader = new SnapshotReader(deps, await readSnapshot(database, Date.now()), 5_000);
  reader.start(3_600_000);
  onTestFinished(() => reader.stop().then(() => proxy.close()));
  // On a starved machine, the wait can end first.
  await until('a copy in time', async () => {
    const { id } = await insertStagedEvent(database);
    await reader.catchUp();
    return reader.current.events.some((event) => event.id === Number(id));
  });
  proxy.cut();
  const error = await until('the failure', () => reader.catchUp().catch((one: unknown) => one));
  expect(error).toMatchObject({ code: 'postgres.unavailable' });
});

test.for([
  { server: 'a standby that is behind', isReadOnly: true, stored: 6, copied: '7' },
  { server: 'a standby that is ahead', isReadOnly: true, stored: 8, copied: '8' },
  { server: 'a primary that was restored', isReadOnly: false, stored: 6, copied: '6' },
])('the copy of version 7 becomes $copied on $server', async ({ isReadOnly, stored, copied }) => {
  await database.query('update alert_turn set version = 7');
  const first = await readSnapshot(database, Date.now());
  await database.query('update alert_turn set version = $1', [stored]);
  const server = await store.open({ poolSize: 1 });
  await server.query(`set default_transaction_read_only = ${isReadOnly}`);
  const deps = {
    calm: new Calm(),
    database: server,
    clock: Date.now,
    log: pino({ level: 'silent' }),
  };
  const reader = new SnapshotReader(deps, first, 5_000);
  await reader.run();
  expect(reader.current.version).toBe(copied);
});
