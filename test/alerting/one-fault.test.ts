/** A night in which a gateway takes every service with it, in a real browser: the messages and the clicks that it costs. */
// @module-tag scenario
// @module-tag soak
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { failAt } from '../../packages/coordinator/test/support/fail-at.ts';
import { THREE, testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { joined } from '../../packages/coordinator/test/support/people.ts';
import { readMail } from '../../packages/coordinator/test/support/read-mail.ts';
import { startTwilio } from '../../packages/coordinator/test/support/services/twilio.ts';
import { startSmtp } from '../../packages/coordinator/test/support/smtp.ts';
import { callOk } from '../../packages/coordinator/test/support/sources.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { isLongRun } from '../support/long-run.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { TaskMeter } from '../support/task-meter.ts';

const SIZE = isLongRun ? 1_000 : 13;
const [ADA, BOB] = ['+15550100002', '+15550100003'];
const CAUSE = 'A bad release of our gateway.';
const executablePath = findChromium();
const network = await testNetwork(THREE, { movesClock: true });

test.skipIf(because('Chromium is not installed', executablePath === null))(
  `one fault of ${SIZE} monitors is one page, one click and one public entry`,
  { timeout: 1_200_000 },
  async () => {
    if (executablePath === null) return;
    const httpPort = await freePort();
    const publicUrl = `http://localhost:${httpPort}`;
    await network.start({ httpPort, publicUrl });
    const { api, sql } = network;
    const [smtp, twilio] = [await startSmtp(), await startTwilio((url) => url)];
    const browser = await startChromium(executablePath);
    onTestFinished(() => browser.close());
    onTestFinished(() => smtp.close());
    const context = await browser.newContext({ baseURL: publicUrl, viewport: DESKTOP });
    const meter = new TaskMeter();
    await meter.watch(context);
    const page = await context.newPage();
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
    const open = async (path: string): Promise<void> => {
      await context.clock.setSystemTime(Date.now());
      await page.goto(path);
    };
    const passUntil = async (isDone: () => boolean | Promise<boolean>): Promise<void> => {
      for (let i = 0; i < 120 && !(await isDone()); i++) await network.fastForward(5_000);
      expect(await isDone()).toBe(true);
    };
    const isSize = ({ form }: (typeof twilio.sent)[number]) => form['Body']?.includes('Also down');
    const phone = () =>
      twilio.sent
        .filter((one) => !isSize(one))
        .map(({ form }) => `${'Twiml' in form ? 'call' : 'SMS'} to ${form['To']}`);
    const news = () =>
      smtp.mails
        .filter(({ to }) => to.includes('customer@example.com'))
        .map(({ text }) => readMail(text));
    const countOpen = () => sql.count('incident', 'resolved_at is null');
    const monitors = Array.from({ length: SIZE }, (_, i) => ({
      ...(i === 0
        ? { id: 'gateway', name: 'Gateway' }
        : { id: `service-${i}`, name: `Service ${i}`, group: 'Shop' }),
      ...(i > 0 && i < 5 && { dependsOn: ['gateway'] }),
      url: `https://shop.example/${i}`,
      interval: '1m',
      timeout: '20s',
    }));
    const title = `Gateway and ${(SIZE - 1).toLocaleString('en')} more`;

    // The outage is one SMS and one call, and then a text with its size.
    await callOk(api, 'POST', '/v1/channels', smtp.channel);
    await callOk(api, 'POST', '/v1/channels', {
      id: 'phone',
      ...twilio.channel,
    });
    const ada = await joined(api, 'ada@example.com', { role: 'editor' });
    const bob = await joined(api, 'bob@example.com', { role: 'editor' });
    await callOk(ada, 'POST', '/v1/on-call/me/channels', { by: 'sms', to: ADA });
    await callOk(ada, 'POST', '/v1/on-call/me/channels', { by: 'call', to: ADA, after: '1m' });
    await callOk(bob, 'POST', '/v1/on-call/me/channels', { by: 'sms', to: BOB });
    await callOk(api, 'PUT', '/v1/routing', {
      notify: ['person:ada@example.com'],
      escalate: [{ after: '6m', notify: ['person:bob@example.com'] }],
    });
    for (const { id } of monitors) network.voteAll(id, 'up');
    const groups = [{ name: 'Shop', select: { groups: ['Shop'] } }];
    const statusPages = [
      { id: 'shop', title: 'Shop status', groups, updates: { channel: 'mail' } },
    ];
    await callOk(api, 'POST', '/v1/apply', { monitors, statusPages });
    const post = (path: string, form = {}) =>
      fetch(api.url + path, { method: 'POST', body: new URLSearchParams(form) });
    await post('/status/shop/subscribe', { email: 'customer@example.com' });
    const { plain } = await until('a confirmation', () => news()[0]);
    await post(/\/status\/shop\/confirm\/\S+/.exec(plain)![0]);
    const [name = '', value = ''] = ada.cookie.split('=');
    await context.addCookies([{ name, value, url: publicUrl }]);
    await network.fastForward(60_000);

    for (const { id } of monitors) network.behave(id, failAt('192.0.2.7'));
    await passUntil(async () => (await countOpen()) === SIZE && phone().length >= 2);
    expect.soft(phone()).toEqual([`SMS to ${ADA}`, `call to ${ADA}`]);
    twilio.sent.find(({ form }) => 'Twiml' in form)!.state = {
      status: 'completed',
      answered_by: 'human',
    };

    // One click acknowledges it, and three explain it to customers.
    await open('/');
    const lines = page
      .getByRole('region', { name: 'Open now' })
      .getByRole('link', { name: /Gateway|Service/ });
    await expect
      .poll(() => lines.allInnerTexts())
      .toEqual([`Gateway is down, and ${SIZE - 1} monitors with it`]);
    await review(page, 'overview');
    await lines.click();
    await shows(`${SIZE - 1} services are down`);
    await shows(/^Next, at/);
    await review(page, 'group');
    const acknowledge = async () => {
      await button(`Acknowledge all ${SIZE.toLocaleString('en')}`).click();
      await button('Unacknowledge').waitFor();
    };
    expect(await meter.measure('acknowledge', acknowledge)).toBe(1);
    expect(await sql.count('incident_note', "kind = 'ack'")).toBe(SIZE);
    await passUntil(() => news().length > 1);
    const explain = async () => {
      await button('Post update').click();
      await shows('Shown on Shop status');
      await button('Identified').click();
      await page.getByLabel('Status update', { exact: true }).fill(CAUSE);
      await button('Publish').click();
      await shows('1 update.');
    };
    expect(await meter.measure('post an update', explain)).toBe(3);
    await open('/status/shop/');
    expect(await page.locator('.now, .ongoing > li, .incidents > li').allInnerTexts()).toEqual([
      expect.stringContaining(CAUSE),
    ]);
    await page.getByRole('link', { name: `${SIZE - 1} services are down` }).click();
    if (!isLongRun) await review(page, 'group-public');
    await page.goto('about:blank');

    // The recovery is one SMS and one mail, and the colleague sleeps on.
    await network.fastForward(240_000);
    for (const { id } of monitors) network.voteAll(id, 'up');
    await passUntil(async () => (await countOpen()) === 0 && news().length > 3);
    await network.fastForward(30_000);
    expect.soft(phone()).toEqual([`SMS to ${ADA}`, `call to ${ADA}`, `SMS to ${ADA}`]);
    expect
      .soft(news().slice(1))
      .toMatchObject([
        { subject: `Shop status: ${SIZE - 1} services are down` },
        { plain: expect.stringContaining(CAUSE) as string },
        { subject: `Shop status: Resolved: ${SIZE - 1} services were down` },
      ]);

    // In the morning it has the draft of a post-mortem, and can be split and merged.
    await open('/incidents');
    await page.getByRole('link', { name: title }).click();
    await page.getByText('Internal draft').click();
    await shows(/ada@example.com acknowledged it after/);
    await review(page, 'group-write-up');
    if (isLongRun) await page.getByLabel('Find a monitor').fill(`Service ${SIZE - 1}`);
    await button(`Split off Service ${SIZE - 1}`).click();
    await shows(`and ${SIZE - 2} monitors with it`);
    await page.getByRole('link', { name: 'Merge with others' }).click();
    await page.getByLabel(`Service ${SIZE - 1}`).check();
    await review(page, 'group-merge');
    await button('Merge selected').click();
    await shows(`and ${SIZE - 1} monitors with it`);
    await open('/incidents');
    await expect.poll(() => page.locator('.incident-row').count()).toBe(1);
    await review(page, 'group-list');
    process.stdout.write(meter.table);
  },
);
