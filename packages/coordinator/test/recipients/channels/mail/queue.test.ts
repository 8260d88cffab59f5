/** Mail to subscribers through a login that also sends alerts, and whose server has limits. */
// @module-tag timed
import type { DeclaredIncident, PlanResult } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { promisedMs } from '../../../../../../test/faults/support/scale.ts';
import { isLongRun } from '../../../../../../test/support/long-run.ts';
import { findLogin } from '../../../../src/recipients/channels/mail/login.ts';
import { MailQueue } from '../../../../src/recipients/channels/mail/queue.ts';
import { findSender } from '../../../../src/recipients/channels/mail/turn.ts';
import {
  findBacklogs,
  findFailingPages,
} from '../../../../src/notifying/self-monitoring/notices/subscribers-table.ts';
import { openSecretBox } from '../../../../src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../../../src/platform/store/database.ts';
import { PageUpdates } from '../../../../src/publishing/status-pages/subscribers/page-updates.ts';
import { startLimitedSmtp } from '../../../support/limited-smtp.ts';
import { testNetwork } from '../../../support/network.ts';
import { openPageUpdates } from '../../../support/page-updates.ts';
import { visitorOf } from '../../../support/visitor.ts';

const network = await testNetwork();
// The tests run this job themselves, without its delay of two minutes.
const start = vi.spyOn(PageUpdates.prototype, 'start').mockReturnValue();
afterAll(() => start.mockRestore());
await network.start();
const { api, sql } = network;
const { write } = visitorOf(network);
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());
const secretBox = await openSecretBox(network.config.secretKeyFile);

function startCoordinator() {
  const parts = { database, secretBox, log: network.log() };
  const mail = new MailQueue(parts);
  onTestFinished(() => mail.stop());
  const deps = {
    publicUrl: api.url,
    subscriberNetworks: [],
    settleMs: 0,
    clock: () => Date.now() + 1,
  };
  return { mail, updates: openPageUpdates({ ...parts, ...deps }, mail) };
}

/** A page with an incident, and a channel of the same id that also gets all alerts. */
async function startPage(
  id: string,
  count: number,
  limits: Parameters<typeof startLimitedSmtp>[0],
  fields: object,
) {
  const smtp = await startLimitedSmtp(limits);
  const channel = { ...smtp.channel, id, to: ['ops@example.com'], ...fields };
  await write('POST', '/v1/channels', channel);
  const groups = [{ name: 'Shop', components: [{ id: 'cart', name: 'Cart' }] }];
  const page = { id, title: id, groups, updates: { channel: id } };
  await write('PUT', `/v1/status-pages/${id}`, page);
  onTestFinished(async () => {
    await write('DELETE', `/v1/status-pages/${id}`);
    await write('DELETE', `/v1/channels/${id}`);
    await smtp.close();
  });
  const subscribers = Array.from({ length: count }, (_, i) => ({
    email: `reader-${i}@example.com`,
  }));
  await write('POST', `/v1/status-pages/${id}/subscribers`, { subscribers, confirmed: true });
  const declared = { page: id, title: 'Refunds are late', text: 'Update one' };
  const incident = (await write<DeclaredIncident>('POST', '/v1/declared-incidents', declared)).id;
  return {
    smtp,
    page,
    channel,
    post: (text: string) => write('POST', '/v1/status-updates', { incident, text }),
    listNews: () => smtp.mails.filter(({ to }) => to[0]?.startsWith('reader')),
    findAlert: (monitor: string) =>
      smtp.mails.find(({ text }) => text.includes(`Subject: ${monitor} is down`)),
  };
}

test(
  'three updates, an alert and a restart: all have one mail before anybody has two',
  { timeout: 1_800_000 },
  async () => {
    const [count, rate] = [isLongRun ? 10_000 : 120, isLongRun ? 1_800 : 1_200];
    await network.watch('db');
    const limits = { maxPerMinute: rate, maxPerDay: 3 * count };
    const { smtp, post, listNews, findAlert } = await startPage(
      'many',
      count,
      { rate, quota: 3 * count },
      limits,
    );
    let coordinator = startCoordinator();
    const reach = (share: number) =>
      vi.waitUntil(() => smtp.mails.length >= share * count, { timeout: 1_800_000 });
    await coordinator.updates.run();
    await reach(0.2);
    await post('Update two');
    await coordinator.updates.run();
    await reach(0.4);
    await network.trigger('db', 'down');
    const routedMs = performance.now();
    await until('the alert', () => findAlert('db'));
    expect(performance.now() - routedMs).toBeLessThan(promisedMs(1_000));
    await coordinator.mail.stop();
    coordinator = startCoordinator();
    await post('Update three');
    await coordinator.updates.run();
    await coordinator.mail.whenIdle();

    const news = listNews();
    // The mail under way at the restart may arrive without being recorded.
    const first = news.slice(0, count + 1);
    expect(new Set(first.map(({ to }) => to[0])).size).toBe(count);
    const tookMs = smtp.timesMs[smtp.mails.indexOf(news[count - 1]!)]! - smtp.timesMs[0]!;
    expect(tookMs).toBeLessThan(promisedMs((1.1 * 60_000 * count) / rate));
    const last = [...new Map(news.map(({ to, text }) => [to[0], text])).values()];
    expect(
      last.filter((text) => !text.includes('Update three') || text.includes('Update two')),
    ).toEqual([]);
    expect(news.length).toBeLessThanOrEqual(2 * count);
    expect(smtp.seen.refusals).toBe(0);
  },
);

test('a server that says "later" pauses the queue, and that counts against nobody', async () => {
  const { smtp, post, listNews } = await startPage(
    'slow',
    9,
    { rate: 4, windowMs: 1_000, quota: 99 },
    {},
  );
  const { updates } = startCoordinator();
  await updates.run();
  await until('a refusal', () => smtp.seen.refusals);
  await post('Update two');
  await until('the last update for all', async () => {
    await updates.sendDue();
    return listNews().filter(({ text }) => text.includes('Update two')).length === 9;
  });
  expect(
    new Set(
      listNews()
        .slice(0, 9)
        .map(({ to }) => to[0]),
    ).size,
  ).toBe(9);
  expect(await sql.count('status_page_subscriber', 'failures > 0 or last_error is not null')).toBe(
    0,
  );
  expect(await sql.count('mail_pause', `channel = 'slow'`)).toBe(0);
});

test('news stop before the daily limit, alerts still leave, and the operator learns of it', async () => {
  await network.watch('shop');
  const { smtp, page, channel, listNews, findAlert } = await startPage(
    'tight',
    50,
    { rate: 999, quota: 40 },
    { maxPerDay: 40 },
  );
  await write('POST', '/v1/channels/tight/test');
  // As during a change of the leader.
  await Promise.all([startCoordinator().updates.sendDue(), startCoordinator().updates.sendDue()]);
  // The test message counts too. Both may take the last turn at once.
  expect(listNews().length).toBeLessThanOrEqual(36);
  expect(smtp.seen.recipients).toBeGreaterThanOrEqual(36);
  await network.trigger('shop', 'down');
  await until('the alert', () => findAlert('shop'));

  await startCoordinator().updates.sendDue();
  expect(await findBacklogs(database, [])).toMatchObject([
    {
      detail: expect.stringMatching(
        /news for \d+ subscribers waiting. Sending takes about .* 36 mails a day/,
      ),
    },
  ]);
  const shortfall = expect.stringContaining(
    'has 50 subscribers, and the channel tight sends at most 36 mails a day',
  ) as string;
  expect(await api.get('/v1/mail-shortfalls')).toMatchObject({
    shortfalls: [{ detail: shortfall }],
  });
  const plan = async (file: object) =>
    (await write<PlanResult>('POST', '/v1/plan', { monitors: [], ...file })).pagingNotes ?? [];
  expect(await plan({ statusPages: [page] })).toContainEqual(shortfall);
  expect(await plan({ channels: [channel] })).toContainEqual(shortfall);
  expect(
    (await plan({ statusPages: [page], channels: [{ ...channel, maxPerDay: 500 }] })).join(),
  ).not.toContain('subscribers');
});

const readLogin = async (id: string) => (await findSender(database, id))!.login;
const listDetails = (notices: readonly { detail: string }[]) => notices.map(({ detail }) => detail);
/** Otherwise a notice about a starved machine could use the quota. */
const NO_NOTICES = { only: { groups: ['Other'] } };
const UNSTATED = { maxPerDay: undefined };

test('without a stated quota, news stop at 40 and ask for one, and the next alert arrives', async () => {
  await network.watch('billing');
  const { smtp, channel, listNews, findAlert } = await startPage(
    'guess',
    60,
    { rate: 999, quota: 100 },
    UNSTATED,
  );
  // Alerts do not use up the small number.
  await write('POST', '/v1/channels/guess/test');
  const { updates } = startCoordinator();
  await updates.sendDue();
  await updates.sendDue();
  expect(listNews()).toHaveLength(40);
  const asks = "set the channel's maxPerDay";
  expect(listDetails(await findBacklogs(database, []))).toEqual([
    expect.stringMatching(`news for 20 subscribers waiting.*${asks}`),
  ]);
  expect(JSON.stringify(await api.get('/v1/mail-shortfalls'))).toContain(asks);
  await sql.rows('update status_page_mailing set waiting = 0');
  expect(listDetails(await findBacklogs(database, []))).toEqual([
    expect.stringMatching(`^The channel guess has sent its 40 mails a day.*${asks}`),
  ]);
  await network.trigger('billing', 'down');
  await until('the alert', () => findAlert('billing'));

  await write('PUT', '/v1/channels/guess', { ...channel, maxPerDay: 100 });
  await updates.sendDue();
  await updates.sendDue();
  expect([listNews().length, smtp.seen.refusals]).toEqual([60, 0]);
  expect(await findBacklogs(database, [])).toEqual([]);
});

test('a login that gets no alerts needs no quota', async () => {
  await startPage('alerts', 1, { rate: 999, quota: 99 }, UNSTATED);
  await startPage('bulk', 1, { rate: 999, quota: 99 }, UNSTATED);
  const needsQuota = async () => (await readLogin('bulk')).needsQuota;
  expect(await needsQuota()).toBe(true);
  await write('PUT', '/v1/routing', { notify: ['alerts'] });
  expect(await needsQuota()).toBe(false);
  await api.create('own', { alerts: [{ notify: 'bulk' }] });
  expect(await needsQuota()).toBe(true);
  await write('DELETE', '/v1/monitors/own');
  await write('PUT', '/v1/routing', {});
});

test('an hourly quota lets the next mails leave an hour later', async () => {
  const fields = { ...NO_NOTICES, ...UNSTATED, maxPerHour: 10 };
  const { listNews } = await startPage('hourly', 12, { rate: 999, quota: 99 }, fields);
  const { updates } = startCoordinator();
  await updates.sendDue();
  expect(listNews()).toHaveLength(9);
  await sql.rows(`update mail_usage set hour = hour - interval '61 minutes'`);
  await updates.sendDue();
  expect(listNews()).toHaveLength(12);
});

test('a quota that is lower than stated stops the mailing at the first refusal, and is remembered', async () => {
  const { smtp, channel, listNews } = await startPage(
    'quota',
    40,
    { rate: 999, quota: 20 },
    NO_NOTICES,
  );
  const { updates } = startCoordinator();
  await updates.sendDue();
  await updates.sendDue();
  expect([listNews().length, smtp.seen.refusals]).toEqual([20, 1]);
  expect(await sql.count('status_page_subscriber', 'failures > 0')).toBe(0);
  expect(listDetails(await findBacklogs(database, [])).join()).toContain(
    'refused more than 20 a day',
  );

  await sql.rows(`update mail_usage set hour = hour - interval '25 hours'`);
  await sql.rows('update mail_pause set retry_at = now()');
  smtp.seen.recipients = 0;
  await updates.sendDue();
  expect([listNews().length, smtp.seen.refusals]).toEqual([38, 1]);

  await write('PUT', '/v1/channels/quota', { ...channel, maxPerDay: 500 });
  expect((await readLogin('quota')).day.max).toBe(500);
});

test('the refusal of an alert teaches the quota too', async () => {
  await network.watch('cart');
  const { smtp } = await startPage('paged', 12, { rate: 999, quota: 12 }, {});
  await startCoordinator().updates.sendDue();
  await network.trigger('cart', 'down');
  await until('a refusal', () => smtp.seen.refusals);
  await expect.poll(async () => (await readLogin('paged')).day.max).toBe(12);
});

test('an unknown server gets 600 mails a minute until it objects', async () => {
  const fields = { ...NO_NOTICES, maxPerMinute: undefined };
  await startPage('relay', 3, { rate: 2, quota: 99 }, fields);
  expect((await readLogin('relay')).minute.max).toBe(600);
  const { mail, updates } = startCoordinator();
  await updates.run();
  await expect.poll(async () => (await readLogin('relay')).minute.max).toBe(30);
  await mail.stop();
});

test.each([
  ['denied', '5.2.252 SendAsDenied; ops@example.com not allowed to send as status@example.com'],
  ['paused', 'Message rejected: Sending paused for this account'],
  ['unknown', '5.1.1 User unknown'],
])('if every mail is refused (%s), a notice says so', async (id, reply) => {
  const { smtp, page, post } = await startPage(id, 3, { rate: 999, quota: 99 }, NO_NOTICES);
  smtp.refuse(() => reply);
  const { updates } = startCoordinator();
  await updates.sendDue();
  expect(await findFailingPages(database)).toEqual([]);
  await sql.rows(`update mail_refusal set since = since - interval '5 minutes'`);
  expect(await findFailingPages(database)).toMatchObject([
    { subject: id, detail: expect.stringContaining(reply) as string },
  ]);

  smtp.refuse((address) => (address.startsWith('reader') ? reply : null));
  const subscribers = [{ email: 'new@example.com' }];
  await write('POST', `/v1/status-pages/${page.id}/subscribers`, { subscribers, confirmed: true });
  await post('Update two');
  await updates.sendDue();
  // Somebody has got mail, so the retries for the others raise nothing.
  await sql.rows('update status_page_subscriber set retry_at = now() where failures > 0');
  await updates.sendDue();
  await sql.rows(`update mail_refusal set since = since - interval '5 minutes'`);
  expect(await findFailingPages(database)).toEqual([]);
});

test('channels of one login share its lowest limit, and providers have defaults', () => {
  const gmail = {
    id: 'a',
    type: 'email',
    host: 'smtp.gmail.com',
    from: 'a@b.de',
    to: ['a@b.de'] as string[],
  } as const;
  const known = { learned: [], alertless: ['a'] };
  const own = { ...gmail, username: 'Ada@gmail.com' };
  expect(findLogin(own, [], known)).toMatchObject({ minute: { max: 30 }, day: { max: 500 } });
  expect(findLogin({ ...gmail, username: 'ada@shop.example' }, [own], known).day.max).toBe(2_000);
  const other = { ...own, id: 'b', username: 'ada@gmail.com', port: 465 };
  expect(findLogin(own, [other], known).needsQuota).toBe(true);
  const stating = { ...other, maxPerDay: 100 };
  expect(findLogin(own, [stating], known)).toEqual(findLogin(stating, [own], known));
});
