/** Notices that bypass the outbox and their recoveries, with a real database and a fake clock. */
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { newRoundId } from '../../../src/core/rounds/round-id.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { DirectNotices } from '../../../src/notifying/self-monitoring/notices/direct-notices.ts';
import { selectNoticePage } from '../../../src/notifying/self-monitoring/notices/notices-table.ts';
import { NoticeWatch } from '../../../src/notifying/self-monitoring/notices/watch.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import type { Congestion } from '../../../src/platform/store/lanes.ts';
import { ensurePartitions } from '../../../src/platform/store/partitions.ts';
import { Sql, testStore } from '../../support/database.ts';
import { takeMessages } from '../../support/notices.ts';
import { startPostgresProxy } from '../../support/postgres-proxy.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { T0 } from '../../support/scheduled.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database, url } = await testStore();
const receiver = await startReceiver();
afterAll(() => receiver.close());
await database.query(`insert into channel (id, definition) values ('ops', $1)`, [
  JSON.stringify({ id: 'ops', type: 'webhook', url: receiver.url }),
]);

let now = T0;
const log = pino({ level: 'silent' });
const watch = (
  on = database,
  direct = new DirectNotices({ database: on, log }),
  congestion: Congestion = 'none',
): NoticeWatch =>
  new NoticeWatch({
    findCongestion: () => Promise.resolve(congestion),
    calm: new Calm(),
    direct,
    database: on,
    bus: { connected: true },
    clock: () => now,
    apiUrl: 'https://tm.example',
    keyRings: { members: [], voters: [] },
    name: 'here:8080',
    secretBox: new SecretBox(Buffer.alloc(32, 7)),
    onQueued: () => undefined,
    log,
  });
const notified = () => takeMessages(database);

async function runChecks(by: NoticeWatch, seconds: number): Promise<string[]> {
  for (let passed = 0; passed < seconds; passed += 5) {
    now += 5_000;
    await by.look();
  }
  return notified();
}

test('a database outage is sent directly to the channels once, followed by its recovery', async () => {
  const proxy = await startPostgresProxy(url);
  const far = await openDatabase({ url: proxy.url, poolSize: 1 });
  const direct = new DirectNotices({ database: far, log });
  await direct.start();
  const by = watch(far, direct);
  expect(await runChecks(by, 5)).toEqual([]);
  receiver.react('/hook', status(503));
  proxy.cut();
  for (let passed = 0; passed < 120; passed += 5) {
    now += 5_000;
    await by.look();
  }
  const { messages } = receiver;
  expect(messages.map(({ body }) => [body['type'], body['topic'], body['subjects']])).toEqual(
    Array(2).fill(['monitoring.failing', 'database.away', ['here:8080']]),
  );
  expect(messages[0]?.body['summary']).toContain('here:8080 cannot reach the database');
  expect(new Set(messages.map(({ id }) => id)).size).toBe(1);
  proxy.restore();
  expect(await runChecks(by, 10)).toEqual(['monitoring.recovered database.away here:8080']);
  const [notice] = await selectNoticePage(database, { state: 'ended', before: null }, 1);
  expect(notice).toMatchObject({ topic: 'database.away', told: true });

  // Only this coordinator is cut off and loses the duty: its successor sends the recovery, once.
  proxy.cut();
  for (let passed = 0; passed < 60; passed += 5) {
    now += 5_000;
    await by.look();
  }
  expect(messages).toHaveLength(3);
  await by.stop();
  proxy.restore();
  const next = watch();
  const end = await until('the recovery', async () => {
    await next.look();
    const sent = await notified();
    return sent.length > 0 ? sent : null;
  });
  expect(end).toEqual(['monitoring.recovered database.away here:8080']);
  await direct.stop();
  expect(await runChecks(next, 10)).toEqual([]);
  await far.close();
  await proxy.close();
});

test('what was sent directly gets its recovery after a restart, and an outage only at its end', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-state-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'state');
  const proxy = await startPostgresProxy(url);
  const far = await openDatabase({ url: proxy.url, poolSize: 1 });
  await database.query(`
    insert into channel (id, definition) values ('other', '{"id": "other"}');
    insert into monitor (id, revision, shard) values ('shop', 1, 0);
    insert into monitor_revision (monitor, revision, definition, check_digest)
    values ('shop', 1, '{"enabled": true, "intervalMs": 86400000}', '\\x${'00'.repeat(32)}')`);
  await ensurePartitions(database, now);
  const round = (verdict: string) =>
    database.query(
      `insert into round (id, monitor, revision, opened_at, closed_at, verdict, required, members, votes)
       values ($1, 'shop', 1, $2, $2, $3, 2, '[]', '[]')`,
      [newRoundId(now), new Date(now), verdict],
    );
  await round('up');

  const first = new DirectNotices({ database: far, log }, file);
  await first.start();
  const { size } = await stat(file);
  proxy.cut();
  const notice = { detail: '', blinds: false, sinceMs: now, isNotified: true };
  first.add([{ ...notice, topic: 'database.away', subject: 'here:8080' }], 'ops');
  first.add([{ ...notice, topic: 'outage.unrecorded', subject: 'shop' }], 'ops');
  await first.stop();
  await far.close();
  await proxy.close();
  expect((await stat(file)).size, 'it needs no more room').toBe(size);

  const restart = async (): Promise<string[]> => {
    const direct = new DirectNotices({ database, log }, file);
    await direct.start();
    return runChecks(watch(database, direct), 10).finally(() => direct.stop());
  };
  expect(await restart()).toEqual(['monitoring.recovered database.away here:8080']);
  await round('down');
  expect(await restart()).toEqual([]);
  await round('up');
  expect(await restart()).toEqual(['monitoring.recovered outage.unrecorded shop']);
  expect((await database.query(`select from outbox where channel = 'other'`)).rows).toEqual([]);
});

test('a check that is late blames the database only if its connections hang', async () => {
  const sql = new Sql(url);
  onTestFinished(() => sql.close());
  receiver.react('/hook', status(200));
  // The shared one remembers the notices, and would not read the locked table.
  const fresh = await openDatabase({ url, poolSize: 8 });
  onTestFinished(() => fresh.close());
  const all = (['overloaded', 'hanging'] as const).map((congestion) => {
    const direct = new DirectNotices({ database: fresh, log });
    return { direct, by: watch(fresh, direct, congestion) };
  });
  const release = await sql.lock('notice');
  for (const _ of ['begins', 'lasts']) {
    now += 60_000;
    await Promise.all(all.map(({ by }) => by.look()));
  }
  const notices = all.map(({ direct }) => direct.list('database.away').length);
  await release();
  await Promise.all(all.map(({ by }) => by.look()));
  expect(notices).toEqual([0, 1]);
});
