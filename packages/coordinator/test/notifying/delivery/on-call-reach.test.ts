/** Every alert reaches somebody who may see it, and only a person acknowledges it. */
import type { OnCallResource, IncidentDetail } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { enqueue } from '../../../src/notifying/delivery/enqueue.ts';
import { type Message, buildStory } from '../../../src/messages/story.ts';
import { personalMessage } from '../../../src/notifying/delivery/personal-message.ts';
import { writeFlapping } from '../../../src/messages/kinds/flapping.ts';
import { failingMessages, recoveredMessages } from '../../../src/messages/kinds/notice.ts';
import { monitoringMessageOf } from '../../../src/messages/kinds/unknown.ts';
import { selectSubjects } from '../../../src/notifying/routing/subjects-table.ts';
import { reachOfChannel } from '../../../src/recipients/channels/channel-reach.ts';
import { storedViews } from '../../../src/notifying/delivery/stored-directory.ts';
import { teamMessage } from '../../../src/notifying/delivery/team-message.ts';
import { withhold } from '../../../src/messages/withheld.ts';
import { loadPeople } from '../../../src/recipients/on-call/people.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { quick, type ApiClient, type List } from '../../support/api-client.ts';
import { incidentMessage } from '../../support/messages.ts';
import { testNetwork } from '../../support/network.ts';
import { Browser, joined } from '../../support/people.ts';
import { readMail } from '../../support/read-mail.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { startSmtp } from '../../support/smtp.ts';
import { raiseNotice } from '../../support/notices.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const [receiver, smtp] = [await startReceiver(), await startSmtp()];
const database = await openDatabase({ url: network.config.databaseUrl });
beforeEach(() => network.showLogsOnFailure());
afterAll(() => Promise.all([receiver.close(), smtp.close(), database.close()]));

async function ok(by: ApiClient, method: string, path: string, body?: unknown): Promise<void> {
  const answer = await by.call(method, path, { body });
  expect([path, answer.status < 300 ? '' : answer.text]).toEqual([path, '']);
}

const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
const addHook = (by: ApiClient, id: string, after = '0s') =>
  ok(by, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel: hook(id), after });
const got = (id: string, text: string) =>
  receiver.of(`/hook/${id}`).filter(({ body }) => JSON.stringify(body).includes(text));
const first = (id: string, text: string) => until(`${id} to get ${text}`, () => got(id, text)[0]);
const routing = (tree: object) => ok(api, 'PUT', '/v1/routing', { groupInterval: '0s', ...tree });
const end = (id: string) => ok(api, 'DELETE', `/v1/monitors/${id}`);
const queuedFor = async (incident: string) =>
  (
    await sql.rows<{ channel: string }>('select channel from outbox where incident = $1', [
      incident,
    ])
  ).map(({ channel }) => channel);

async function fail(id: string, more: object = {}): Promise<string> {
  network.voteAll(id, 'down');
  await api.create(id, more);
  return (await api.incidentOf(id, 'open')).id;
}

function notify(
  topic: 'oncall.gap' | 'region.lost' | 'subscribers.failing',
  subject: string,
  write = failingMessages,
): Promise<void> {
  const notice = { topic, subject, detail: subject, blinds: false, sinceMs: 0, isNotified: true };
  return raiseNotice(database, write([notice], Date.now(), api.url)[0]!);
}

const PAY = { labels: { team: 'pay' } };
const ada = await joined(api, 'ada@example.com', { role: 'admin' });
const ben = await joined(api, 'ben@example.com', { role: 'editor' });
await addHook(ada, 'ada');
await addHook(ben, 'ben');
await addHook(ben, 'ben-later', '1h');
const start = new Date(Date.now() - 3_600_000).toISOString().slice(0, 16);
const putOnCall = (who: string) =>
  ok(api, 'PUT', '/v1/rotations/primary', { id: 'primary', timezone: 'UTC', people: [who], start });
await putOnCall('ben@example.com');
await routing({});

test('with only personal channels, notices reach the admins and who is on call, and alerts the admins', async () => {
  await notify('oncall.gap', 'weekend');
  const incident = await fail('wiki');
  await Promise.all([first('ada', 'weekend'), first('ben', 'weekend'), first('ada', 'wiki')]);
  expect(
    await sql.rows("select from outbox where payload ->> 'topic' = 'oncall.gap'"),
  ).toHaveLength(3);
  await first('ben-later', 'weekend');
  const { alerts, timeline } = await api.get<IncidentDetail>(`/v1/incidents/${incident}`);
  const named = { channelName: expect.stringMatching(/^ada.* \(webhook\)$/i) };
  expect(alerts).toContainEqual(expect.objectContaining(named));
  expect(timeline).toContainEqual(expect.objectContaining(named));
  await end('wiki');
});

test("a notice's recovery reaches the person who got it, also after a handover, and only once", async () => {
  await notify('region.lost', 'mars');
  await putOnCall('ada@example.com');
  await notify('region.lost', 'mars', recoveredMessages);
  await notify('region.lost', 'mars');
  await notify('region.lost', 'mars', recoveredMessages);
  await putOnCall('ben@example.com');
  await first('ben', 'Agents reconnected: mars');
  expect(
    await sql.rows(
      "select from outbox where channel like 'person-ben-%' and 'region.lost/mars' = any(keys)",
    ),
  ).toHaveLength(4);
});

test('a quiet notice skips a pager, and still reaches somebody', async () => {
  const pager = {
    id: 'pager',
    type: 'pagerduty',
    routingKey: 'a'.repeat(32),
    apiUrl: receiver.url,
  };
  await ok(api, 'PUT', '/v1/channels/pager', pager);
  for (const write of [failingMessages, recoveredMessages]) {
    await notify('subscribers.failing', 'news', write);
    await notify('region.lost', 'venus', write);
  }
  await first('ada', 'Subscribers are emailed again');
  expect(
    await sql.rows("select keys from outbox where channel = 'pager' and payload ? 'topic'"),
  ).toEqual(Array(2).fill({ keys: ['region.lost/venus'] }));
  await ok(api, 'DELETE', '/v1/channels/pager');
});

test('the link of a flapping message acknowledges the open incident', async () => {
  const incident = await fail('lift');
  await first('ada', incident);
  const news = {
    isOver: false,
    verdict: 'down',
    life: 'watched',
    atMs: Date.now(),
    sinceMs: 0,
  } as const;
  const flapping = writeFlapping(incidentMessage({ incident }), news, api.url);
  await enqueue(database, await queuedFor(incident), flapping);
  const { body } = await first('ada', 'monitor.flapping');
  await fetch(api.url + new URL(body['acknowledgeUrl'] as string).pathname, { method: 'POST' });
  expect(
    await sql.rows('delete from incident_note where incident = $1 returning kind', [incident]),
  ).toEqual([{ kind: 'ack' }]);
  await end('lift');
});

test("a team's channel gets nothing of another's monitor, which reaches somebody else", async () => {
  await ok(api, 'PUT', '/v1/channels/pay', hook('pay'));
  await ok(api, 'PUT', '/v1/teams/pay', { selector: PAY, channels: ['pay'] });
  const [unrouted] = await Promise.all([fail('zebra'), fail('checkout', PAY)]);
  await Promise.all([first('ada', 'zebra'), first('pay', 'checkout')]);
  expect(await queuedFor(unrouted)).not.toContain('pay');

  // Named on purpose, it is still paged.
  await routing({ notify: ['pay'] });
  const page = await first('pay', unrouted);
  expect(page.body).toMatchObject({ type: 'alert.withheld', state: 'open', keys: [unrouted] });
  await notify('oncall.gap', 'zebra-rota');
  await notify('region.lost', 'eu');
  const unknown = { count: 2, sinceMs: 0, monitors: ['checkout', 'zebra'], silentRegions: [] };
  await raiseNotice(database, monitoringMessageOf(unknown, Date.now(), api.url));
  await Promise.all([end('zebra'), end('checkout')]);
  await Promise.all([
    first('ada', 'zebra-rota'),
    first('ada', 'zebra was deleted'),
    first('pay', 'An alert of another team is resolved'),
    first('pay', '(oncall.gap) needs attention'),
    first('pay', 'region.lost'),
    first('pay', '"monitors":["checkout"]'),
  ]);
  const naming = got('pay', 'zebra').map(({ body }) => body as object);
  expect(naming).toMatchObject([{ type: 'alert.withheld', keys: ['oncall.gap/zebra-rota'] }]);
  expect(JSON.stringify({ ...naming[0], keys: [] })).not.toContain('zebra');
});

test('a withheld message keeps its keys, and a team gets no cause but every recovery', async () => {
  const reach = await reachOfChannel(database, 'pay');
  const fit = (message: Message) => teamMessage(storedViews(database), message, reach, api.url);
  const opened = (await first('pay', 'incident.opened')).body as object;
  expect(await fit({ ...opened, cause: 'zebra fails too' } as unknown as Message)).toMatchObject({
    type: 'incident.opened',
    cause: null,
  });

  const at = new Date().toISOString();
  const common = { at, since: at, summary: 'over', links: {} };
  const deleted = {
    ...common,
    ...{ type: 'slo.recovered', slo: 'gone', name: 'gone', sli: 'uptime' },
    ...{ monitor: null, objective: null, burn: { longRate: null, shortRate: null } },
  } as unknown as Message;
  expect(await fit(deleted)).toEqual(deleted);
  expect(buildStory(withhold(deleted, api.url)).keys).toEqual(['slo/gone/uptime']);

  await joined(api, 'eve@example.com', { role: 'viewer', team: 'pay' });
  const eve = (await loadPeople(database)).find(({ email }) => email === 'eve@example.com')!;
  const forEve = (type: string) => {
    const monitor = { id: 'zebra', name: 'Zebra', target: 'zebra.example' };
    const payload = { ...common, type, monitor, kind: 'latency', reason: 'slow', regions: [] };
    const message = { ...payload, runbook: null } as unknown as Message;
    return personalMessage(storedViews(database), message, eve, api.url);
  };
  expect(await forEve('monitor.anomalous')).toBeNull();
  expect(await forEve('monitor.normal')).toMatchObject({
    type: 'alert.withheld',
    state: 'close',
    keys: ['anomaly/latency/zebra'],
  });
});

test('the router knows every monitor that has had a shared warning', async () => {
  await api.create('kept', PAY);
  const [row] = await sql.rows<{ id: string }>(
    `with added as (
       insert into warning (id, kind, subject, is_shared, alert_key, severity, stage, summary, reason, regions, opened_at)
       values (uuid7(), 'latency', 's', false, 's', 'warning', 0, 's', 's', '{eu}', now()) returning id)
     insert into warning_monitor (warning, monitor, is_seen, revision)
     select id, monitor, monitor = 'kept', 1 from added, unnest($1::text[]) monitor returning warning as id`,
    [['kept', 'zebra']],
  );
  const subjects = await selectSubjects(database, [`warning/${row!.id}`]);
  expect(subjects.get(`warning/${row!.id}`)).toMatchObject({
    about: ['kept'],
    covers: ['kept', 'zebra'],
  });
  expect(subjects.has('zebra')).toBe(true);
  await end('kept');
});

test("a monitor names a rotation; a failing channel gives way to the person's next, then to the team", async () => {
  await ok(api, 'PUT', '/v1/channels/ops', hook('ops'));
  receiver.always('/hook/ben', status(410));
  const incident = await fail('docs', { alerts: [{ notify: 'rotation:primary' }] });
  await first('ben-later', 'docs');
  expect(await queuedFor(incident)).not.toContain('ops');
  receiver.always('/hook/ben-later', status(410));
  await fail('blog', { alerts: [{ notify: 'person:Ben@example.com' }] });
  await first('ops', 'blog');
  const [rotation] = (await api.get<List<OnCallResource>>('/v1/on-call')).data;
  expect(rotation?.warning).toContain('has only failing channels');
  expect(await ben.get('/v1/on-call/me')).toMatchObject({
    channels: Array<object>(2).fill({ problem: expect.stringContaining('not arrive') as string }),
  });

  expect((await api.get<List<OnCallResource>>('/v1/on-call')).data).toMatchObject([
    { routed: true },
  ]);
  expect((await api.call('DELETE', '/v1/rotations/primary')).body.detail).toBe(
    'rotation:primary is named by the monitor docs',
  );
  await Promise.all([end('docs'), end('blog')]);
});

test('monitors and SLOs can name only people and rotations that exist', async () => {
  const monitor = quick('typo', { alerts: [{ notify: 'rotation:none' }] });
  const slo = {
    name: 'Typo',
    selector: PAY,
    target: 99,
    alerts: [{ notify: 'person:zed@example.com' }],
  };
  const faults = async (path: string, body: object) =>
    (await api.call('POST', path, { body })).body.errors.map(({ pointer }) => pointer);
  expect(await faults('/v1/monitors', monitor)).toEqual(['/alerts/0/notify']);
  expect(await faults('/v1/slos', slo)).toEqual(['/alerts/0/notify']);
  expect(await faults('/v1/plan', { monitors: [monitor], slos: [slo] })).toEqual([
    '/monitors/0/alerts/0/notify',
    '/slos/0/alerts/0/notify',
  ]);
});

test('a mailed link acknowledges in a browser that is known, also signed out, and for no scanner', async () => {
  await ok(api, 'PUT', '/v1/channels/mail', smtp.channel);
  const cy = await joined(api, 'cy@example.com', { role: 'responder' });
  await ok(cy, 'DELETE', '/v1/session');
  await routing({ notify: ['person:cy@example.com'] });
  const linkOf = async (id: string) => {
    await fail(id);
    const texts = () =>
      smtp.mails
        .filter(({ to }) => to.includes('cy@example.com'))
        .map(({ text }) => readMail(text).plain);
    const text = await until('the mail', () => texts().find((one) => one.includes(id)));
    return /Acknowledge: \S+(\/ack\/\S+)/.exec(text)![1]!;
  };
  const [shop, cart, help] = await Promise.all([
    linkOf('shop'),
    linkOf('cart'),
    linkOf('helpdesk'),
  ]);
  const submit = (path: string, form: Record<string, string> = {}, cookie = '') =>
    fetch(api.url + path, { method: 'POST', body: new URLSearchParams(form), headers: { cookie } });
  const script = async (link: string, cookie: string) =>
    (await new Browser(api).call('POST', `${link}/session`, { headers: { cookie } })).status;
  const acks = async () => (await sql.rows('select from incident_note')).length;

  const forms: Record<string, string>[] = [{}, { number: '' }, { number: '123' }];
  const scanned = [submit(shop), ...forms.map((form) => submit(`${shop}?from=page`, form))];
  expect((await Promise.all(scanned)).map((answer) => answer.status)).toEqual([422, 422, 422, 422]);
  const borrowed = `${cy.device.split('=')[0]}=${ben.device.split('=')[1]}`;
  expect([await script(shop, ''), await script(shop, borrowed), await acks()]).toEqual([
    401, 401, 0,
  ]);

  expect([await script(shop, cy.device), await acks()]).toEqual([204, 1]);
  expect((await cy.call('GET', '/v1/monitors', { headers: { cookie: cy.device } })).status).toBe(
    401,
  );

  const number = /Type <b>(\d+)/.exec(await (await fetch(api.url + cart)).text())![1]!;
  const typed = await submit(`${cart}?from=page`, { number });
  expect(await typed.text()).toContain('Acknowledged by cy.');
  const cookie = typed.headers.getSetCookie()[0]!.split(';')[0]!;
  expect(await (await fetch(api.url + help, { headers: { cookie } })).text()).not.toContain(
    '<input',
  );
  expect([await script(help, cookie), await acks()]).toEqual([204, 3]);
});

test("a team's editor changes an SLA, but neither changes nor ends its emails", async () => {
  await api.create('billed', { ...PAY, enabled: false });
  const dan = await joined(api, 'dan@example.com', { role: 'editor', team: 'pay' });
  const path = '/v1/monitors/billed/sla';
  const email = { channel: smtp.channel.id, to: ['client@example.com'] };
  const credits = [{ below: 99, credit: 10 }];
  const put = async (body: object) => (await dan.call('PUT', path, { body })).status;
  await ok(api, 'PUT', path, { credits: [], email });
  expect(await put({ credits, email })).toBe(200);
  expect(await put({ credits, email: { ...email, to: ['dan@example.com'] } })).toBe(403);
  expect(await put({ credits })).toBe(403);
  expect(await put({ credits, email, keepResults: true })).toBe(403);
  expect((await dan.call('DELETE', path)).status).toBe(403);
  expect(await api.get(path)).toMatchObject({ spec: { credits, email } });
  await ok(api, 'PUT', path, { credits });
  await ok(dan, 'DELETE', path);
});
