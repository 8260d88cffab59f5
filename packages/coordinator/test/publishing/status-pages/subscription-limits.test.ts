/** What visitors and operators learn when too many subscriptions are unconfirmed. */
import { afterAll, expect, test } from 'vitest';
import { findFailingPages } from '../../../src/notifying/self-monitoring/notices/subscribers-table.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { testNetwork } from '../../support/network.ts';
import { startSmtp } from '../../support/smtp.ts';

const smtp = await startSmtp();
afterAll(smtp.close);
const network = await testNetwork();
await network.start();
const { api, sql } = network;
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

/** Through a proxy on this machine, which is not among the trusted ones. */
const post = (path: string, fields = {}, forwarded = '192.0.2.9, 198.51.100.7, 10.0.0.2') =>
  fetch(`${api.url}/status/shop/${path}`, {
    method: 'POST',
    body: new URLSearchParams(fields),
    headers: { 'x-forwarded-for': forwarded },
  });
const subscribe = (name: string, forwarded?: string) =>
  post('subscribe', { email: `${name}@example.com` }, forwarded);
const readNotices = async () =>
  (await findFailingPages(database)).map(({ detail }) => detail).join();

test('a visitor gets a link or a refusal, and the operator a notice', async () => {
  await api.call('POST', '/v1/channels', { body: smtp.channel });
  const groups = [{ name: 'All', select: {} }];
  const body = { id: 'shop', title: 'Shop', groups, updates: { channel: 'mail' } };
  await api.call('PUT', '/v1/status-pages/shop', { body });

  await sql.rows(
    `insert into subscription_request select 'shop', '198.51.100.7', generate_series(1, 19)`,
  );
  const answers = await Promise.all(['a', 'b', 'c'].map((name) => subscribe(name)));
  expect(answers.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([200, 429, 429]);

  // A confirmation makes room, and other clients have their own limit.
  await expect.poll(() => smtp.mails.length).toBe(1);
  await post(/confirm\/[\w-]+/.exec(smtp.mails[0]!.text.replaceAll('=\r\n', ''))![0]);
  expect((await subscribe('d')).status).toBe(200);
  expect((await subscribe('e')).status).toBe(429);
  // A bot at its own limit keeps nobody else out, also not those whose addresses a gateway hides.
  expect(await readNotices()).toBe('');
  expect((await subscribe('e', '198.51.100.8')).status).toBe(200);
  await sql.rows(`update subscription_request set client = '127.0.0.1'`);
  expect((await subscribe('g', '')).status).toBe(200);

  await sql.rows(
    `insert into status_page_subscriber (secret, page, address, kind)
     select n, 'shop', n, 'email' from generate_series(1, 497) n`,
  );
  expect(await (await subscribe('f')).text()).toContain('No link was sent');
  expect(await readNotices()).toContain('refuses all new subscriptions');

  for (const table of ['status_page_subscriber', 'subscription_request'])
    await sql.rows(`update ${table} set asked_at = now() - interval '3 days'`);
  expect(await readNotices()).toBe('');
  expect((await subscribe('f')).status).toBe(200);
  await expect.poll(() => smtp.mails.length).toBe(5);
});
