/** On call, from the rotation to the message and back to the acknowledgement. */
import type { OnCallResource, OwnOnCall, PlanResult } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { readShifts } from '../../../src/recipients/on-call/ical/read.ts';
import { writeCalendar } from '../../../src/platform/runtime/icalendar.ts';
import { deleteDone } from '../../../src/history/retention/retention-table.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import type { ApiClient, List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { readMail } from '../../support/read-mail.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { startSmtp } from '../../support/smtp.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const [receiver, smtp] = [await startReceiver(), await startSmtp()];
beforeEach(() => network.showLogsOnFailure());
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([receiver.close(), smtp.close(), database.close()]));

async function ok<T>(by: ApiClient, method: string, path: string, body?: unknown): Promise<T> {
  const answer = await by.call<T>(method, path, { body });
  expect([path, answer.status < 300 ? '' : answer.text]).toEqual([path, '']);
  return answer.body;
}

const HOUR = 3_600_000;
const at = (hours: number): string => new Date(Date.now() + hours * HOUR).toISOString();
const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
const got = (id: string, monitor: string) =>
  receiver
    .of(`/hook/${id}`)
    .filter(({ body }) => !String(body['type']).startsWith('monitoring.'))
    .filter(({ body }) => JSON.stringify(body).includes(`"id":"${monitor}"`));
const first = (id: string, monitor: string) =>
  until(`${id} to get ${monitor}`, () => got(id, monitor)[0]);
const mailsTo = (address: string) => smtp.mails.filter(({ to }) => to.includes(address));
const routing = (tree: object) => ok(api, 'PUT', '/v1/routing', { groupInterval: '0s', ...tree });
const onCall = async (by: ApiClient = api) =>
  (await by.get<List<OnCallResource>>('/v1/on-call')).data;
const local = (url: unknown): string => api.url + new URL(String(url)).pathname;

async function fail(id: string, team = 'office'): Promise<string> {
  network.voteAll(id, 'down');
  await api.create(id, { labels: { team } });
  return (await api.incidentOf(id, 'open')).id;
}

/** Ends its alert, so that a later test's routing does not take it up. */
const end = (id: string) => ok(api, 'DELETE', `/v1/monitors/${id}`);

await ok(api, 'PUT', '/v1/channels/team', hook('team'));
await ok(api, 'PUT', '/v1/channels/mail', { ...smtp.channel, cc: ['boss@example.com'] });
await ok(api, 'PUT', '/v1/teams/pay', { selector: { labels: { team: 'pay' } } });
const ada = await joined(api, 'ada@example.com', { role: 'editor' });
const ben = await joined(api, 'ben@example.com', { role: 'editor' });
const cy = await joined(api, 'cy@example.com', { role: 'responder', team: 'pay' });
const addHook = (by: ApiClient, id: string, after = '0s') =>
  ok<OwnOnCall>(by, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel: hook(id), after });
await addHook(ada, 'ada-later', '1s');
await addHook(ada, 'ada');
await addHook(ben, 'ben');
const PRIMARY = {
  id: 'primary',
  timezone: 'UTC',
  people: ['ada@example.com', 'ben@example.com'],
  start: at(-1).slice(0, 16),
  fallback: ['team'],
};
await ok(api, 'PUT', '/v1/rotations/primary', PRIMARY);

test('notifies who is on call in their order, escalates to the next, and takes one POST to acknowledge', async () => {
  await routing({
    notify: ['rotation:primary'],
    escalate: [{ after: '2s', notify: ['rotation:primary/next'] }],
  });
  expect(await onCall()).toMatchObject([
    {
      now: { people: [{ name: 'ada' }] },
      next: { people: [{ name: 'ben' }] },
      routed: true,
      warning: null,
    },
  ]);
  const incident = await fail('wiki');
  const all = [
    await first('ada', 'wiki'),
    await first('ada-later', 'wiki'),
    await first('ben', 'wiki'),
  ];
  expect(all.map(({ body }) => body['type'])).toEqual([
    'incident.opened',
    'incident.escalated',
    'incident.escalated',
  ]);
  expect(got('team', 'wiki')).toEqual([]);

  const link = local(all[0]!.body['acknowledgeUrl']);
  const forged = link.slice(0, -5) + (link.endsWith('AAAAA') ? 'BBBBA' : 'AAAAA');
  const statuses = [
    (await fetch(link)).status,
    (await fetch(link, { method: 'HEAD' })).status,
    (await fetch(`${link}/session`, { method: 'POST' })).status,
    (await ben.post(`${new URL(link).pathname}/session`)).status,
    (await fetch(`${link}?from=page`, { method: 'POST' })).status,
    (await fetch(forged, { method: 'POST' })).status,
  ];
  expect(statuses).toEqual([200, 200, 403, 401, 422, 404]);
  const acks = () => sql.rows('select actor from incident_note where incident = $1', [incident]);
  expect(await acks()).toEqual([]);
  const page = await fetch(link, { method: 'POST', body: new URLSearchParams() });
  expect(await page.text()).toContain('Acknowledged by ada.');
  expect(await acks()).toEqual([{ actor: 'ada@example.com' }]);
  const told = await until('the acknowledgement', () => got('ben', 'wiki')[1]);
  expect([told.body['type'], told.body['acknowledgeUrl']]).toEqual([
    'incident.acknowledged',
    undefined,
  ]);
  expect(told.body['summary']).toMatch(/^ada acknowledged /);
  expect((await api.incident(incident)).alerts).toHaveLength(3);

  for (const [days, expected] of [
    [7, 200],
    [15, 404],
  ] as const) {
    await sql.rows(
      'update outbox set created_at = now() - make_interval(days => $2) where id = $1',
      [all[0]!.id, days],
    );
    await sql.rows('update outbox set delivered_at = created_at where id = $1', [all[0]!.id]);
    await deleteDone(database, Date.now() - HOUR, 100);
    expect((await fetch(link)).status).toBe(expected);
  }
  await end('wiki');
});

test('an override hands an open alert over, and shows in the calendars', async () => {
  await routing({ notify: ['rotation:primary'] });
  await fail('docs');
  await first('ada', 'docs');
  const override = { person: 'Ben@example.com', from: at(-0.1), until: at(2) };
  const { id } = await ok<{ id: string }>(ben, 'POST', '/v1/rotations/primary/overrides', override);
  await first('ben', 'docs');

  const { calendarUrl } = await ben.get<OwnOnCall>('/v1/on-call/me');
  const period = { fromMs: Date.now(), untilMs: Date.now() + 200 * HOUR, timezone: 'UTC' };
  const file = Buffer.from(await (await fetch(local(calendarUrl))).text());
  const { events: shifts } = await readShifts(file, period, () => false);
  expect(shifts.map(({ fromMs, untilMs }) => Math.round((untilMs - fromMs) / HOUR))).toEqual([
    2, 168,
  ]);
  await ok(ben, 'POST', '/v1/on-call/me/calendar');
  expect((await fetch(local(calendarUrl))).status).toBe(404);
  await ok(ben, 'DELETE', `/v1/rotations/primary/overrides/${id}`);
  expect((await onCall())[0]?.now.people).toMatchObject([{ name: 'ada' }]);
  await end('docs');
});

test('an acknowledgement is taken back, expires, and is named at the handover', async () => {
  await routing({
    notify: ['rotation:primary'],
    routes: [{ match: { monitors: ['cart'] }, ackTimeout: '2h' }],
  });
  const incident = await fail('cart');
  const path = `/v1/incidents/${incident}/ack`;
  const hoursLeft = async (body: object) => {
    const ack = await ok<{ until: string }>(ada, 'POST', path, body);
    return Math.round((Date.parse(ack.until) - Date.now()) / HOUR);
  };
  const typeOf = async (n: number) =>
    (await until(`message ${n}`, () => got('ada', 'cart')[n])).body['type'];
  await first('ada', 'cart');
  expect((await ada.post(path, { for: '5s' })).body.detail).toContain('at least 1m');
  expect([await hoursLeft({}), await typeOf(1)]).toEqual([2, 'incident.acknowledged']);
  expect((await cy.call('DELETE', path)).status).toBe(404);
  await ok(ben, 'DELETE', path);
  expect((await api.incident(incident)).acknowledged).toBeNull();
  expect(await typeOf(2)).toBe('incident.escalated');

  expect([await hoursLeft({ for: '5h' }), await hoursLeft({})]).toEqual([5, 5]);
  await typeOf(3);
  const override = { person: 'ben@example.com', from: at(-0.1), until: at(2) };
  const { id } = await ok<{ id: string }>(ben, 'POST', '/v1/rotations/primary/overrides', override);
  expect((await first('ben', 'cart')).body).toMatchObject({
    type: 'incident.reminder',
    acknowledged: { by: 'ada@example.com', name: 'ada' },
  });
  expect((await onCall())[0]?.next).toBeNull();

  await sql.rows(`update alert_event set ack_until = ack_until - interval '5h' where key = $1`, [
    incident,
  ]);
  const again = await until('the expiry', () => got('ben', 'cart')[1]);
  const page = await fetch(local(again.body['acknowledgeUrl']), { method: 'POST' });
  expect(await page.text()).toContain('Acknowledged by ben.');
  const { timeline } = await api.incident(incident);
  expect(
    timeline.flatMap((one) => ('actor' in one ? `${one.actor.slice(0, 3)} ${one.type}` : [])),
  ).toEqual(['ada acknowledged', 'ben unacknowledged', 'ada acknowledged', 'ben acknowledged']);
  await end('cart');
  await ok(ben, 'DELETE', `/v1/rotations/primary/overrides/${id}`);
});

test("a person gets only their team's monitors; the others fall back to the team", async () => {
  await routing({ notify: ['person:cy@example.com'] });
  await fail('okapi');
  await first('team', 'okapi');
  await fail('checkout', 'pay');
  const mail = await until('a mail to cy', () => mailsTo('cy@example.com')[0]);
  expect(mail.to).toEqual(['cy@example.com']);
  const link = /Acknowledge: (\S+)/.exec(readMail(mail.text).plain)?.[1];
  expect((await fetch(local(link))).status).toBe(200);

  // Once the monitor is another team's, its link ends, and its recovery has only the name that cy knew.
  await api.create('checkout', { name: 'Secret', labels: { team: 'office' } });
  expect((await fetch(local(link), { method: 'POST' })).status).toBe(404);
  network.voteAll('checkout', 'up');
  const recovery = await until('a withheld recovery', () => mailsTo('cy@example.com')[1]);
  expect(readMail(recovery.text).plain).toContain(
    'checkout has moved to another team, and its alert is resolved',
  );
  expect(JSON.stringify(readMail(recovery.text))).not.toMatch(/secret|office|Target/i);
  expect(await onCall(cy)).toEqual([]);
  const override = { person: 'cy@example.com', from: at(0), until: at(1) };
  expect((await cy.post('/v1/rotations/primary/overrides', override)).status).toBe(404);
  await end('okapi');
});

test('personal channels are private, and reach private addresses only for editors', async () => {
  const { channels } = await addHook(cy, 'cy');
  const path = `/v1/on-call/me/channels/${channels[0]!.id}`;
  expect(await ok(cy, 'POST', `${path}/test`)).toMatchObject({ state: 'given_up' });
  expect(receiver.of('/hook/cy')).toEqual([]);
  expect((await ada.call('DELETE', path)).status).toBe(404);
  expect((await api.call('GET', '/v1/channels')).text).not.toContain('person-');
  const sms = await cy.post('/v1/on-call/me/channels', { by: 'sms', to: '+4930123456' });
  expect(sms.body.detail).toContain('no shared twilio channel');
});

test("SMS goes through the team's account, with the link that acknowledges", async () => {
  const accountSid = `AC${'0'.repeat(32)}`;
  const twilio = {
    type: 'twilio',
    accountSid,
    authToken: 'planted-token',
    from: '+4930000000',
    to: ['+4930111111'],
  };
  await ok(api, 'PUT', '/v1/channels/sms', { id: 'sms', ...twilio, apiUrl: receiver.url });
  await ok(cy, 'POST', '/v1/on-call/me/channels', { by: 'sms', to: '+4930123456' });
  await fail('refunds', 'pay');
  const { body } = await until('an SMS', () =>
    receiver.messages.find((one) => one.body['To'] === '+4930123456'),
  );
  expect(body['Body']).toMatch(/refunds.*\nReply \d+ to acknowledge.*\n\S+\/ack\/[\w-]{43}$/);
  await end('refunds');
});

test('only an admin puts a calendar on a private address, which then outlasts edits', async () => {
  const editor = await joined(api, 'ed@example.com', { role: 'editor' });
  let reads = 0;
  const empty = await writeCalendar({ product: 'Test', name: 'Own', entries: [] }, 0);
  receiver.always('/hook/own.ics', (response) => (reads++, response.end(empty)));
  const rotation = { id: 'own', timezone: 'UTC', ical: `${receiver.url}/own.ics` };
  const put = async (by: ApiClient, changes = {}) =>
    (await by.call('PUT', '/v1/rotations/own', { body: { ...rotation, ...changes } })).status;
  expect([await put(editor), reads]).toEqual([403, 0]);
  expect([await put(api), await put(editor, { timezone: 'Europe/Berlin' })]).toEqual([200, 200]);
  expect(reads).toBeGreaterThanOrEqual(2);
  expect(await put(editor, { ical: `${rotation.ical}?other` })).toBe(403);

  const location = rotation.ical.replace('127.0.0.1', 'localhost');
  receiver.always('/hook/moved.ics', status(302, { location }));
  await put(api, { ical: `${receiver.url}/moved.ics` });
  expect((await onCall()).find(({ id }) => id === 'own')?.warning).toContain('another host');
  await ok(api, 'DELETE', '/v1/rotations/own');
});

test('a calendar says who is on call; its gap is a warning and falls back; a failure keeps its shifts', async () => {
  const shift = {
    uid: '1',
    title: 'ben@example.com',
    fromMs: Date.now() + HOUR,
    untilMs: Date.now() + 99 * HOUR,
  };
  const planted = await writeCalendar({ product: 'Test', name: 'Planted', entries: [shift] }, 0);
  receiver.always('/hook/planted.ics', (response) => response.end(planted));
  const rotation = {
    id: 'fed',
    timezone: 'UTC',
    ical: `${receiver.url}/planted.ics`,
    fallback: ['team'],
  };
  await ok(api, 'PUT', '/v1/rotations/fed', rotation);
  await routing({ notify: ['rotation:fed'] });
  const [fed] = await onCall();
  expect(fed).toMatchObject({ now: { people: [] }, next: { people: [{ name: 'ben' }] } });
  expect(fed?.warning).toBe(
    'Nobody is on call in fed now. Its alerts go to the fallback recipients instead',
  );
  await fail('shop');
  await first('team', 'shop');

  receiver.always('/hook/planted.ics', status(503));
  await ok(api, 'PUT', '/v1/rotations/fed', rotation);
  expect((await onCall())[0]).toMatchObject({
    next: fed?.next,
    warning: expect.stringContaining('HTTP 503') as string,
  });
  const viewer = await joined(api, 'di@example.com', { role: 'viewer' });
  for (const path of ['/v1/rotations', '/v1/rotations/fed/changes', '/v1/on-call']) {
    expect(JSON.stringify(await viewer.get(path))).not.toContain('planted');
  }
  expect((await api.call('DELETE', '/v1/rotations/fed')).status).toBe(409);
  await end('shop');
});

test('a monitors file holds rotations, and its routing may name only what exists', async () => {
  const file = {
    owner: 'acme',
    monitors: [],
    rotations: [{ ...PRIMARY, id: 'filed' }],
    routing: { notify: ['rotation:filed'] },
  };
  const faults = async (change: object) =>
    (await api.call('POST', '/v1/plan', { body: { ...file, ...change } })).body.errors.map(
      ({ pointer }) => pointer,
    );
  expect(
    await faults({ rotations: [{ ...PRIMARY, id: 'filed', people: ['zed@example.com'] }] }),
  ).toEqual(['/rotations/0/people/0']);
  expect(
    await faults({ routing: { notify: ['rotation:none', 'person:zed@example.com'] } }),
  ).toEqual(['/routing/notify/0', '/routing/notify/1']);
  await ok(api, 'POST', '/v1/apply', file);
  const again = await ok<PlanResult>(api, 'POST', '/v1/plan', file);
  expect(again.resources?.map(({ action }) => action)).toEqual(['unchanged', 'unchanged']);
  expect(await faults({ rotations: [], prune: true })).toEqual(['/routing/notify/0']);
  await ok(api, 'POST', '/v1/apply', { ...file, rotations: [], routing: {}, prune: true });
  expect((await onCall()).map(({ id }) => id)).toEqual(['fed', 'primary']);
});

test('a monitors file gives people channels, keeps their secrets, and prunes only its own', async () => {
  const channel = { id: 'phone', type: 'ntfy', url: receiver.url, topic: 'planted' };
  const personalChannels = [
    { id: 'ben-push', person: 'ben@example.com', by: 'channel', channel },
    { id: 'ben-sms', person: 'Ben@example.com', by: 'sms', to: '+4930222222', after: '2m' },
  ];
  const file = { owner: 'acme', monitors: [], personalChannels };
  const labels = async () =>
    (await ben.get<OwnOnCall>('/v1/on-call/me')).channels.map(({ label }) => label);
  expect((await ada.post('/v1/apply', file)).status).toBe(403);
  await ok(api, 'POST', '/v1/apply', file);
  expect(await labels()).toEqual(['ben (webhook)', 'phone (ntfy)', 'SMS to +4930222222']);
  const { data } = await api.get<List<object>>('/v1/personal-channels');
  expect(JSON.stringify([data, await api.get('/v1/audit')])).not.toContain('planted');
  for (const same of [personalChannels, data.map((one) => ({ ...one, owner: undefined }))]) {
    const again = await ok<PlanResult>(api, 'POST', '/v1/plan', {
      ...file,
      personalChannels: same,
    });
    expect(again.resources?.map(({ action }) => action)).toEqual(['unchanged', 'unchanged']);
  }
  await ok(api, 'POST', '/v1/apply', { ...file, personalChannels: [], prune: true });
  expect(await labels()).toEqual(['ben (webhook)']);
});
