/** Self-monitoring notifications, with a real database and a fake clock. */
import type { Voter } from '@trustmonitor/evidence';
import { pino } from 'pino';
import { afterAll, expect, test } from 'vitest';
import { readRoutingConfig } from '../../../src/notifying/routing/config.ts';
import { NoticeWatch } from '../../../src/notifying/self-monitoring/notices/watch.ts';
import { DirectNotices } from '../../../src/notifying/self-monitoring/notices/direct-notices.ts';
import type { Ending } from '../../../src/notifying/self-monitoring/expiry/expiries.ts';
import { findLostRegions } from '../../../src/fleet/quarantine/lost-regions.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import type { BrokerState } from '../../../src/platform/leases/broker-link.ts';
import { upsertAgentStatuses } from '../../../src/platform/store/agents.ts';
import { deleteHeldFleets, upsertHeldFleet } from '../../../src/fleet/brake/brake-table.ts';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import {
  selectFailing,
  selectNoticePage,
} from '../../../src/notifying/self-monitoring/notices/notices-table.ts';
import { testStore } from '../../support/database.ts';
import { hasBlindingNotice, insertUnknownMonitor, takeMessages } from '../../support/notices.ts';
import { startReceiver } from '../../support/receiver.ts';
import { MEMBERS, T0 } from '../../support/scheduled.ts';
import { evaluate } from '../../../src/notifying/self-monitoring/notices/notices.ts';
import { findNotices } from '../../../src/notifying/self-monitoring/notices/urgent-notices.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database } = await testStore();
const receiver = await startReceiver();
afterAll(() => receiver.close());
await database.query(`insert into channel (id, definition) values ('ops', $1)`, [
  JSON.stringify({ id: 'ops', type: 'webhook', url: receiver.url }),
]);

let now = T0;
const bus = { connected: true };
let voters: Voter[] = [];
const expiries = { known: [] as Ending[] };
const log = pino({ level: 'silent' });
const watch = (members = MEMBERS): NoticeWatch =>
  new NoticeWatch({
    findCongestion: () => Promise.resolve('none'),
    calm: new Calm(),
    direct: new DirectNotices({ database, log }),
    database,
    bus,
    clock: () => now,
    apiUrl: 'https://tm.example',
    keyRings: { members, voters },
    expiries,
    name: 'here:8080',
    secretBox: new SecretBox(Buffer.alloc(32, 7)),
    onQueued: () => undefined,
    log,
  });

async function keepalive(...regions: string[]): Promise<void> {
  const rows = regions.map((region) => {
    const agent = `${region}-1`;
    const times = { startedAtMs: T0, lastSeenAtMs: now };
    return { agent, region, version: '1', ...times, skewMs: 0, spooledBatches: 0 };
  });
  await upsertAgentStatuses(database, rows);
}

const notified = () => takeMessages(database);

/** Runs a check every five seconds, each after a keepalive from the `alive` regions. */
async function runChecks(by: NoticeWatch, seconds: number, ...alive: string[]): Promise<string[]> {
  for (let passed = 0; passed < seconds; passed += 5) {
    now += 5_000;
    await keepalive(...alive);
    await by.look();
  }
  return notified();
}

const ALL = ['ap', 'eu', 'us'];

test('lost regions send one notification, which another coordinator does not repeat', async () => {
  await keepalive(...ALL, 'elsewhere');
  const first = watch();
  expect(await runChecks(first, 40, ...ALL)).toEqual([]);
  expect(await runChecks(first, 120, 'us')).toEqual(['monitoring.failing region.lost ap eu']);
  expect(await hasBlindingNotice(database)).toBe(false);
  const second = watch();
  expect(await runChecks(second, 60, 'us')).toEqual([]);
  expect(await runChecks(second, 5, 'us', 'eu')).toEqual(['monitoring.recovered region.lost eu']);
  expect(await runChecks(second, 60, ...ALL)).toEqual(['monitoring.recovered region.lost ap']);
});

test('a network of one region speaks of its agent', async () => {
  const alone = watch(MEMBERS.filter(({ region }) => region === 'eu'));
  expect(await runChecks(alone, 120, 'ap', 'us')).toEqual(['monitoring.failing region.lost eu']);
  expect(await selectFailing(database)).toMatchObject([
    { detail: 'No agent is connected, so outages go unnoticed' },
  ]);
  expect(await runChecks(alone, 120, ...ALL)).toEqual(['monitoring.recovered region.lost eu']);
});

test('a region that joined but never connected is lost, unless it sends results', async () => {
  const by = watch();
  const joined = { sinceMs: now, region: 'us' };
  await database.query(`delete from agent_status where region = 'us'`);
  voters = ['us-1', 'us-2'].map((agent) => ({ ...joined, agent }));
  const found = async () =>
    (await findLostRegions(database, { voters }, 15_000, now)).filter((one) => one !== 'elsewhere');
  expect(await runChecks(watch(), 55, 'ap', 'eu')).toEqual([]);
  expect(await found()).toEqual([]);
  expect(await runChecks(watch(), 60, 'ap', 'eu')).toEqual(['monitoring.failing region.lost us']);
  expect(await found()).toEqual(['us']);
  await database.query(
    `insert into batch (digest, agent, seq, envelope, leaf_hashes) values ($1, 'us-2', 1, '{}', '')`,
    [Buffer.alloc(32)],
  );
  expect(await found()).toEqual([]);
  expect(await runChecks(by, 5, 'ap', 'eu')).toEqual(['monitoring.recovered region.lost us']);
  await database.query('delete from batch');
  voters = [];
  await keepalive('us');
});

test('a drained region is not notified, unless its notice was already open', async () => {
  const by = watch();
  const drain = (region: string) =>
    database.query(
      `insert into drain (kind, name, since, by, reason) values ($1, $2, $3, 'a', '')`,
      ['region', region, new Date(now)],
    );
  await drain('eu');
  expect(await runChecks(by, 60, 'ap', 'us')).toEqual([]);
  // Failures that only it saw are not notified either.
  const { regionsOut } = await readRoutingConfig(database, now);
  expect([...regionsOut]).toEqual([['eu', 'it is drained']]);
  expect(await runChecks(by, 60, 'us')).toEqual(['monitoring.failing region.lost ap']);
  await drain('ap');
  expect(await runChecks(by, 60, 'us')).toEqual([]);
  expect(await runChecks(by, 5, 'ap', 'us')).toEqual(['monitoring.recovered region.lost ap']);
  // All voting regions are lost, which blinds regardless of drained ones.
  await database.query(`delete from drain where name = 'ap'`);
  expect(await runChecks(by, 60)).toEqual(['monitoring.failing region.lost']);
  expect(await hasBlindingNotice(database)).toBe(true);
  await database.query('delete from drain');
  expect(await runChecks(by, 40, 'ap', 'us')).toEqual([
    'monitoring.failing region.lost eu',
    'monitoring.recovered region.lost',
  ]);
  await keepalive(...ALL);
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.recovered region.lost eu']);
  // Drained agents cannot vote, even though they are connected.
  await database.query(
    `insert into drain (kind, name, since, by, reason) values ('agent', 'eu-1', $1, 'a', '')`,
    [new Date(now)],
  );
  expect(await runChecks(by, 60, ...ALL)).toEqual(['monitoring.failing region.lost eu']);
  await database.query('delete from drain');
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.recovered region.lost eu']);
});

test('two coordinators that check at once notify once', async () => {
  const both = [watch(), watch()];
  for (let passed = 0; passed < 60; passed += 5) {
    now += 5_000;
    await keepalive('ap', 'eu');
    await Promise.all(both.map((one) => one.look()));
  }
  expect(await notified()).toEqual(['monitoring.failing region.lost us']);
  expect(await runChecks(both[0]!, 5, ...ALL)).toHaveLength(1);
});

test('a broker outage is one notice that hides no other, and a short gap is ignored', async () => {
  const by = watch();
  bus.connected = false;
  expect(await runChecks(by, 25)).toEqual([]);
  bus.connected = true;
  expect(await runChecks(by, 60, 'ap', 'eu')).toEqual(['monitoring.failing region.lost us']);
  bus.connected = false;
  expect(await runChecks(by, 120)).toEqual(['monitoring.failing broker.away']);
  expect(await hasBlindingNotice(database)).toBe(true);
  bus.connected = true;
  expect(await runChecks(by, 5, ...ALL)).toEqual([
    'monitoring.recovered broker.away',
    'monitoring.recovered region.lost us',
  ]);
});

test('one coordinator without the broker is notified by name, and inhibits nothing', async () => {
  const isRegistered = (name: string, broker: BrokerState) =>
    renew(database, { id: name, name }, broker, 600);
  await isRegistered('host-1:7070', 'there');
  await isRegistered('host-2:7070', 'away');
  const by = watch();
  expect(await runChecks(by, 60, ...ALL)).toEqual(['monitoring.failing broker.away host-2:7070']);
  // The checking coordinator has just lost it too, but the other still reports on the agents.
  await isRegistered('host-2:7070', 'there');
  bus.connected = false;
  expect(await runChecks(by, 60, 'ap', 'eu')).toEqual([
    'monitoring.recovered broker.away host-2:7070',
    'monitoring.failing region.lost us',
  ]);
  await isRegistered('host-1:7070', 'away');
  await isRegistered('host-2:7070', 'doubtful');
  expect(await runChecks(by, 60)).toEqual(['monitoring.failing broker.away']);
  expect(await hasBlindingNotice(database)).toBe(true);
  bus.connected = true;
  await database.query('delete from coordinator');
  expect(await runChecks(by, 5, ...ALL)).toEqual([
    'monitoring.recovered broker.away',
    'monitoring.recovered region.lost us',
  ]);
});

test('unknown monitors inhibit other notices about an outage of the whole network', async () => {
  for (const id of ['blind', 'dark']) await insertUnknownMonitor(database, now, id);
  expect(await runChecks(watch(), 5)).toEqual(['monitoring.unknown']);
  // Coordinators of earlier releases read and write the same row.
  expect((await database.query('select unknown from self_alert')).rows).toEqual([{ unknown: 2 }]);
  const by = watch();
  expect(await runChecks(by, 60)).toEqual([]);
  const shown = await selectNoticePage(database, { state: 'open', before: null }, 10);
  expect(shown).toMatchObject([{ topic: 'region.lost', told: false }]);
  // No monitor is unknown any more, but the agents are still lost: now that is notified.
  await database.query('update monitor set deleted_at = now()');
  expect(await runChecks(by, 5)).toEqual(['monitoring.restored']);
  expect(await runChecks(by, 5)).toEqual(['monitoring.failing region.lost']);
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.recovered region.lost']);
});

test('overdue rounds and stuck messages are each reported once', async () => {
  await database.query(`
    insert into monitor (id, revision, shard) values ('slow', 1, 0), ('paused', 1, 0), ('new', 1, 0)`);
  await database.query(
    `insert into monitor_revision (monitor, revision, definition, check_digest, created_at)
     select id, 1, jsonb_build_object('enabled', id <> 'paused', 'intervalMs', 30000), $1, $2
       from monitor where deleted_at is null`,
    [Buffer.alloc(32), new Date(now)],
  );
  await database.query(
    `insert into monitor_state (monitor, state, last_round_at)
     select id, '{}', $1 from monitor where id in ('slow', 'paused')`,
    [new Date(now)],
  );
  const by = watch();
  expect(await runChecks(by, 90, ...ALL)).toEqual([]);
  expect(await runChecks(by, 60, ...ALL)).toEqual(['monitoring.failing rounds.overdue']);
  const [overdue] = await selectNoticePage(database, { state: 'open', before: null }, 1);
  expect(overdue?.detail).toMatch(/^2 monitors were/);
  await database.query(
    `insert into monitor_state (monitor, state, last_round_at) select id, '{}', $1 from monitor
     on conflict (monitor) do update set last_round_at = excluded.last_round_at`,
    [new Date(now + 3_600_000)],
  );
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.recovered rounds.overdue']);

  await database.query(
    `insert into outbox (channel, payload, created_at) values ('pager', '{}', $1)`,
    [new Date(now - 300_000)],
  );
  expect(await runChecks(by, 60, ...ALL)).toEqual(['monitoring.failing outbox.growing pager']);
  await database.query(`update outbox set delivered_at = now()`);
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.recovered outbox.growing pager']);
});

test('messages that were given up are reported, except test messages', async () => {
  const by = watch();
  // Days will pass without checks.
  await database.query('update monitor set deleted_at = now()');
  const giveUp = (payload: object) =>
    database.query(
      `insert into outbox (channel, payload, given_up_at, last_error)
       values ('broken', $1, $2, 'it answered 410')`,
      [payload, new Date(now)],
    );
  await giveUp({ type: 'incident.opened' });
  expect(await runChecks(by, 60, ...ALL)).toEqual([]);
  await database.query(
    `insert into channel (id, definition) values ('broken', '{"id": "broken", "type": "webhook"}')`,
  );
  expect(await runChecks(by, 60, ...ALL)).toEqual(['monitoring.failing outbox.given_up broken']);
  const [shown] = await selectNoticePage(database, { state: 'open', before: null }, 1);
  expect(shown?.detail).toBe(
    '1 message to the channel broken given up within a day, the last as it answered 410',
  );
  // Giving up this notice's own message does not prolong it.
  now += 43_200_000;
  await giveUp({ type: 'monitoring.failing', topic: 'outbox.given_up' });
  await giveUp({ type: 'channel.test' });
  now += 43_200_000;
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.recovered outbox.given_up broken']);
  await database.query(`delete from channel where id = 'broken'`);
});

test('quarantined regions are reported at once, except lost ones', async () => {
  await database.query(`insert into quarantine (region, reason, since)
    values ('ap', 'canaries', now()), ('eu', 'lost', now())`);
  const by = watch();
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.failing region.quarantined ap']);
  const shown = await selectNoticePage(database, { state: 'open', before: null }, 10);
  expect(shown.map(({ subject }) => subject).toSorted()).toEqual(['ap', 'eu']);
  const forging = `reason = case region when 'ap' then 'flagged' else reason end`;
  await database.query(`update quarantine set since = null, ${forging}, withheld_at = $1`, [
    new Date(now + 3_600_000),
  ]);
  expect(await runChecks(by, 60, ...ALL)).toEqual([
    'monitoring.recovered region.quarantined ap',
    'monitoring.failing quarantine.withheld',
  ]);
  // The other was only lost, and is back.
  await database.query(`update quarantine set withheld_at = null where region = 'ap'`);
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.recovered quarantine.withheld']);
});

test('a held fleet is notified once for all coordinators, until the last releases it', async () => {
  const note = (coordinator: string) =>
    upsertHeldFleet(
      database,
      coordinator,
      { sinceMs: now, flipped: 20, settled: 40 },
      new Date(now),
    );
  const by = watch();
  await note('a');
  expect(await runChecks(by, 5, ...ALL)).toEqual(['monitoring.failing fleet.held']);
  await note('b');
  await deleteHeldFleets(database, 'a', Date.now());
  expect(await runChecks(by, 25, ...ALL)).toEqual([]);
  const [shown] = await selectNoticePage(database, { state: 'open', before: null }, 1);
  expect(shown?.detail).toContain('20 of 40 monitors');
  // The coordinator died, so its row is not refreshed.
  expect(await runChecks(by, 10, ...ALL)).toEqual([]);
  await note('a');
  expect(await runChecks(by, 5, ...ALL), 'a hold soon after is the same notice').toEqual([]);
  await database.query(
    `update notice set began_at = began_at - interval '10 minutes' where topic = 'fleet.held'`,
  );
  expect(await runChecks(by, 35, ...ALL)).toEqual(['monitoring.recovered fleet.held']);
});

test('a certificate that expires is notified 30, 7 and 1 days ahead, and once when it is renewed', async () => {
  const notice = (days: string) => `monitoring.failing credential.ending key ring, ${days}`;
  const by = watch();
  const left = async (days: number) => {
    expiries.known = [{ name: 'key ring', endsAtMs: now + days * 86_400_000 }];
    return runChecks(by, 10, ...ALL);
  };
  expect(await left(40)).toEqual([]);
  expect(await left(29)).toEqual([notice('30 days')]);
  expect(await left(28)).toEqual([]);
  expect(await left(6.9)).toEqual([notice('7 days')]);
  expect(await left(0.5)).toEqual([notice('1 day')]);
  expect(await left(400)).toEqual(['monitoring.recovered credential.ending key ring, 1 day']);
});

test.each([true, false])(
  'beside an unknown monitor, a failing self-check is notified if it is the router (%s)',
  async (isUnrouted) => {
    const machines = [{ name: 'coordinator a', startedAtMs: 0, shortages: [] }] as const;
    const own = {
      failing: 'it fails',
      isUnrouted,
      isOnlyUnsigned: false,
      isOverloaded: false,
      isOutboxUnwritable: false,
      isSettling: false,
      channels: [],
      machines,
    };
    const keyRings = { members: [], voters: [] };
    const parts = { name: 'a', own, database, bus: { connected: true }, keyRings };
    const failing = (await findNotices(parts, [], T0)).filter(
      ({ topic }) => topic === 'selfcheck.failing',
    );
    const unknown = { topic: 'monitoring.unknown', subject: '', detail: '', blinds: true } as const;
    let state = evaluate([], { pending: [], failing: [] }, T0);
    const notified = [[unknown], [unknown], [unknown, ...failing], [unknown, ...failing]].flatMap(
      (troubles, i) => {
        state = evaluate(troubles, state, T0 + i * 600_000);
        return state.notify.map(({ topic }) => topic);
      },
    );
    expect(notified).toEqual(['monitoring.unknown', ...(isUnrouted ? ['selfcheck.failing'] : [])]);
  },
);
