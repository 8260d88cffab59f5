/** An operator adds subscribers, with a real mail server. */
import type { AddedSubscribers, AuditResource, PageSubscriber } from '@trustmonitor/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findFailingPages } from '../../../src/notifying/self-monitoring/notices/subscribers-table.ts';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { openPageUpdates } from '../../support/page-updates.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startSmtp } from '../../support/smtp.ts';
import { visitorOf } from '../../support/visitor.ts';

const smtp = await startSmtp();
afterAll(smtp.close);
const network = await testNetwork();
await network.start();
const { api, sql } = network;
const { write } = visitorOf(network);
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());
const updates = openPageUpdates({
  database,
  secretBox: await openSecretBox(network.config.secretKeyFile),
  clock: () => Date.now() + 1,
  log: network.log(),
  publicUrl: api.url,
  subscriberNetworks: [],
  settleMs: 0,
});

const components = [
  { id: 'cart', name: 'Cart' },
  { id: 'pay', name: 'Card payments' },
];
const groups = [{ name: 'Shop', components }];
const putPage = (id: string, fields = {}) =>
  write('PUT', `/v1/status-pages/${id}`, {
    id,
    title: id,
    groups,
    updates: { channel: 'mail' },
    ...fields,
  });
const add = (page: string, subscribers: object[], confirmed?: boolean) =>
  write<AddedSubscribers>('POST', `/v1/status-pages/${page}/subscribers`, {
    subscribers,
    confirmed,
  });
const list = async (page: string) =>
  (await api.get<List<PageSubscriber>>(`/v1/status-pages/${page}/subscribers`)).data.toSorted(
    (a, b) => a.address.localeCompare(b.address),
  );
const post = (path: string, form = {}) =>
  fetch(`${api.url}/status/${path}`, { method: 'POST', body: new URLSearchParams(form) });
const mailsTo = (name: string) =>
  smtp.mails
    .filter(({ to }) => to[0]?.startsWith(name))
    .map(({ text }) => text.replaceAll('=\r\n', ''));
const follow = (name: string, link: string, form = {}) =>
  post(new RegExp(`\\w+/${link}/[\\w-]+`).exec(mailsTo(name).at(-1)!)![0], form);
const reasonsOf = ({ skipped }: AddedSubscribers) =>
  skipped.map(({ index, reason }) => [index, reason]);

beforeAll(() => write('POST', '/v1/channels', smtp.channel));

test('they are asked to confirm, and each that is left out has a reason', async () => {
  await putPage('asks');
  const answer = await add('asks', [
    { email: ' Ada@Example.com ', components: ['card payments'] },
    { email: 'ada@example.com' },
    { email: 'nobody' },
    { email: 'ben@example.com', components: ['cart', 'Search'] },
    { email: 'cy@example.com', components: ['Shop'] },
  ]);
  expect([answer.added, ...reasonsOf(answer)]).toEqual([
    2,
    [1, 'repeated'],
    [2, 'invalid'],
    [3, 'unknown_component'],
  ]);
  expect(await list('asks')).toMatchObject([
    { address: 'ada@example.com', components: ['pay'], confirmedAt: null },
    { address: 'cy@example.com', components: ['cart', 'pay'], confirmedAt: null },
  ]);
  await expect
    .poll(async () => (await updates.sendDue(), mailsTo('ada').length * mailsTo('cy').length))
    .toBeGreaterThan(0);
  expect(mailsTo('ada')[0]).toContain('would like to send its status updates');
  expect(await sql.count('status_page_subscriber', 'is_invitation_due')).toBe(0);
  await follow('ada', 'confirm', { component: 'pay' });
  const again = await add('asks', [{ email: 'ada@example.com' }, { email: 'cy@example.com' }]);
  expect(reasonsOf(again)).toEqual([
    [0, 'subscribed'],
    [1, 'pending'],
  ]);
  expect(await add('asks', [{ email: 'cy@example.com' }], true)).toEqual({ added: 1, skipped: [] });
  expect(
    (await list('asks')).map(({ confirmedAt, confirmedBy }) => [
      confirmedAt !== null,
      confirmedBy !== undefined,
    ]),
  ).toEqual([
    [true, false],
    [true, true],
  ]);
});

test('those who agreed elsewhere get the next news, until they unsubscribe, and are then not added again', async () => {
  await putPage('moved');
  await add('moved', [{ email: 'dee@example.com' }], true);
  const [entry] = (await api.get<List<AuditResource>>('/v1/audit?subject=moved')).data;
  expect(entry).toMatchObject({
    action: 'status_page.subscribers_added',
    detail: { count: 1, confirmed: true },
  });
  expect(await list('moved')).toMatchObject([{ addedBy: entry!.actor, confirmedBy: entry!.actor }]);
  await write('POST', '/v1/declared-incidents', { page: 'moved', title: 'Refunds are late' });
  await updates.sendDue();
  expect(mailsTo('dee')).toEqual([expect.stringContaining('Subject: moved: Refunds are late')]);

  await follow('dee', 'unsubscribe');
  for (const confirmed of [true, false])
    expect(reasonsOf(await add('moved', [{ email: 'DEE@example.com' }], confirmed))).toEqual([
      [0, 'unsubscribed'],
    ]);
  expect(await list('moved')).toEqual([]);
  // A stranger who enters the address does not undo that, and its owner does.
  await post('moved/subscribe', { email: 'dee@example.com' });
  expect(reasonsOf(await add('moved', [{ email: 'dee@example.com' }], true))).toEqual([
    [0, 'unsubscribed'],
  ]);
  await expect.poll(() => mailsTo('dee')).toHaveLength(2);
  await follow('dee', 'confirm');
  expect(await sql.count('status_page_opt_out', 'true')).toBe(0);
});

test('a page without mail refuses them', async () => {
  await putPage('mute', { updates: undefined });
  const body = { subscribers: [{ email: 'ada@example.com' }] };
  expect(
    (await api.call('POST', '/v1/status-pages/mute/subscribers', { body })).body,
  ).toMatchObject({ code: 'input.invalid' });
});

test('the time to confirm begins with the mail, however long the page was a draft', async () => {
  await putPage('late', { draft: true });
  await add('late', [{ email: 'patient@example.com' }]);
  await sql.rows(
    `update status_page_subscriber set asked_at = now() - interval '40 days' where page = 'late'`,
  );
  await putPage('late');
  await expect.poll(() => updates.sendDue().then(() => mailsTo('patient'))).not.toEqual([]);
  const invited = `page = 'late' and not is_invitation_due`;
  await expect.poll(() => sql.count('status_page_subscriber', invited)).toBe(1);
  // A visitor's request deletes what has waited too long.
  await post('late/subscribe', { email: 'visitor@example.com' });
  expect(await list('late')).toMatchObject([{ address: 'patient@example.com' }, {}]);
});

test('ten thousand wait for a draft, are asked within the daily limit, and keep no visitor out', async () => {
  await putPage('crowd', { draft: true });
  const many = Array.from({ length: 10_000 }, (_, i) => ({ email: `many-${i}@example.com` }));
  await write('PUT', '/v1/channels/mail', { ...smtp.channel, maxPerDay: 20 });
  const warning = expect.stringContaining('has 10000 subscribers') as string;
  expect(await add('crowd', many)).toEqual({ added: 10_000, skipped: [], warning });
  await updates.sendDue();
  expect(mailsTo('many')).toEqual([]);

  await sql.rows('delete from mail_usage');
  await putPage('crowd');
  await updates.sendDue();
  // Invitations leave half of the day's limit to news and alerts.
  await expect.poll(() => mailsTo('many').length).toBe(10);

  // A visitor's request deletes what has waited too long.
  await sql.rows(
    `update status_page_subscriber set asked_at = now() - interval '3 days' where address like 'many-1%'`,
  );
  expect((await post('crowd/subscribe', { email: 'eve@example.com' })).status).toBe(200);
  await expect.poll(() => mailsTo('eve')).toHaveLength(1);
  expect(await sql.count('status_page_subscriber', `page = 'crowd'`)).toBe(10_001);
  expect(await findFailingPages(database)).toEqual([]);
  await write('DELETE', '/v1/status-pages/crowd');
});
