/** Answers to a page, over a running coordinator: keys, replies, buttons, and calls that nobody takes. */
import { isSignedByTwilio } from '@trustmonitor/channels';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { dropMessage } from '../../../src/recipients/channels/outbox-errors.ts';
import { whyNoCallback } from '../../../src/notifying/delivery/answer-ways.ts';
import { failAt } from '../../support/fail-at.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { startPushover } from '../../support/services/pushover.ts';
import { startService } from '../../support/services/service.ts';
import { startTwilio, type Sent } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';
import { PUBLIC_URL } from '../../support/test-browser.ts';

const network = await testNetwork();
const receiver = await startReceiver();
afterAll(async () => {
  await network.close();
  await receiver.close();
});
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

/** What the reverse proxy at the public address would do. */
const toLocal = (url: string) => url.replace(PUBLIC_URL, api.url);

const PHONE = '+4930987654';
const addChannel = (id: string, fields: object) =>
  callOk(api, 'PUT', `/v1/channels/${id}`, { id, ...fields });

async function addTwilio(id: string, fields: object) {
  const twilio = await startTwilio(toLocal);
  await addChannel(id, { ...twilio.channel, to: [PHONE], ...fields });
  const list = (words: string) =>
    twilio.sent.filter(({ form }) => (form['Twiml'] ?? form['Body'])?.includes(words));
  const next = (words: string, place = 0) => soon(`"${words}" by ${id}`, () => list(words)[place]);
  return { ...twilio, list, next };
}

/** Returns the incident's id. */
async function fail(monitor: string, notify: string, ...later: object[]): Promise<string> {
  network.voteAll(monitor, 'down');
  await api.create(monitor, { alerts: [{ notify }, ...later] });
  return (await api.incidentOf(monitor, 'open')).id;
}

/** Like `until`, with every poll and redial brought forward. */
const soon = <T>(what: string, look: () => T | Promise<T>) =>
  until(what, async () => {
    await sql.rows('update outbox_question set check_at = now()');
    await sql.rows('update outbox_receipt set check_at = now()');
    await sql.rows(
      `update outbox set next_attempt_at = now() where last_error like '%calling again'
          and phase is null and given_up_at is null and next_attempt_at > now()`,
    );
    return look();
  });

const listAcks = async (incident: string) =>
  (
    await sql.rows<{ actor: string }>(
      `select actor from incident_note where incident = $1 and kind = 'ack'`,
      [incident],
    )
  ).map(({ actor }) => actor);

const pagesOfNext = (incident: string) =>
  receiver.of('/hook/next').filter(({ body }) => JSON.stringify(body).includes(incident));

await callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s' });
await addChannel('next', { type: 'webhook', url: `${receiver.url}/next` });

test("a key acknowledges in the person's name, once, and only with Twilio's signature", async () => {
  const twilio = await addTwilio('a-account', { to: undefined });
  const ada = await joined(api, 'ada@example.com', { role: 'editor' });
  await callOk(ada, 'POST', '/v1/on-call/me/channels', { by: 'call', to: '+4930111111' });
  expect((await api.call('GET', '/v1/gaps')).text).not.toContain('no_carrier');
  const incident = await fail('keyed', 'person:ada@example.com');
  const call = await twilio.next('keyed is down');
  expect(call.form['Twiml']).toContain('Press 4 to acknowledge, or 8 to escalate.');
  expect(await twilio.press(call, '4', 'another-token')).toMatch(/^403 /);
  expect(await twilio.press(call, '5')).toMatch(/^200 .*<Gather.*That key does nothing/);
  expect(await twilio.press(call, '8')).toMatch(/<Gather.*there is no further step/);
  expect(await listAcks(incident)).toEqual([]);
  // Twilio repeats a request whose response it misses.
  for (const _ of [1, 2]) expect(await twilio.press(call, '4')).toMatch(/^200 .*>Acknowledged\.</);
  expect(await listAcks(incident)).toEqual([expect.stringContaining('ada')]);
});

test('a key pages the next step now, and its repeat skips nobody', async () => {
  const twilio = await addTwilio('passing', { by: 'call' });
  await addChannel('last', { type: 'webhook', url: `${receiver.url}/last` });
  const steps = [
    { notify: 'next', after: '1h' },
    { notify: 'last', after: '2h' },
  ];
  const incident = await fail('passed', 'passing', ...steps);
  const call = await twilio.next('passed is down');
  for (const _ of [1, 2]) expect(await twilio.press(call, '8')).toContain('>Escalated.<');
  await until('the next step', () => pagesOfNext(incident).length);
  expect(await sql.count('outbox', `channel = 'last' and incident = '${incident}'`)).toBe(0);
  expect(await listAcks(incident)).toEqual([]);
});

test('a reply answers the SMS whose code it has, from the number that got it', async () => {
  const twilio = await addTwilio('texting', {});
  const step = { notify: 'next', after: '1h' };
  const [first, second] = [
    await fail('first', 'texting', step),
    await fail('second', 'texting', step),
  ];
  const findCode = ({ form }: Sent, act: string) =>
    new RegExp(`(\\d+) to ${act}`).exec(form['Body']!)![1]!;
  const [one, other] = [await twilio.next('first is down'), await twilio.next('second is down')];
  twilio.reply('+4930000000', findCode(other, 'acknowledge'));
  twilio.reply(PHONE, findCode(other, 'escalate'));
  twilio.reply(PHONE, ` ${findCode(one, 'acknowledge')}.`);
  await soon('both answers', async () => (await sql.count('outbox_question')) === 0);
  await twilio.next('Escalated.');
  await until('the next step', () => pagesOfNext(second).length);
  expect([await listAcks(first), await listAcks(second)]).toEqual([
    ['texting (phone ending in 654)'],
    [],
  ]);
  await until('the news of the acknowledgement to be handled', () =>
    sql.count(
      'outbox',
      `channel = 'texting' and payload ->> 'type' = 'incident.acknowledged' and delivered_at is not null`,
    ),
  );
  expect(twilio.list('cknowledged')).toEqual([]);
});

test(
  'a call is made three times if it rings out or a mailbox takes it, and not after an acknowledgement',
  { tags: 'scenario' },
  async () => {
    const twilio = await addTwilio('ringing', { by: 'call' });
    const [asleep, helped] = [await fail('asleep', 'ringing'), await fail('helped', 'ringing')];
    const ended = (incident: string, error: string) =>
      soon(error, () =>
        sql.count(
          'outbox',
          `incident = '${incident}' and given_up_at is not null and last_error like '%${error}%'`,
        ),
      );
    const unheard = await twilio.next('helped is down');
    await callOk(api, 'POST', `/v1/incidents/${helped}/ack`, {});
    unheard.state = { status: 'no-answer' };
    (await twilio.next('asleep is down')).state = { status: 'no-answer' };
    (await twilio.next('asleep is down', 1)).state = {
      status: 'completed',
      answered_by: 'machine_start',
    };
    (await twilio.next('asleep is down', 2)).state = { status: 'busy' };
    await ended(asleep, 'Twilio says busy');
    await ended(helped, dropMessage('not_redialled').error);
    expect([twilio.list('asleep is down').length, twilio.list('helped is down').length]).toEqual([
      3, 1,
    ]);
  },
);

test('a call says so if keys cannot come back, and its delivery says why', async () => {
  const twilio = await addTwilio('deaf', { by: 'call', apiKeySid: `SK${'0'.repeat(32)}` });
  const incident = await fail('unkeyed', 'deaf');
  const call = await twilio.next('unkeyed is down');
  expect(call.form['Twiml']).toMatch(/^<Response><Say.*cannot take keys/);
  call.state = { status: 'completed', answered_by: 'human' };
  await soon('the note', () =>
    sql.count(
      'outbox',
      `incident = '${incident}' and delivered_at is not null and last_error like '%only an API key'`,
    ),
  );
});

test.each([
  ['https://status.example.com', true],
  ['http://93.184.216.34:8080', true],
  ['http://localhost:8080', false],
  ['http://192.168.1.5:8080', false],
  ['http://[::1]:8080', false],
  ['https://nas.local', false],
])('a service on the internet can post to %s: %s', async (url, isReached) => {
  expect((await whyNoCallback({ id: 'p', type: 'pushover' } as never, url)) === null).toBe(
    isReached,
  );
});

test("the example in Twilio's documentation is signed, also with the default port", () => {
  const form = new URLSearchParams({
    Digits: '1234',
    To: '+18005551212',
    From: '+14158675309',
    Caller: '+14158675309',
    CallSid: 'CA1234567890ABCDE',
  });
  const signature = 'RSOYDt4T1cUTdK1PDd93/VVr8B8=';
  const check = (host: string) =>
    isSignedByTwilio('12345', { url: `https://${host}/myapp.php?foo=1&bar=2`, form, signature });
  expect(['mycompany.com', 'mycompany.com:443', 'other.com'].map(check)).toEqual([
    true,
    true,
    false,
  ]);
});

test("Pushover's button acknowledges once its receipt says so, whatever a callback claims", async () => {
  const [token, receipt] = ['t'.repeat(30), 'r'.repeat(30)];
  const seen = { callback: '', polls: 0, acknowledged: 0 };
  const apiUrl = await startService(({ path, bytes }) => {
    if (path === `/1/receipts/${receipt}.json?token=${token}`) {
      seen.polls += 1;
      return { status: 200, body: { status: 1, acknowledged: seen.acknowledged, expired: 0 } };
    }
    const form = new URLSearchParams(String(bytes));
    if (form.get('priority') !== '2') return { status: 200, body: { status: 1 } };
    seen.callback = form.get('callback') ?? '';
    return { status: 200, body: { status: 1, receipt } };
  });
  await addChannel('siren', {
    type: 'pushover',
    apiUrl,
    token,
    user: 'u'.repeat(30),
    critical: 'emergency',
  });
  const incident = await fail('loud', 'siren');
  await until('the receipt', () => sql.count('outbox_question', `reference = '${receipt}'`));
  const callBack = async (url = seen.callback) => {
    await sql.rows(`update outbox_question set check_at = now() + interval '1 hour'`);
    const body = new URLSearchParams({ receipt, acknowledged: '1' });
    return (await fetch(toLocal(url), { method: 'POST', body })).status;
  };
  expect(await callBack(seen.callback.replace(/[\w-]{43}$/, 'A'.repeat(43)))).toBe(404);
  expect(await callBack()).toBe(200);
  await until('a poll', () => seen.polls);
  expect(await listAcks(incident)).toEqual([]);
  seen.acknowledged = 1;
  await soon('the acknowledgement', async () => (await listAcks(incident)).length);
  expect(await listAcks(incident)).toEqual(['siren (Pushover)']);
});

test('an emergency rings while one of its alerts needs an answer, and again when its repeats end', async () => {
  const { channel, emergencies, titles } = await startPushover();
  await addChannel('bell', channel);
  await callOk(api, 'PUT', '/v1/routing', { groupInterval: '1s' });
  // The router finds all at once.
  const release = await sql.hold('select from alert_turn for update');
  const [, taken] = await Promise.all(['brief', 'taken', 'lasting'].map((id) => fail(id, 'bell')));
  await release();
  const first = await until('the emergency', () => emergencies[0]);
  network.voteAll('brief', 'up');
  await soon('the recovery', () => titles.some((title) => title.includes('brief is up again')));
  expect(emergencies).toMatchObject([{ state: 'ringing' }]);
  first.state = 'expired';
  const second = await soon('another emergency', () => emergencies[1]);
  await callOk(api, 'POST', `/v1/incidents/${taken}/ack`, {});
  await soon('the acknowledgement', () => titles.some((title) => /acknowledged/i.test(title)));
  expect(second.state).toBe('ringing');
  network.voteAll('lasting', 'up');
  await soon('silence', () => second.state === 'cancelled');
  expect(emergencies).toHaveLength(2);
});

test('an emergency ends with its fault, although a member outlasts that', async () => {
  const { channel, emergencies } = await startPushover();
  await addChannel('horn', channel);
  for (const id of ['rack-1', 'rack-2']) {
    network.behave(id, failAt('192.0.2.9'));
    await api.create(id, { alerts: [{ notify: 'horn' }] });
    await api.incidentOf(id, 'open');
    await network.stored();
  }
  const first = await until('the emergency', () => emergencies[0]);
  // A recovery cancels by the tag only if it shares no message with a page.
  Object.assign(first, { tags: [] });
  network.voteAll('rack-1', 'up');
  await api.incidentOf('rack-1', 'resolved');
  await until('the page of the other', () => emergencies[1]);
  await soon('silence', () => first.state === 'cancelled');
  expect(emergencies[1]).toMatchObject({ state: 'ringing' });
});

test('an emergency does not ring on for an alert that it only reported as acknowledged', async () => {
  const { channel, emergencies } = await startPushover();
  await addChannel('gong', channel);
  await callOk(api, 'PUT', '/v1/routing', { groupInterval: '1s' });
  const mail = await fail('mail', 'gong');
  await until('the first emergency', () => emergencies[0]);
  // The router finds both at once.
  const release = await sql.hold('select from alert_turn for update');
  await callOk(api, 'POST', `/v1/incidents/${mail}/ack`, {});
  const search = await fail('search', 'gong');
  await release();
  const mixed = await soon('the second', () => emergencies[1]);
  expect(mixed.text).toContain('mail is down, acknowledged');
  await callOk(api, 'DELETE', `/v1/incidents/${mail}/ack`);
  const last = await soon('the third', () => emergencies[2]);
  // So that no message cancels it by its tag.
  Object.assign(mixed, { tags: [] });
  await callOk(api, 'POST', `/v1/incidents/${search}/ack`, {});
  await soon('silence', () => mixed.state === 'cancelled');
  expect(last.state).toBe('ringing');
});

test('a test SMS asks for a reply, and its delivery shows that it came', async () => {
  const twilio = await addTwilio('trying', {});
  const incident = await fail('beside', 'trying');
  await twilio.next('beside is down');
  await callOk(api, 'POST', '/v1/channels/trying/test', {});
  const sms = await twilio.next('to test that replies arrive');
  twilio.reply(PHONE, /Reply (\d+)/.exec(sms.form['Body']!)![1]!);
  await twilio.next('Your reply arrived');
  expect(await listAcks(incident)).toEqual([]);
  expect((await api.call('GET', '/v1/channels/trying/deliveries')).text).toContain(
    'the reply arrived',
  );
});

test("a shared channel's group is acknowledged as a whole, by somebody who is signed in and may", async () => {
  await addChannel('chat', { type: 'slack', url: `${receiver.url}/chat` });
  await callOk(api, 'PUT', '/v1/routing', { groupWait: '3s', groupInterval: '1s' });
  const [editor, viewer] = [
    await joined(api, 'ed@example.com', { role: 'editor' }),
    await joined(api, 'vi@example.com', { role: 'viewer' }),
  ];
  // The router finds both at once, or within the wait.
  const release = await sql.hold('select from alert_turn for update');
  const incidents = [await fail('left', 'chat'), await fail('right', 'chat')];
  await release();
  // A starved machine may send a notice first, with a link of its own.
  const path = await until('the link', () => {
    const texts = receiver.of('/hook/chat').map((one) => JSON.stringify(one));
    return /\/ack\/[\w-]{43}/.exec(texts.find((one) => one.includes('left is down')) ?? '')?.[0];
  });
  expect((await api.as(null).call('GET', path)).text).toContain('Acknowledge all 2');
  expect((await api.as(null).call('POST', path)).status).toBe(403);
  const headers = { 'x-trustmonitor-console': '1' };
  expect((await fetch(`${api.url}${path}/session`, { method: 'POST', headers })).status).toBe(401);
  expect((await viewer.call('POST', `${path}/session`)).status).toBe(404);
  expect(await listAcks(incidents[0]!)).toEqual([]);
  expect((await editor.call('POST', `${path}/session`)).status).toBe(204);
  for (const id of incidents) expect(await listAcks(id)).toEqual([expect.stringContaining('ed')]);
  await callOk(api, 'PUT', '/v1/routing', { groupInterval: '1s' });
});
