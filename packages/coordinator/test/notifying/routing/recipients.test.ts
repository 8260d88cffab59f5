/** What happens to recipients whom a message does not reach, over a running coordinator. */
import type { DeliveryResource, PageSubscriber } from '@trustmonitor/protocol';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { findFailingPages } from '../../../src/notifying/self-monitoring/notices/subscribers-table.ts';
import { openPageUpdates } from '../../support/page-updates.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startService } from '../../support/services/service.ts';
import { startSmtp } from '../../support/smtp.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());
beforeEach(() => network.showLogsOnFailure());

const refusal = (responseCode: number, text: string) =>
  Object.assign(new Error(text), { responseCode });
const post = (path: string, body: FormData | URLSearchParams = new URLSearchParams()) =>
  fetch(`${api.url}/status/shop/${path}`, { method: 'POST', body });

/** A page with an open incident, whose mail server refuses what `refuses` names. */
async function startPage() {
  const refuses = { sender: false, recipient: '' };
  const smtp = await startSmtp({
    onMailFrom: (_address, _session, done) =>
      done(refuses.sender ? refusal(530, '5.7.57 Client not authenticated') : null),
    onRcptTo: ({ address }, _session, done) =>
      done(address === refuses.recipient ? refusal(550, '5.1.1 User unknown') : null),
  });
  onTestFinished(smtp.close);
  await api.call('POST', '/v1/channels', { body: smtp.channel });
  const groups = [{ name: 'All', select: {} }];
  const page = { id: 'shop', title: 'Shop', groups, updates: { channel: 'mail' } };
  await api.call('PUT', '/v1/status-pages/shop', { body: page });
  network.voteAll('shop', 'down');
  await api.create('shop');
  const incident = (await api.incidentOf('shop', 'open')).id;
  const updates = openPageUpdates({
    database,
    secretBox: await openSecretBox(network.config.secretKeyFile),
    clock: () => Date.now() + 1,
    log: network.log(),
    publicUrl: api.url,
    subscriberNetworks: [],
    settleMs: 0,
  });
  const retry = async () => {
    await sql.rows('update mail_pause set retry_at = now()');
    await updates.sendDue();
  };
  const textsFor = (address: string) =>
    smtp.mails
      .filter(({ to }) => to.includes(address))
      .map(({ text }) => text.replaceAll('=\r\n', ''));
  return {
    refuses,
    retry,
    textsFor,
    linkFor: (address: string, kind: string) =>
      new RegExp(`${kind}/[\\w-]+`).exec(textsFor(address).at(-1) ?? '')?.[0] ?? '',
    publish: async (note: string) => {
      await api.call('POST', `/v1/incidents/${incident}/notes`, { body: { note, public: true } });
      await retry();
    },
  };
}

const subscribers = async () =>
  (await api.get<List<PageSubscriber>>('/v1/status-pages/shop/subscribers')).data;
const subscriber = async (email: string) =>
  (await subscribers()).find((one) => one.address === email);

test('only a permanent refusal of the recipient suspends a subscriber', async () => {
  const { refuses, retry, publish, textsFor, linkFor } = await startPage();
  const [ada, bob] = ['ada@example.com', 'bob@example.com'];
  const ours = { suspendedAt: null, lastError: expect.stringContaining('5.7.57') as string };

  // A confirmation that our server refuses is sent later.
  refuses.sender = true;
  for (const email of [ada, bob]) await post('subscribe', new URLSearchParams({ email }));
  await expect.poll(subscribers).toMatchObject([ours, ours]);
  refuses.sender = false;
  await retry();
  for (const email of [ada, bob]) expect((await post(linkFor(email, 'confirm'))).status).toBe(200);

  refuses.sender = true;
  await publish('First');
  await sql.rows(`update mail_pause set failures = 500, since = now() - interval '1 day'`);
  await retry();
  expect(await subscribers()).toContainEqual(expect.objectContaining(ours));
  expect(await sql.count('status_page_subscriber', 'failures > 0')).toBe(0);
  expect((await findFailingPages(database)).map(({ detail }) => detail)).toEqual([
    expect.stringMatching(/^The status page shop cannot email .*5\.7\.57/),
  ]);

  Object.assign(refuses, { sender: false, recipient: bob });
  await retry();
  expect(textsFor(ada).at(-1)).toContain('First');
  expect(await subscriber(ada)).toMatchObject({ suspendedAt: null, lastError: null });
  expect(await subscriber(bob)).toMatchObject({
    suspendedAt: expect.any(String) as string,
    lastError: expect.stringContaining('User unknown') as string,
  });
  expect(JSON.stringify(await api.get('/v1/audit'))).toContain('status_page.subscriber_suspended');
  expect(await findFailingPages(database)).toEqual([]);
  refuses.recipient = '';
  await publish('Second');
  expect(textsFor(bob).join()).not.toContain('Second');

  // Subscribing again ends the suspension.
  await sql.rows(`update status_page_subscriber set asked_at = now() - interval '2 hours'`);
  const before = textsFor(bob).length;
  await post('subscribe', new URLSearchParams({ email: bob }));
  await expect.poll(() => textsFor(bob).length).toBe(before + 1);
  await post(linkFor(bob, 'confirm'));
  await publish('Third');
  expect(textsFor(bob).at(-1)).toContain('Third');

  const oneClick = new FormData();
  oneClick.set('List-Unsubscribe', 'One-Click');
  expect((await post(linkFor(ada, 'unsubscribe'), oneClick)).status).toBe(200);
  expect(await subscribers()).toMatchObject([{ address: bob }]);
});

test.each([
  ['sms', { status: 'delivered' }, 'delivered', null],
  ['sms', { status: 'undelivered', error_code: 30_034 }, 'given_up', 'undelivered, see'],
  ['sms', { status: 'sent' }, 'delivered', 'the carrier does not confirm it'],
  ['call', { status: 'failed' }, 'given_up', 'Twilio says failed'],
])('Twilio: a queued %s that ends as %j is %s', async (by, final, state, words) => {
  const id = `phone-${final.status}`;
  const sid = `SM${'1'.repeat(32)}`;
  const resource = by === 'call' ? 'Calls' : 'Messages';
  const apiUrl = await startService(({ method, path }) => {
    if (method === 'POST')
      return { status: 201, body: { sid, status: 'queued', error_code: null } };
    return path.endsWith(`/${resource}/${sid}.json`)
      ? { status: 200, body: final }
      : { status: 404 };
  });
  const account = { accountSid: `AC${'0'.repeat(32)}`, authToken: 'a-long-token', apiUrl };
  const body = { id, type: 'twilio', by, from: '+4930123456', to: ['+4930987654'], ...account };
  await api.call('POST', '/v1/channels', { body });
  network.voteAll(id, 'down');
  await api.create(id, { alerts: [{ notify: id }] });
  const delivery = async () => {
    const { data } = await api.get<List<DeliveryResource>>(`/v1/channels/${id}/deliveries`);
    return data.findLast(({ type }) => type === 'incident.opened');
  };
  await expect
    .poll(async () => {
      await sql.rows(`update outbox_receipt set created_at = now() - interval '1 hour'`);
      return delivery();
    })
    .toMatchObject({ state, lastError: words && (expect.stringContaining(words) as string) });
  const tested = await api.call<DeliveryResource>('POST', `/v1/channels/${id}/test`, { body: {} });
  expect(tested.body).toMatchObject({ state: 'pending', endedAt: null });
  await api.call('DELETE', `/v1/monitors/${id}`);
  await api.call('DELETE', `/v1/channels/${id}`);
});
