/** Where dependencies, composites and groups meet, over a running coordinator with two phones, a pager and a chat. */
import { describeHold, type RoutingPreview } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, expect, test } from 'vitest';
import { failAt } from '../../support/fail-at.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { startTwilio } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
const receiver = await startReceiver();
afterAll(() => receiver.close());
await network.start();
const { api, sql } = network;
const post = (path: string, body?: object) => callOk(api, 'POST', path, body);
const [FIRST, SECOND] = ['+15005550101', '+15005550102'];
const STEP_MS = 60_000;
let twilio: Awaited<ReturnType<typeof startTwilio>>;
let earlier = 0;

beforeEach(async () => {
  network.showLogsOnFailure();
  twilio = await startTwilio((url) => url);
  earlier = receiver.messages.length;
  for (const channel of [
    { id: 'chat', type: 'slack', url: `${receiver.url}/chat` },
    { id: 'pd', type: 'pagerduty', routingKey: 'a'.repeat(32), apiUrl: receiver.url },
    { ...twilio.channel, id: 'sms', to: [FIRST] },
    { ...twilio.channel, id: 'second', to: [SECOND] },
  ])
    await callOk(api, 'PUT', `/v1/channels/${channel.id}`, channel);
  await callOk(api, 'PUT', '/v1/routing', {
    notify: ['sms', 'pd', 'chat'],
    groupInterval: '0s',
    escalate: [{ after: `${STEP_MS}ms`, notify: ['second'] }],
  });
});
afterEach(async () => {
  await api.pauseAll();
  await pass(0);
});

async function pass(ms: number): Promise<void> {
  await network.fastForward(ms);
  await until(
    'all deliveries',
    async () => !(await sql.count('outbox', 'delivered_at is null and given_up_at is null')),
  );
}

const listTexts = (to: string) =>
  twilio.sent.flatMap(({ form }) => (form['To'] === to ? (form['Body'] ?? []) : []));
/** The monitors for which a message asked for a response. */
const listDown = (texts: readonly string[]) =>
  texts.flatMap((text) =>
    text.includes('acknowledged by') ? [] : (/^(\S+) (?:\(.*?\) )?is down/.exec(text)?.[1] ?? []),
  );
const listPaged = () => ({
  phone: listDown(listTexts(FIRST)),
  second: listDown(listTexts(SECOND)),
  pager: listDown(
    receiver.messages
      .slice(earlier)
      .flatMap(({ body }) =>
        body['event_action'] === 'trigger' ? (body['payload'] as { summary: string }).summary : [],
      ),
  ),
});
const paged = (id: string) => until(`the page for ${id}`, () => listPaged().phone.includes(id));
const findOpen = async (id: string) => (await api.incidentOf(id, 'open')).id;
const acknowledge = async (id: string, group = true) =>
  post(`/v1/incidents/${await findOpen(id)}/ack`, { group });
const readPhone = async (incident: string) =>
  (await api.incident(incident)).alerts.find(({ channel }) => channel === 'sms')!;
const inAnHour = () => new Date(Date.now() + 3_600_000).toISOString();
const maintain = (id: string) =>
  post('/v1/maintenance', {
    id,
    selector: { monitors: [id] },
    reason: 'Repair',
    from: new Date().toISOString(),
    until: inAnHour(),
  });

async function combine(id: string, members: unknown, more: object = {}): Promise<void> {
  await callOk(api, 'PUT', `/v1/monitors/${id}`, { name: id, type: 'composite', members, ...more });
  await api.verdict(id, 'up');
}

test.each([
  ['switch', []],
  ['db', [{ notify: 'chat' }]],
])('the dependency %s wakes nobody, so its dependent pages and names it', async (id, alerts) => {
  const shop = `${id}-shop`;
  await network.watch(id, { alerts });
  await network.watch(shop, { dependsOn: [id] });
  const monitors = [{ name: 'new', url: 'https://new.example', dependsOn: [id] }];
  for (const path of ['/v1/plan', '/v1/apply'])
    expect(await post(path, { monitors })).toMatchObject({
      pagingNotes: [expect.stringMatching(`^${id} wakes nobody, .*: new`)],
    });
  await callOk(api, 'DELETE', '/v1/monitors/new');
  await network.trigger(id, 'down');
  const { body } = await api.call<RoutingPreview>('POST', '/v1/routing/preview', {
    body: { monitor: shop },
  });
  expect(body.recipients.find(({ channel }) => channel === 'sms')).toMatchObject({ held: null });
  await network.trigger(shop, 'down');
  await paged(shop);
  await pass(STEP_MS);
  await expect.poll(listPaged).toEqual({ phone: [shop], pager: [shop], second: [shop] });
  expect(listTexts(FIRST).join()).toContain(`as is its dependency ${id}`);
});

test('a silence names the dependents that it holds, and their holds name it', async () => {
  await network.watch('rack');
  await network.watch('till', { dependsOn: ['rack'] });
  const match = { monitors: ['rack'] };
  expect(await post('/v1/silences/preview', { match })).toEqual({
    dependents: [{ id: 'till', name: 'till' }],
    ofOtherTeams: false,
  });
  await post('/v1/silences', { match, until: inAnHour(), reason: 'Moving' });
  for (const id of ['rack', 'till']) await network.trigger(id, 'down');
  const incident = await findOpen('till');
  await pass(STEP_MS);
  await network.trigger('till', 'up');
  expect(listPaged()).toEqual({ phone: [], pager: [], second: [] });
  expect(describeHold((await readPhone(incident)).held!)).toMatch(
    /dependency rack, which is silenced by .+, until that outage or its silence ends$/,
  );
});

test('a hold by maintenance names the person who planned it', async () => {
  await network.watch('vault');
  await maintain('vault');
  await network.trigger('vault', 'down');
  const [planned] = await sql.rows<{ actor: string }>(
    "select actor from audit where action = 'maintenance.created'",
  );
  expect(describeHold((await readPhone(await findOpen('vault'))).held!)).toBe(
    `maintenance vault by ${planned!.actor}: Repair`,
  );
});

test('an acknowledged dependency that is no longer observed covers nothing', async () => {
  await network.watch('office');
  await network.watch('wiki', { dependsOn: ['office'] });
  await network.trigger('office', 'down');
  await acknowledge('office');
  await network.trigger('office', 'abstain');
  await api.verdict('office', 'unknown');
  await network.trigger('wiki', 'down');
  await paged('wiki');
  await pass(STEP_MS);
  await expect.poll(() => listPaged().second).toEqual(['wiki']);
});

test('a member in maintenance does not cover the composite that depends on it', async () => {
  for (const id of ['m1', 'm2']) await network.watch(id);
  await combine('mail', ['m1', 'm2'], { dependsOn: ['m1'] });
  await maintain('m1');
  for (const id of ['m1', 'm2']) await network.trigger(id, 'down');
  await expect.poll(listPaged).toEqual({ phone: ['mail'], pager: ['mail'], second: [] });
});

test('acknowledging the blog covers what failed with it, but not a later outage of the shop', async () => {
  for (const id of ['blog', 'feed', 'shop']) await network.watch(id);
  await network.trigger('blog', failAt('192.0.2.1'));
  await acknowledge('blog');
  await network.trigger('feed', failAt('192.0.2.1'));
  await pass(65_000);
  await network.trigger('shop', 'up');
  await network.trigger('shop', failAt('192.0.2.1'));
  await pass(STEP_MS);
  await expect.poll(listPaged).toMatchObject({ phone: ['blog', 'shop'], second: ['shop'] });
  expect(await readPhone(await findOpen('feed'))).toMatchObject({
    firstToldAt: null,
    lastToldAt: null,
    held: { why: 'it is covered by the page for blog' },
  });
});

test('repairing an acknowledged composite pages nobody, and its row stays down', async () => {
  for (const id of ['n1', 'n2']) await network.watch(id, { group: 'Web' });
  await combine('site', { groups: ['Web'] });
  await post('/v1/status-pages', {
    id: 'p',
    title: 'Site',
    groups: [{ name: 'All', select: { monitors: ['site'] } }],
  });
  await network.trigger(['n1', 'n2'], 'down');
  await paged('site');
  await acknowledge('site', false);
  await expect
    .poll(() => api.incidentOf('n2', 'open'))
    .toMatchObject({
      acknowledged: { note: null },
      group: { size: 3, lead: { monitorName: 'site' } },
    });
  await post('/v1/bulk', { match: { monitors: ['n1'] }, action: 'pause' });
  await api.verdict('site', 'unknown');
  await pass(STEP_MS);
  expect(await api.get('/status/p/api/v2/summary.json')).toMatchObject({
    components: expect.arrayContaining([
      expect.objectContaining({ name: 'site', status: 'major_outage' }),
    ]) as unknown,
  });
  await maintain('site');
  await network.watch('n3', { group: 'Web' }, 'down');
  await pass(STEP_MS);
  expect(listPaged()).toEqual({ phone: ['site'], pager: ['site'], second: [] });
});

test('a gateway that takes the members of a composite with it is one page and one escalation', async () => {
  await network.watch('gateway');
  for (const id of ['a1', 'a2']) await network.watch(id, { dependsOn: ['gateway'] });
  await combine('app', ['a1', 'a2']);
  for (const id of ['gateway', 'a1', 'a2']) await network.trigger(id, 'down');
  await expect.poll(() => api.incidentOf('app', 'open')).toMatchObject({ group: { size: 4 } });
  await pass(2 * STEP_MS);
  await expect.poll(listPaged).toMatchObject({ phone: ['gateway'], second: ['gateway'] });
});
