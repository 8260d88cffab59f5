/** Notices in the router, and the page for overdue checks, with a real database and a fake clock. */
import type { EnrolledRegion, Routing } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { beforeEach, expect, test } from 'vitest';
import { insertAlertEvents, selectLatestChange } from '../../../src/messages/alerts-table.ts';
import { monitoringMessageOf } from '../../../src/messages/kinds/unknown.ts';
import { selectNoticeAlerts } from '../../../src/messages/notice-alerts-table.ts';
import { fitNotice } from '../../../src/messages/withheld.ts';
import { Blindness } from '../../../src/notifying/self-monitoring/notices/blindness.ts';
import { convertNotices } from '../../../src/notifying/self-monitoring/notices/convert.ts';
import { upsertRouting } from '../../../src/messages/routing-table.ts';
import { completeOpenAlerts } from '../../../src/notifying/routing/earlier-alerts.ts';
import { insertSilence } from '../../../src/notifying/routing/silences-table.ts';
import { DirectNotices } from '../../../src/notifying/self-monitoring/notices/direct-notices.ts';
import {
  NoticeWatch,
  type NoticeWatchDeps,
} from '../../../src/notifying/self-monitoring/notices/watch.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { upsertAgentStatuses } from '../../../src/platform/store/agents.ts';
import { testStore } from '../../support/database.ts';
import { insertUnknownMonitor, routeAlerts } from '../../support/notices.ts';
import { T0 } from '../../support/scheduled.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database } = await testStore();
const log = pino({ enabled: false });
const ESCALATION: Routing = {
  notify: ['chat'],
  routes: [
    {
      severity: ['critical'],
      notify: ['first'],
      escalate: [{ afterMs: 60_000, notify: ['second'] }],
    },
  ],
};
const bus = { connected: true };
let now = T0;
let watch: NoticeWatch;

function restart(members: EnrolledRegion[] = [], more: Partial<NoticeWatchDeps> = {}): void {
  watch = new NoticeWatch({
    findCongestion: () => Promise.resolve('none'),
    calm: new Calm(),
    direct: new DirectNotices({ database, log }),
    database,
    bus,
    clock: () => now,
    apiUrl: 'https://tm.example',
    keyRings: { members, voters: [] },
    name: 'here:8080',
    secretBox: new SecretBox(Buffer.alloc(32, 7)),
    onQueued: () => undefined,
    log,
    ...more,
  });
}

const addChannels = (...ids: string[]) =>
  database.query(
    `insert into channel (id, definition)
     select id, jsonb_build_object('id', id, 'type', 'webhook') from unnest($1::text[]) as id`,
    [ids],
  );

beforeEach(async () => {
  for (const table of [
    'alert',
    'alert_event',
    'notice',
    'coordinator',
    'outbox',
    'channel',
    'routing',
    'silence',
    'drain',
    'agent_status',
    'unknown_monitor',
  ])
    await database.query(`delete from ${table}`);
  await database.query('update monitor set deleted_at = now(); update self_alert set unknown = 0');
  await addChannels('chat');
  bus.connected = true;
  restart();
});

async function take(): Promise<string[]> {
  const { rows } = await database.query<{ line: string }>(
    `with gone as (delete from outbox returning *)
     select concat_ws(' ', channel, substr(payload ->> 'type', 12), payload ->> 'topic') as line from gone order by 1`,
  );
  return rows.map(({ line }) => line);
}

async function pass(seconds: number): Promise<string[]> {
  for (let passed = 0; passed < seconds; passed += 20) {
    now += 20_000;
    await watch.look();
    await routeAlerts(database, now);
  }
  return take();
}

/** Five monitors lose their verdicts. */
async function goBlind(name: string): Promise<void> {
  for (let i = 0; i < 5; i += 1) await insertUnknownMonitor(database, now, `${name}-${i}`);
  await database.query(
    `update monitor_revision set definition = definition || '{"regions": ["eu"], "policy": {"quorum": "majority"}}'`,
  );
}

/** They come after the notice, and so are not among its own channels, as people's phones are not. */
async function addPhones(): Promise<void> {
  await addChannels('first', 'second');
  await upsertRouting(database, ESCALATION);
}

const silence = (monitors: string[]) =>
  insertSilence(database, {
    match: { monitors },
    claim: { teams: [] },
    reason: 'work',
    createdBy: 'ada',
    startsAt: new Date(now),
    endsAt: new Date(now + 3_600_000),
  });

test('five blind monitors page once after two minutes, escalate from then, and recover once', async () => {
  await goBlind('shop');
  expect(await pass(20)).toEqual(['chat unknown']);
  await addPhones();
  expect(await pass(80)).toEqual([]);
  expect(await pass(20)).toEqual(['first unknown']);
  restart();
  expect(await pass(40)).toEqual([]);
  expect(await pass(60)).toEqual(['second unknown']);
  await database.query(`update monitor_state set verdict = 'up'`);
  expect(await pass(40)).toEqual(['chat restored', 'first restored', 'second restored']);
});

test('an acknowledgement stops that escalation', async () => {
  await goBlind('blog');
  await pass(20);
  await addPhones();
  expect(await pass(100)).toEqual(['first unknown']);
  const latest = await selectLatestChange(database, 'monitoring.unknown');
  await insertAlertEvents(database, [{ ...latest!, step: 'acknowledged' }]);
  expect(await pass(100)).toEqual([
    'chat acknowledged monitoring.unknown',
    'first acknowledged monitoring.unknown',
  ]);
});

test.for(['silenced', 'drained'])('monitors that a person has %s page nobody', async (how) => {
  restart([{ region: 'eu', group: 'eu' }]);
  if (how === 'silenced') await silence(['*']);
  else
    await database.query(
      `insert into drain (kind, name, since, by, reason) values ('region', 'eu', now(), 'ada', '')`,
    );
  await goBlind(how);
  expect(await pass(20)).toEqual(['chat unknown']);
  await addPhones();
  expect(await pass(140)).toEqual([]);
});

test('a lost broker pages for monitors without rounds, and its repair does not page again', async () => {
  await goBlind('wiki');
  await database.query(`update monitor_state set verdict = 'up', state = '{}';
    update monitor_revision set definition = definition || '{"intervalMs": 10000}'`);
  bus.connected = false;
  expect(await pass(120)).toEqual(['chat failing broker.away', 'chat failing rounds.overdue']);
  await addPhones();
  expect(await pass(20)).toEqual(['first failing broker.away']);
  bus.connected = true;
  expect(await pass(40)).toEqual(['chat recovered broker.away', 'first recovered broker.away']);
  expect(await pass(40), 'unless checks stay away').toEqual(['first failing rounds.overdue']);
});

test('an acknowledgement of an old notice does not answer for monitors that go blind much later', async () => {
  bus.connected = false;
  expect(await pass(60)).toEqual(['chat failing broker.away']);
  const [old] = await selectNoticeAlerts(database);
  await insertAlertEvents(database, [{ ...old!, step: 'acknowledged' }]);
  await addPhones();
  await pass(100);
  await goBlind('later');
  await database.query(`update monitor_state set verdict = 'up', state = '{}';
    update monitor_revision set definition = definition || '{"intervalMs": 10000}'`);
  const cause = {
    topic: 'broker.away',
    subject: '',
    detail: '',
    blinds: true,
    sinceMs: now,
    isNotified: true,
  } as const;
  now += 140_000;
  await new Blindness().update({ database, keyRings: { members: [], voters: [] } }, [cause], now);
  await routeAlerts(database, now);
  expect(await take()).toEqual(['chat failing broker.away', 'first failing broker.away']);
});

test('a team reads neither the names nor the failures of the monitors of others', () => {
  const unknowns = {
    count: 2,
    sinceMs: now,
    monitors: ['pay', 'shop'],
    silentRegions: [],
    reason: 'pay.internal',
  };
  const message = monitoringMessageOf(unknowns, now, 'https://tm.example');
  expect(fitNotice(message, () => true)).toEqual(message);
  expect(fitNotice(message, (id) => id === 'shop')).toEqual({
    ...message,
    monitors: ['shop'],
    reason: undefined,
  });
});

test('a lost site pages for the monitors that need it', async () => {
  restart([{ region: 'eu', group: 'eu', private: true }]);
  const status = { agent: 'eu-1', region: 'eu', version: '1', skewMs: 0, spooledBatches: 0 };
  await upsertAgentStatuses(database, [{ ...status, startedAtMs: T0, lastSeenAtMs: now }]);
  await insertUnknownMonitor(database, now, 'printer');
  await database.query(
    `update monitor_revision set definition = definition || '{"regions": ["eu"]}'`,
  );
  expect(await pass(80)).toEqual(['chat failing region.lost']);
  await addPhones();
  expect(await pass(40)).toEqual(['first failing region.lost']);
});

test.for([
  ['*', ['chat', 'first', 'second']],
  ['notice:region.*', ['chat', 'first', 'second']],
  ['notice:*', ['second']],
] as const)('with a route for %s, a notice goes to %j', async ([pattern, channels]) => {
  await addChannels('first', 'second');
  const routes: Routing[] = [
    { severity: ['error'], notify: ['first'] },
    { match: { monitors: [pattern] }, notify: ['second'] },
  ];
  await upsertRouting(database, { notify: ['first'], routes });
  bus.connected = false;
  expect(await pass(60)).toEqual(channels.map((id) => `${id} failing broker.away`));
});

test('a silence that names a notice holds it', async () => {
  await silence(['notice:broker.away']);
  bus.connected = false;
  expect(await pass(60)).toEqual([]);
  await database.query('delete from silence');
  expect(await pass(20)).toEqual(['chat failing broker.away']);
});

const convert = () =>
  convertNotices({
    database,
    keyRings: { members: [], voters: [] },
    clock: () => now,
    apiUrl: 'https://tm.example',
  });

test.for([0, 40])(
  'a notice that 0.8.0 has sent, and that lasts %i s more, gets only its recovery',
  async (seconds) => {
    await database.query(
      `insert into notice (topic, subject, detail, blinds, told, began_at) values ('broker.away', '', '', true, true, $1)`,
      [new Date(now)],
    );
    await convert();
    bus.connected = false;
    expect(await pass(seconds)).toEqual([]);
    bus.connected = true;
    expect(await pass(40)).toEqual(['chat recovered broker.away']);
  },
);

test('a notice that 0.8.0 has ended gets no second recovery', async () => {
  bus.connected = false;
  expect(await pass(60)).toEqual(['chat failing broker.away']);
  bus.connected = true;
  await database.query('update notice set ended_at = began_at');
  await convert();
  restart();
  expect(await pass(20)).toEqual([]);
  expect((await database.query('select from alert where ended_at is null')).rows).toEqual([]);
});

const STUCK = {
  isOnlyUnsigned: false,
  isOverloaded: false,
  isOutboxUnwritable: false,
  isSettling: false,
  channels: [],
  machines: [{ name: 'coordinator a', startedAtMs: 0, shortages: [] }],
  failing: 'no alert is routed',
  isUnrouted: true,
} as const;

test('a stuck router is notified past it, and not again when it works', async () => {
  restart([], { own: STUCK });
  await watch.look();
  now += 30_000;
  await watch.look();
  expect(await take()).toEqual(['chat failing selfcheck.failing']);
  restart();
  expect(await pass(20)).toEqual(['chat recovered selfcheck.failing']);
});

test('a notice that the router of 0.8.0 took after a rollback is not repeated', async () => {
  bus.connected = false;
  restart([], { own: STUCK });
  await watch.look();
  now += 30_000;
  await watch.look();
  expect(await take()).toContain('chat failing broker.away');
  expect(await pass(20)).toEqual([]);
  await database.query(`update alert set state = state || '{"tracks": [], "settings": "old"}'`);
  await completeOpenAlerts(database);
  expect(await pass(20)).toEqual([]);
  bus.connected = true;
  expect(await pass(40)).toEqual(['chat recovered broker.away']);
});

test.for([
  [10_000, 120],
  [100_000, 360],
] as const)(
  'an hourly check with a timeout of %i ms pages when it is %i s overdue',
  async ([timeoutMs, seconds]) => {
    await insertUnknownMonitor(database, now, `hourly-${seconds}`);
    await database.query(`update monitor_state set verdict = 'up', state = '{}';
    update monitor_revision set definition = definition || '{"check": {"timeoutMs": ${timeoutMs}}}'`);
    await addChannels('first');
    const routes = [{ match: { monitors: ['notice:*'] }, notify: ['chat'] }];
    await upsertRouting(database, { notify: ['first'], routes });
    now += 3_600_000 + (seconds - 80) * 1_000;
    expect(await pass(80)).toEqual([]);
    expect(await pass(20)).toEqual(['chat failing rounds.overdue', 'first failing rounds.overdue']);
  },
);
