/** Edits tried on a past that a real coordinator has stored, beside a twin that had the edited settings. */
import { completeMonitor } from '@trustmonitor/protocol';
import type { Monitor, MonitorInput, PlanResult, Replay, Tuning } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Budget } from '../../../src/notifying/what-if/budget.ts';
import { tryEdits } from '../../../src/notifying/what-if/try-edit.ts';
import { nextTick } from '../../../src/core/rounds/schedule.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { quick } from '../../support/api-client.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());

const INTERVAL_MS = 10_000;
const settingsOf = (id: string, more: object = {}) => ({
  ...quick(id, {
    id,
    interval: '10s',
    timeout: '8s',
    mode: 'rotate',
    confirm: { rounds: 2, after: '2s' },
  }),
  assertions: ['status < 400'],
  labels: { team: id },
  ...more,
});
const PATIENT = { confirm: { rounds: 2, after: '30s' } };
const ROUTING = {
  groupInterval: '0s',
  notify: ['first'],
  routes: [{ match: { monitors: ['twin'] }, notify: ['second'] }],
};

async function replay(body: object): Promise<Replay | null> {
  const answer = await api.call<{ replay: Replay | null }>('POST', '/v1/replay', { body });
  expect(answer.status, answer.text).toBe(200);
  return answer.body.replay;
}
const edit = async (more: object) => (await replay({ monitor: settingsOf('shop', more) }))!;
const listOutcomes = ({ outages }: Replay) => outages.map(({ outcome }) => outcome);

// A blip of 15 seconds, and then an outage of 55.
beforeAll(async () => {
  for (const id of ['first', 'second']) {
    const body = { id, type: 'ntfy', topic: id, url: `${receiver.url}/${id}` };
    expect((await api.call('PUT', `/v1/channels/${id}`, { body })).text).toContain('ntfy');
  }
  expect((await api.call('PUT', '/v1/routing', { body: ROUTING })).status).toBe(200);
  let blipMs = Infinity;
  const isDown = (afterMs: number) =>
    (afterMs >= 0 && afterMs < 15_000) || (afterMs >= 60_000 && afterMs < 115_000);
  for (const [id, more] of [
    ['shop', {}],
    ['twin', PATIENT],
    ['calm', {}],
  ] as const) {
    network.behave(id, () => (id !== 'calm' && isDown(Date.now() - blipMs) ? 'down' : 'up'));
    await api.create(id, settingsOf(id, more));
    await api.verdict(id, 'up');
  }
  blipMs = nextTick('shop', INTERVAL_MS, Date.now() + 25_000) - 1_000;
  await network.fastForward(blipMs + 175_000 - Date.now());
  await until(
    'all deliveries',
    async () => (await sql.count('outbox', 'delivered_at is null')) === 0,
  );
});

test('a longer wait spares the blip, as it did for the twin', async () => {
  const tried = await edit(PATIENT);
  expect(tried.summary).toMatch(
    /^In the last \d+ minutes: 1 page instead of 2, and (2[6-9]|30) s later\.$/,
  );
  expect(listOutcomes(tried)).toEqual(['spared', 'paged']);
  expect(tried.leftOut).toEqual([]);
  expect(tried.timeToPage).toBe('An outage is reported 30 s to 51 s after it begins.');
  expect((await api.incidents('twin')).data).toHaveLength(1);
  expect(tried.outages[0]!.incident).toBe((await api.incidents('shop')).data[1]!.id);
});

test("the twin's past shows the page that it may have been spared", async () => {
  const tried = (await replay({ monitor: settingsOf('twin') }))!;
  expect(tried.pages).toMatchObject({ before: 1, most: 2 });
  expect(listOutcomes(tried)).toEqual(['added', 'paged']);
  expect(tried.summary).toMatch(/ s sooner\.$/);
});

test('a wait that ends between two checks gets a range', async () => {
  const tried = await edit({ confirm: { rounds: 2, after: '15s' } });
  expect(tried.summary).toContain('1 to 2 pages instead of 2');
  expect(listOutcomes(tried)).toEqual(['uncertain', 'paged']);
});

test('more failed checks spare nothing, and the answer says what does', async () => {
  const tried = await edit({ confirm: { rounds: 5, after: '2s' } });
  expect(tried.pages).toMatchObject({ before: 2, most: 2 });
  expect(listOutcomes(tried)).not.toContain('spared');
  expect(tried.timeToPage).toContain('raise confirm.after');
});

test('rules are tried with their hours and their wait', async () => {
  const waiting = (await replay({ routing: { ...ROUTING, groupWait: '30s' } }))!;
  expect(waiting.summary).toContain('3 pages, as before, and 30 s later.');
  const later = await edit({ alerts: [{ notify: 'first', after: '30s' }] });
  expect(listOutcomes(later)).toEqual(['spared', 'paged']);
  const hour = (new Date().getUTCHours() + 12) % 23;
  const hours = [{ from: `${hour}:00`.padStart(5, '0'), to: `${hour}:30`.padStart(5, '0') }];
  const routes = [
    { match: { monitors: ['shop'] }, notify: ['first', 'second'], hours, timezone: 'UTC' },
    ...ROUTING.routes,
  ];
  expect((await replay({ routing: { ...ROUTING, routes } }))!.summary).toContain(
    '3 pages, as before',
  );
  const always = [
    { match: { monitors: ['shop'] }, notify: ['first', 'second'] },
    ...ROUTING.routes,
  ];
  expect((await replay({ routing: { ...ROUTING, routes: always } }))!.summary).toContain(
    '5 pages instead of 3',
  );
});

test.each([
  [{ assertions: ['status < 400', 'body contains "Cart"'] }, 'an assertion changes'],
  [{ url: 'https://other.example/' }, 'the check itself changes'],
  [{ interval: '9s' }, 'a shorter interval'],
])('%j cannot be tried', async (more, why) => {
  const { summary, pages } = await edit(more);
  expect(summary).toContain(`The edit of shop cannot be tried on the past: ${why}`);
  expect(pages).toBeNull();
});

test('an edit that affects no page has no replay, and a healthy monitor no pages', async () => {
  expect(await edit({ name: 'Renamed' })).toBeNull();
  expect((await replay({ monitor: settingsOf('calm', PATIENT) }))!.summary).toContain(
    'no pages, as before',
  );
});

test('a healthy monitor costs one query', async () => {
  const statements: string[] = [];
  const db = {
    async query(text: string, values: unknown[]) {
      statements.push(text);
      return { rows: await sql.rows(text, values) };
    },
  } as Queryable;
  const [definition, edited] = [{}, PATIENT].map((more) =>
    completeMonitor(settingsOf('calm', more) as MonitorInput),
  ) as [Monitor, Monitor];
  const stored = { definition, checkDigest: '', state: null, teams: [], createdAt: new Date(0) };
  const scope = {
    reach: Reach.ALL,
    members: THREE,
    nowMs: Date.now(),
    days: 14,
    budget: new Budget(Infinity),
  };
  const tried = await tryEdits(db, [{ stored, edited, teams: [] }], null, scope);
  expect(tried?.summary).toBe('In the last 14 days: no pages, as before.');
  expect(statements).toHaveLength(1);
});

test('a plan has the replay, and nothing is changed or sent', async () => {
  const count = () =>
    Promise.all(
      ['outbox', 'alert_event', 'monitor_revision'].map((table) =>
        sql.count(table, 'to_jsonb(' + table + ")::text like '%shop%'"),
      ),
    );
  const before = await count();
  const body = {
    keepOwners: true,
    monitors: [settingsOf('shop', PATIENT), settingsOf('calm', PATIENT)],
  };
  const plan = (query: string) => api.call<PlanResult>('POST', `/v1/plan${query}`, { body });
  expect((await plan('')).body.replay?.pages).toEqual({ before: 2, least: 1, most: 1 });
  expect((await plan('?replay=false')).body.replay).toBeUndefined();
  expect(await count()).toEqual(before);
});

test('tuning suggests the least wait that is sure to help', async () => {
  const tuning = await api.get<Tuning>('/v1/monitors/shop/tuning');
  expect(tuning).toMatchObject({
    presentMs: 2_000,
    afterMs: 30_000,
    maintenance: null,
    owner: null,
  });
  expect(tuning.yaml).toBe('confirm:\n  rounds: 2\n  after: 30s\n');
  expect((await api.get<Tuning>('/v1/monitors/shop/tuning?after=80s')).replay.pages?.most).toBe(0);
  expect((await api.get<Tuning>('/v1/monitors/calm/tuning')).afterMs).toBeNull();
  expect((await api.call('GET', '/v1/monitors/shop/tuning?after=soon')).status).toBe(422);
});

test('a team sees only its own past, and a token needs to read incidents', async () => {
  await api.call('PUT', '/v1/teams/own', {
    body: { name: 'Own', selector: { labels: { team: 'twin' } } },
  });
  const member = await joined(api, 'kim@example.com', { role: 'editor', team: 'own' });
  const ask = async (body: object) => (await member.call('POST', '/v1/replay', { body })).status;
  expect(await ask({ monitor: settingsOf('twin') })).toBe(200);
  expect(await ask({ monitor: settingsOf('shop', PATIENT) })).toBe(404);
  expect(await ask({ routing: ROUTING })).toBe(403);
  expect((await member.call('GET', '/v1/monitors/shop/tuning')).status).toBe(404);
  const reader = await api.withScopes('monitors:read');
  expect((await reader.call('GET', '/v1/monitors/shop/tuning')).status).toBe(403);
});

test('a past that the present settings do not reproduce gives no figure', async () => {
  await api.create('twin', settingsOf('twin', { confirm: { rounds: 2, after: '10s' } }));
  const tried = (await replay({
    monitor: settingsOf('twin', { confirm: { rounds: 2, after: '80s' } }),
  }))!;
  expect(tried).toMatchObject({ pages: null, outages: [] });
  expect(tried.leftOut.join()).toContain(
    'the present settings do not replay to what really happened',
  );

  await api.call('PUT', '/v1/routing', { body: { ...ROUTING, notify: ['first', 'second'] } });
  expect((await edit(PATIENT)).pages).toBeNull();
});
