/** Telling customers in a real browser: the clicks it takes, and every page at 1440 and 390 px. */
// @module-tag scenario
// @module-tag soak
import type { Page } from 'playwright-core';
import { pagePath, type StatusPage } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort, startHttpTarget } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { startSmtp } from '../../packages/coordinator/test/support/smtp.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { DESKTOP, PHONE, review } from '../support/review-page.ts';
import { TaskMeter } from '../support/task-meter.ts';
import { unfold } from '../support/first-sight.ts';

const executablePath = findChromium();

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  'telling customers',
  async () => {
    if (executablePath === null) return;
    const network = await testNetwork();
    const httpPort = await freePort();
    await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
    const { api } = network;
    const browser = await startChromium(executablePath);
    const meter = new TaskMeter();
    afterAll(() => browser.close());
    const open = async (): Promise<Page> => {
      const context = await browser.newContext({ baseURL: api.url, viewport: DESKTOP });
      await meter.watch(context);
      return context.newPage();
    };
    const [page, visitor] = [await open(), await open()];
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    const shows = (text: string | RegExp, on = page) => on.getByText(text).first().waitFor();
    const visit = async (path = ''): Promise<number | undefined> => {
      // Routing turns the browser's cache off.
      await visitor.route('**/status/**', (route) => route.continue());
      const stored = await api.call<StatusPage>('GET', '/v1/status-pages/system-status');
      return (
        await visitor.goto(pagePath({ ...stored.body, id: 'system-status' }) + path)
      )?.status();
    };

    test('a new page is an empty draft until it is published', async () => {
      for (const [id, name] of [
        ['checkout', 'Checkout'],
        ['search', 'Search'],
      ] as const) {
        network.voteAll(id, 'up');
        await api.create(id, { name, group: 'API' });
        await api.verdict(id, 'up');
      }
      await network.sql.rows(
        `insert into rollup_hour (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
         select 'checkout', 'r', date_trunc('hour', now()) - n * interval '1 hour', 9, 0, 0, 0, 0,
                array[290 + n * 7 % 15], '{9}' from generate_series(2, 23) as n`,
      );
      await page.goto('/');
      const signIn = {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'x-trustmonitor-console': '1' },
        body: JSON.stringify({ token: await network.token() }),
      };
      expect(
        await page.evaluate(`fetch('/v1/session', ${JSON.stringify(signIn)}).then(({ ok }) => ok)`),
      ).toBe(true);
      await page.goto('/status-pages/new');
      await shows('This is a draft');
      expect(await page.locator('.page-group li').count()).toBe(0);
      await page.getByLabel('Add a monitor to Services').selectOption('checkout');
      await unfold(page, 'Components');
      await page.getByLabel('Add a component without a monitor').fill('Refunds');
      await page.keyboard.press('Enter');
      await unfold(page, 'Appearance');
      await page.getByLabel('Show response times').check();
      await unfold(page, 'Subscriptions');
      await page.getByLabel('Updates by Slack').check();
      await shows('Publishing shows visitors these monitors, with their past incidents: Checkout.');
      await review(page, 'customers-editor');
      await button('Save draft').click();
      await shows('as a draft');
      expect(await visit()).toBe(404);
      await page.goto('/status-pages/system-status');
      await button('Publish page').click();
      await shows('Saved System status.');
      expect(await visit()).toBe(200);
    });

    test.each([DESKTOP, PHONE])(
      '"Refunds are late" takes 3 clicks and a typo 2, at $width px',
      async (viewport) => {
        await page.setViewportSize(viewport);
        await page.goto('/');
        const declaring = await meter.measure('tell customers', async () => {
          await page.getByRole('link', { name: 'Declare incident' }).click();
          await page.locator('input:focus').waitFor();
          await page.keyboard.type('Refunds are late');
          await page.keyboard.press('Tab');
          await page.keyboard.type('Our bank is slow. **No money is lots**');
          await page.getByLabel('Refunds', { exact: true }).check();
          await button('Publish').click();
          await shows('View on status page');
        });
        const correcting = await meter.measure('correct a typo', async () => {
          await button('Edit update').click();
          await page.locator('textarea:focus').fill('Our bank is slow. **No money is lost.**');
          await button('Save changes').click();
          await shows(/Edited .* by/);
        });
        expect([declaring, correcting]).toEqual([3, 2]);
        await visit();
        expect(await visitor.locator('.now').textContent()).toMatch(
          /Refunds are late.*Affects: Refunds.*Investigating.*No money is lost\..*Edited.*Declared by the team/s,
        );
        if (viewport === PHONE) return;
        await button('Resolve').click();
        await button('Publish').click();
        await button('Write post-mortem').click();
        await button('Publish post-mortem').click();
        await page.locator('.status-updates b', { hasText: 'Post-mortem' }).waitFor();
        await review(page, 'customers-declared');
        await page.goto('/incidents/declare');
        await shows('Appears at once');
        await review(page, 'customers-declare');
      },
    );

    test('the phase of an update reaches the page, whatever the text', async () => {
      network.voteAll('checkout', 'down');
      await page.goto(`/incidents/${(await api.incidentOf('checkout', 'open')).id}`);
      await button('More actions').click();
      await button('Post update').click();
      await button('Identified').click();
      await page.getByRole('textbox', { name: 'Status update' }).fill('A disk is full.');
      await button('Publish').click();
      await button('Edit update').waitFor();
      await visit();
      expect(await visitor.locator('.now').textContent()).toMatch(/Identified.*A disk is full/s);
      await review(visitor, 'customers-public');
      await visitor.getByRole('link', { name: 'Refunds are late' }).last().click();
      await review(visitor, 'customers-public-incident');

      await page.goto('/status-pages');
      const ongoing = page.getByRole('list', { name: 'Ongoing incidents' }).getByRole('listitem');
      const outage = ongoing.filter({ hasText: 'is down' });
      await outage.getByRole('button', { name: 'Post update' }).click();
      expect(await ongoing.filter({ hasText: 'Refunds are late' }).count()).toBe(1);
      await button('Monitoring').click();
      await review(page, 'customers-ongoing');
      await button('Publish').click();
      await outage.getByText('Monitoring · since').waitFor();
      await page.goto('/');
      await page.getByRole('article', { name: 'Refunds are late' }).first().waitFor();
      await review(page, 'customers-overview');
    });

    test('an incident of yesterday is declared, and shows in the frame of a listed site', async () => {
      const yesterday = new Date(Date.now() - 86_400_000).toLocaleDateString('sv');
      await page.goto('/incidents/declare');
      await page.getByLabel('Title').fill('Invoices were missing');
      await page.getByText('Set an earlier time').click();
      await page.getByLabel('Began').fill(`${yesterday}T09:00`);
      await page.getByLabel('Ended').fill(`${yesterday}T11:00`);
      await shows('Subscribers are not notified');
      await review(page, 'customers-declare-past');
      await button('Publish').click();
      await shows('View on status page');

      let snippet = '';
      const site = await startHttpTarget((_request, response) => {
        response.writeHead(200, { 'content-type': 'text/html' }).end(snippet);
      });
      onTestFinished(() => site.close());
      const help = `http://127.0.0.1:${site.port}/help`;
      await page.goto('/status-pages/system-status');
      await page.getByText('Embed in another site').click();
      await page.getByLabel('Sites that may embed').fill(help);
      snippet = await page.locator('code', { hasText: '<iframe' }).innerText();
      await review(page, 'customers-embed');
      await button('Save page').click();
      await shows('Saved System status.');

      await visitor.goto(help);
      const frame = visitor.frameLocator('iframe');
      await frame.locator('li', { hasText: /Invoices were missing.*2 h$/ }).waitFor();
      const [form] = await Promise.all([
        visitor.waitForEvent('popup'),
        frame.getByText('Get updates').click(),
      ]);
      await shows('Subscribe in Slack', form);
      await form.close();
    });

    test('a table of subscribers is reviewed and added, and a badge is offered as Markdown', async () => {
      const smtp = await startSmtp();
      onTestFinished(smtp.close);
      await api.call('POST', '/v1/channels', { body: smtp.channel });
      const groups = [{ name: 'API', select: { groups: ['API'] } }];
      const body = {
        id: 'moved',
        title: 'Moved',
        groups,
        responseTimes: true,
        updates: { channel: 'mail' },
      };
      await api.call('PUT', '/v1/status-pages/moved', { body });
      await page.setViewportSize(DESKTOP);
      await page.goto('/status-pages/moved');
      await page.getByLabel('Badges of').selectOption('search');
      await page.getByLabel('Badge period').selectOption('1 year');
      const home = `${api.url}/status/moved/`;
      await shows(`[![Search uptime](${home}badges/search/uptime.svg?days=365)](${home})`);

      await unfold(page, 'Add subscribers');
      const buffer = Buffer.from(
        'Email;Components;News\nada@example.com;Search;yes\nben@;;yes\ncy@example.com;Blog;yes\ndee@example.com;;no',
      );
      await page
        .getByLabel('Table of subscribers')
        .setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer });
      await button('Review subscribers').click();
      await shows('a.csv:3: "ben@" is not an email address');
      await page.getByLabel('They have already agreed').check();
      expect(await button('Add 3 subscribers').isDisabled()).toBe(true);
      await page.getByLabel('A yes under “News” means').selectOption('consent');
      await review(page, 'customers-subscribers');
      await button('Add 2 subscribers').click();
      await shows('Added 1 subscriber.');
      await shows('a.csv:4: cy@example.com chose "Blog", which the page does not show');
      await shows(/ada@example.com only search \(confirmed by/);
      await api.call('DELETE', '/v1/status-pages/moved');
      await api.call('DELETE', '/v1/channels/mail');
    });

    test('a monitor says where it is public, before and after saving; and Arabic reads from the right', async () => {
      const groups = [
        { name: 'المتجر', select: { groups: ['API'] } },
        { name: 'المدفوعات', components: [{ id: 'refunds', name: 'المبالغ المستردة' }] },
        { name: 'الدعم', folded: true, components: [{ id: 'chat', name: 'المحادثة' }] },
      ];
      const body = {
        id: 'ar',
        title: 'حالة المتجر',
        language: 'ar',
        responseTimes: true,
        groups,
        updates: { webhooks: true },
      };
      await api.call('PUT', '/v1/status-pages/ar', { body });
      await page.goto('/monitors/new');
      await page.getByRole('button', { name: 'Heartbeat' }).click();
      await page.getByLabel('Name', { exact: true }).fill('Partner feed (internal)');
      await unfold(page, 'Group, labels');
      await page.getByLabel('Group', { exact: true }).fill('API');
      await shows(/Public on the status page.*once saved\. Subscribers are notified/);
      await page.goto('/monitors/search?tab=settings');
      await shows('Public on the status page');

      const declared = {
        page: 'ar',
        title: 'تأخر المبالغ المستردة',
        components: ['refunds'],
        text: 'نعمل مع **البنك** على حل المشكلة.',
      };
      await api.call('POST', '/v1/declared-incidents', { body: declared });
      await visitor.goto('/status/ar/');
      expect(await visitor.evaluate('getComputedStyle(document.body).direction')).toBe('rtl');
      await review(visitor, 'customers-arabic');
      expect(await visitor.locator('.group').getByText('المحادثة').isVisible()).toBe(false);
      await visitor.getByText('الدعم').click();
      expect(await visitor.locator('.group').getByText('المحادثة').isVisible()).toBe(true);
      await visitor.getByRole('link', { name: declared.title }).click();
      await review(visitor, 'customers-arabic-incident');
      await network.sql.rows(
        `insert into status_page_subscriber (secret, page, address) values ('s', 'ar', 'a@example.com')`,
      );
      await visitor.goto('/status/ar/confirm/s');
      await review(visitor, 'customers-arabic-confirm');
    });
  },
);
