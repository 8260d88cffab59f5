/** Unrecorded outages while the database still answers reads. Agents and the loop are scripted. */
import type { Job } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import type { ScheduledMonitor } from '../../../src/core/rounds/scheduler.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { DirectNotices } from '../../../src/alerting/self-monitoring/notices/direct-notices.ts';
import { DowntimeWriter } from '../../../src/alerting/self-monitoring/unrecorded/downtime.ts';
import {
  UnrecordedOutages,
  type UnrecordedDeps,
} from '../../../src/alerting/self-monitoring/unrecorded/unrecorded-outages.ts';
import { createSilence } from '../../../src/alerting/routing/silences.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { insertMonitor } from '../../support/rows.ts';
import { testStore } from '../../support/database.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { MEMBERS, scheduledMonitor } from '../../support/scheduled.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { saveTeam } from '../../../src/platform/teams/change.ts';

const { database } = await testStore();
const receiver = await startReceiver();
await database.query(`insert into routing (definition) values ('{"groupIntervalMs": 0}')`);
const setChannel = (path: string) =>
  database.query(
    `insert into channel (id, definition) values ('ops', $1)
     on conflict (id) do update set definition = excluded.definition`,
    [JSON.stringify({ id: 'ops', type: 'webhook', url: new URL(path, receiver.url).href })],
  );
await setChannel('/hook');

const QUICK = { interval: '1s', timeout: '200ms', confirm: { rounds: 1, after: '0s' } };
const scheduled = new Map<string, ScheduledMonitor>();
const asked: Job[] = [];
const log = pino({ level: 'silent' });
const voters = MEMBERS.map(({ region }) => ({ agent: region, region }));
const roster: UnrecordedDeps['roster'] = {
  takesUnrecordedJobs: () => true,
  unable: () => new Set(),
  unaware: () => new Set(),
  chooseAgent(job) {
    asked.push(job);
    const { monitor, round, region } = job;
    const vote = { monitor, round, vote: 'down', reason: 'refused' } as const;
    setImmediate(() => outages.takeVotes(region, [vote]));
    return null;
  },
};
let isAway = false;
let aheadMs = 0;
const parts = {
  database: Object.assign(Object.create(null) as typeof database, {
    query: (text: string, values?: unknown[]) =>
      isAway ? Promise.reject(new Error('away')) : database.query(text, values),
    transaction: database.transaction.bind(database),
  }),
  roster,
  log,
  bus: { publish: () => true },
  keyRings: { members: MEMBERS, ring: { voters: () => voters } },
  drains: { regions: new Set() },
  loop: () => ({ monitors: { all: () => scheduled.values() }, quarantine: { regions: [] } }),
  direct: new DirectNotices({ database, log }),
  secretBox: new SecretBox(Buffer.alloc(32, 7)),
  clock: () => Date.now() + aheadMs,
  network: 'test',
  me: { id: 'me' },
  name: 'here:7070',
  apiUrl: 'https://tm.example',
  whyUnrecorded: () => 'a disk is full',
  onVotes: () => undefined,
  downtime: new DowntimeWriter({ database, log }),
};
const outages = new UnrecordedOutages(parts as unknown as UnrecordedDeps, 50);
outages.start();
afterAll(async () => {
  await outages.stop();
  await receiver.close();
});

async function watch(id: string): Promise<void> {
  await insertMonitor(database, id, QUICK);
  scheduled.set(id, { ...scheduledMonitor(id, QUICK), nextTickAt: 0 });
}
const about = (id: string, type = 'monitoring.failing') =>
  receiver.messages.filter(
    ({ body }) => body['type'] === type && (body['subjects'] as string[]).includes(id),
  );

test('a new monitor is checked, and a receiver’s Retry-After is honoured', async () => {
  receiver.react('/hook', status(429, { 'retry-after': '1' }));
  await watch('shop');
  const second = await until('the second attempt', () => about('shop')[1]);
  expect(second.atMs - about('shop')[0]!.atMs).toBeGreaterThan(950);
});

test('a message that waits goes to the channel’s new address', async () => {
  receiver.always('/hook', status(503));
  await watch('cart');
  await until('an attempt', () => about('cart').length);
  await setChannel('/new');
  await until('the delivery', () => about('cart').some(({ path }) => path === '/new'));
});

test('a new silence of its team holds an outage back', async () => {
  await insertMonitor(database, 'quiet', QUICK);
  await saveTeam(database, 'quiet', { selector: { monitors: ['quiet'] } }, SYSTEM);
  const until1h = new Date(Date.now() + 3_600_000).toISOString();
  const silence = { match: { monitors: ['quiet'] }, until: until1h, reason: 'known' };
  await createSilence(parts, silence, SYSTEM, Reach.ALL);
  // A read begins with the channels. The one that sees the first change has ended when another sees the second.
  for (const path of ['/later', '/newer']) {
    await setChannel(path);
    await until(`${path} to be read`, () => JSON.stringify(outages.channels).includes(path));
  }
  scheduled.set('quiet', { ...scheduledMonitor('quiet', QUICK), nextTickAt: 0 });
  await watch('loud');
  await until('the other outage', () => about('loud').length);
  expect(asked.map(({ monitor }) => monitor)).toContain('quiet');
  expect(about('quiet')).toEqual([]);
});

test('a revision is checked, and a pause ends the outage although the loop has not seen it', async () => {
  const moved = {
    ...scheduledMonitor('cart', { ...QUICK, url: 'https://moved.example/' }),
    revision: 2,
  };
  scheduled.set('cart', moved);
  await until('the new check', () => JSON.stringify(asked).includes('moved.example'));
  // It has only moved to another coordinator.
  scheduled.delete('loud');

  const { definition, checkDigest } = scheduledMonitor('shop', { ...QUICK, enabled: false });
  await insertRevisions(database, [{ definition, revision: 2, checkDigest, sealedSecrets: {} }]);
  await until('the end', () => about('shop', 'monitoring.recovered').length);
  expect(about('cart', 'monitoring.recovered')).toEqual([]);
  expect(about('loud', 'monitoring.recovered')).toEqual([]);
});

test('while the database is away, a rotation hands over and a failing channel gives way', async () => {
  const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
  for (const name of ['ada', 'ben']) {
    await database.query(
      `with t as (insert into token (name, hash, scopes) values ($1, sha256(convert_to($1, 'UTF8')), '{admin}') returning id),
            a as (insert into account (name, email, token_id) select $1, $1 || '@example.com', id from t returning id)
       insert into personal_channel (id, account, after_ms, definition, sealed_secrets, filed_id)
       select 'person-' || $1, id, 0, $2, '{}', $1 from a`,
      [name, { by: 'channel', channel: hook(name) }],
    );
  }
  const start = new Date(Date.now() - 3_600_000).toISOString().slice(0, 16);
  const people = ['ada@example.com', 'ben@example.com'];
  await database.query(`insert into rotation (id, definition) values ('primary', $1)`, [
    { id: 'primary', timezone: 'UTC', people, start, every: '4h' },
  ]);
  await database.query('update routing set definition = definition || $1', [
    { notify: ['rotation:primary'] },
  ]);
  const reaches = (name: string) =>
    until(name, () => about('late').some(({ path }) => path === `/hook/${name}`));
  await until('the new routing', () => receiver.of('/hook/ada').length);
  await watch('late');
  await reaches('ada');
  isAway = true;
  receiver.always('/hook/ben', status(410));
  aheadMs = 3.5 * 3_600_000;
  await reaches('ben');
  await until('the fallback', () => about('late').some(({ path }) => path === '/newer'));
});
