/** Mail to so many subscribers that the news change, or the coordinator restarts, before all have it. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { MailQueue } from '../../../src/recipients/channels/mail/queue.ts';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { openPageUpdates } from '../../support/page-updates.ts';
import { testNetwork } from '../../support/network.ts';
import { startSmtp } from '../../support/smtp.ts';
import { visitorOf } from '../../support/visitor.ts';

/** Each runs once, when the server learns the next recipient. */
const steps: (() => unknown)[] = [];
const smtp = await startSmtp({
  onRcptTo: (_address, _session, done) =>
    void Promise.resolve(steps.shift()?.()).then(() => done()),
});
afterAll(smtp.close);
const network = await testNetwork();
await network.start();
const { write } = visitorOf(network);
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());
const secretBox = await openSecretBox(network.config.secretKeyFile);

const openUpdates = (clock = () => Date.now() + 1, mail?: MailQueue, settleMs = 0) =>
  openPageUpdates(
    {
      database,
      secretBox,
      clock,
      log: network.log(),
      publicUrl: network.api.url,
      subscriberNetworks: [],
      settleMs,
    },
    mail,
  );

async function addPage(id: string, count: number): Promise<void> {
  const groups = [{ name: 'Shop', components: [{ id: 'cart', name: 'Cart' }] }];
  await write('PUT', `/v1/status-pages/${id}`, {
    id,
    title: id,
    groups,
    updates: { channel: 'mail' },
  });
  const subscribers = Array.from({ length: count }, (_, i) => ({
    email: `${id}-${i}@example.com`,
  }));
  await write('POST', `/v1/status-pages/${id}/subscribers`, { subscribers, confirmed: true });
}

const declare = (page: string, title: string) =>
  write('POST', '/v1/declared-incidents', { page, title });
const listMails = (page: string) => smtp.mails.filter(({ to }) => to[0]?.startsWith(page));

beforeAll(() => write('POST', '/v1/channels', smtp.channel));

test('a page without news writes no cursor, and its next news reach everybody', async () => {
  await addPage('quiet', 3);
  const updates = openUpdates();
  await network.sql.rows(
    `update status_page_subscriber set sent_until = now() - interval '1 hour' where page = 'quiet'`,
  );
  await updates.sendDue();
  // No subscriber's row is written.
  const isRecent = (column: string) =>
    `page = 'quiet' and ${column} > now() - interval '30 minutes'`;
  expect(await network.sql.count('status_page_subscriber', isRecent('sent_until'))).toBe(0);
  expect(await network.sql.count('status_page_mailing', isRecent('quiet_until'))).toBe(1);
  await declare('quiet', 'Refunds are late');
  await updates.sendDue();
  expect(listMails('quiet')).toHaveLength(3);
});

test('the list of subscribers is searched and counted by the server, and has no malformed address', async () => {
  await addPage('found', 12);
  const path = '/v1/status-pages/found/subscribers';
  const malformed = [
    'a..b@example.com',
    '.a@example.com',
    'ann@example.com.',
    'ann@-a.com',
    'n/a@n/a',
    'ann@localhost',
  ];
  const subscribers = [...malformed, "o'neil+x@bücher.example"].map((email) => ({ email }));
  expect(await write('POST', path, { subscribers, confirmed: true })).toMatchObject({
    added: 1,
    skipped: malformed.map((email) => ({ email })),
  });
  expect(await network.api.get(`${path}?search=FOUND-1&total=true&limit=1`)).toMatchObject({
    data: [{ address: expect.stringContaining('found-1') }],
    total: 3,
  });
});

test('after a restart, those who have no mail yet come before those who have one', async () => {
  await addPage('fair', 3);
  await declare('fair', 'Refunds are late');
  const mail = new MailQueue({ database, secretBox, log: network.log() });
  const before = openUpdates(undefined, mail);
  steps.push(
    () => undefined,
    () => void mail.stop(),
  );
  await before.sendDue();
  const [told] = listMails('fair');
  await declare('fair', 'Search is slow');
  await openUpdates().sendDue();
  expect(listMails('fair').at(-1)?.to).toEqual(told!.to);
  expect(new Set(listMails('fair').map(({ to }) => to[0])).size).toBe(3);
});

test('a mail has the news of the time when it leaves, and the next round does not repeat them', async () => {
  await addPage('fresh', 2);
  await declare('fresh', 'Refunds are late');
  let aheadMs = 1;
  const updates = openUpdates(() => Date.now() + aheadMs);
  steps.push(async () => {
    await declare('fresh', 'Search is slow');
    aheadMs = 10_000;
  });
  await updates.sendDue();
  await updates.sendDue();
  const mails = listMails('fresh');
  expect(mails.map(({ text }) => text.includes('Search is slow'))).toEqual([false, true, true]);
  expect(mails[2]?.to).toEqual(mails[0]?.to);
});

test('somebody who is removed during a mailing gets no mail', async () => {
  await addPage('left', 3);
  await declare('left', 'Refunds are late');
  steps.push(() =>
    network.sql.rows(
      `delete from status_page_subscriber
        where id = (select id from status_page_subscriber where page = 'left' order by id desc limit 1)`,
    ),
  );
  await openUpdates().sendDue();
  expect(listMails('left')).toHaveLength(2);
});

test('while those without a mail wait for a recovery to settle, nobody gets a second one', async () => {
  await addPage('held', 3);
  const { id } = (await declare('held', 'Refunds are late')) as { id: string };
  const mail = new MailQueue({ database, secretBox, log: network.log() });
  steps.push(
    () => undefined,
    () => void mail.stop(),
  );
  await openUpdates(undefined, mail).sendDue();
  await declare('held', 'Search is slow');
  const dueMs = Date.now();
  await expect.poll(() => Date.now()).toBeGreaterThan(dueMs);
  await write('POST', '/v1/status-updates', {
    incident: id,
    text: 'All are paid.',
    phase: 'resolved',
  });
  await openUpdates(() => dueMs + 60_000, undefined, 60_000).sendDue();
  expect(listMails('held')).toHaveLength(1);
  await openUpdates(() => Date.now() + 60_001, undefined, 60_000).sendDue();
  const readers = listMails('held').map(({ to }) => to[0]);
  expect([new Set(readers.slice(0, 3)).size, readers.slice(3)]).toEqual([3, [readers[0]]]);
});
