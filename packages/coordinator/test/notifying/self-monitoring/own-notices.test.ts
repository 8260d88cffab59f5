/** What every coordinator reports by itself, with a real database and a fake clock. */
import type { Shortage } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { selectNoticeAlerts } from '../../../src/messages/notice-alerts-table.ts';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import type { CoordinatorState } from '../../../src/notifying/self-monitoring/coordinator-state-table.ts';
import { DirectNotices } from '../../../src/notifying/self-monitoring/notices/direct-notices.ts';
import { selectFailing } from '../../../src/notifying/self-monitoring/notices/notices-table.ts';
import { NoticeWatch } from '../../../src/notifying/self-monitoring/notices/watch.ts';
import { StateReporter } from '../../../src/notifying/self-monitoring/state-reporter.ts';
import { selectSealedChannels } from '../../../src/platform/store/channels.ts';
import { testStore } from '../../support/database.ts';
import { takeMessages } from '../../support/notices.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { T0 } from '../../support/scheduled.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database } = await testStore();
const receiver = await startReceiver();
afterAll(() => receiver.close());
await database.query(`insert into channel (id, definition) values ('ops', $1)`, [
  JSON.stringify({ id: 'ops', type: 'webhook', url: receiver.url }),
]);
const channels = await selectSealedChannels(database);

let now = T0;
const log = pino({ level: 'silent' });
const direct = new DirectNotices({ database, log });
const secretBox = new SecretBox(Buffer.alloc(32, 7));
const common = { database, direct, secretBox, log, clock: () => now, apiUrl: 'https://tm.example' };
const watch = new NoticeWatch({
  findCongestion: () => Promise.resolve('none'),
  calm: new Calm(),
  ...common,
  name: 'first:7070',
  bus: { connected: true },
  keyRings: { members: [], voters: [] },
  onQueued: () => undefined,
});
const WELL: CoordinatorState = { startedAtMs: T0, shortages: [], unsigned: null };
const FULL: Shortage = { kind: 'disk', detail: 'the disk of /data is full' };
let state = WELL;
const second = () =>
  new StateReporter(
    {
      ...common,
      name: 'second:7070',
      state: () => state,
      isUnwritable: () => false,
      standsInForLeader: () => false,
      channels: () => channels,
    },
    5_000,
  );

async function pass(seconds: number, reporter?: StateReporter): Promise<string[]> {
  for (let passed = 0; passed < seconds; passed += 5) {
    now += 5_000;
    await reporter?.run();
    await watch.look();
  }
  return takeMessages(database);
}

test('the shortages and signing trouble of a coordinator without the duties are notified', async () => {
  const reporter = second();
  expect(await pass(5, reporter)).toEqual([]);
  state = { ...WELL, shortages: [FULL], unsigned: 'no key is valid' };
  expect(await pass(40, reporter)).toEqual([
    'monitoring.failing resource.exhausted coordinator second:7070, disk',
    'monitoring.failing selfcheck.failing signing',
  ]);
  expect((await selectFailing(database)).map(({ detail }) => detail)).toEqual([
    'On the coordinator second:7070, the disk of /data is full',
    'The self-check fails on second:7070, so incidents get no evidence: no key is valid',
  ]);
  // A restart is no recovery.
  await reporter.stop();
  expect(await pass(10)).toEqual([]);
  state = WELL;
  expect(await pass(5, second())).toEqual([
    'monitoring.recovered resource.exhausted coordinator second:7070, disk',
    'monitoring.recovered selfcheck.failing signing',
  ]);
  expect(receiver.messages).toEqual([]);
});

test('an open alert follows the text of its notice, without a notification', async () => {
  state = { ...WELL, shortages: [FULL] };
  expect(await pass(5, second())).toHaveLength(1);
  const [opened] = await selectNoticeAlerts(database);
  state = { ...WELL, shortages: [{ ...FULL, detail: 'the disk of /logs is full' }] };
  expect(await pass(5, second())).toEqual([]);
  const summary = 'On the coordinator second:7070, the disk of /logs is full';
  expect(await selectNoticeAlerts(database)).toEqual([
    { ...opened, message: { ...opened?.message, summary } },
  ]);
  state = WELL;
  expect(await pass(5, second())).toHaveLength(1);
});

test('they last while it is registered, and end when it is gone', async () => {
  state = { ...WELL, shortages: [FULL] };
  expect(await pass(5, second())).toHaveLength(1);
  await renew(database, { id: 'b', name: 'second:7070' }, 'there', 600);
  await database.query(`update coordinator_state set written_at = now() - interval '1 hour'`);
  expect(await pass(5)).toEqual([]);
  await database.query('delete from coordinator');
  expect(await pass(5)).toEqual([expect.stringContaining('recovered resource.exhausted')]);
  await database.query('delete from coordinator_state');
});

test('a full disk that cannot be stored is notified directly, after the delay asked for', async () => {
  await database.query('alter table coordinator_state add constraint full_disk check (false)');
  onTestFinished(async () => {
    await database.query('alter table coordinator_state drop constraint full_disk');
  });
  state = { ...WELL, shortages: [FULL] };
  direct.hasWatch = true;
  await second().run();
  direct.hasWatch = false;
  expect(receiver.messages).toEqual([]);

  const reporter = second();
  receiver.react('/hook', status(429, { 'retry-after': '100' }));
  const countAfter = async (seconds: number): Promise<number> => {
    now += seconds * 1_000;
    await reporter.run();
    return receiver.messages.length;
  };
  expect([await countAfter(0), await countAfter(60), await countAfter(60)]).toEqual([1, 1, 2]);
  expect(await countAfter(60)).toBe(2);
  expect(receiver.messages[1]?.body['summary']).toMatch(/second:7070 cannot write.*\/data is full/);
});
