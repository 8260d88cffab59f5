/**
 * Performs common tasks in Chromium on the stack of `npm start`, and counts the clicks that the browser receives. Each
 * task's time leaves out reading and typing. Needs `chromium` and `sqlite3`.
 */
// @module-tag scenario
// @module-tag soak
import { exec, execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SignInCode } from '@trustmonitor/protocol';
import { createTestDatabase } from '@trustmonitor/testkit';
import type { Page } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { startSmtp } from '../../packages/coordinator/test/support/smtp.ts';
import { ApiClient } from '../support/api-client.ts';
import { SCREENSHOTS, findChromium, startChromium } from '../support/chromium.ts';
import { fillPages, pagesOf } from '../support/console-pages.ts';
import { startHosts } from '../support/many-hosts.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { DESKTOP, PHONE, expectInFirstScreen, review } from '../support/review-page.ts';
import { inventPast } from '../support/showcase.ts';
import { startStack } from '../support/stack.ts';
import { startTarget } from '../support/target.ts';
import { TaskMeter } from '../support/task-meter.ts';
import { unfold } from '../support/first-sight.ts';
import { IMPORTED, decodeQuotedPrintable, writeImport } from './support/tasks.ts';
import { visit } from './support/visit.ts';

const executablePath = findChromium();

describe('tasks in the console', async () => {
  if (executablePath === null) {
    test('in a browser', (context) => context.skip('there is no chromium here'));
    return;
  }
  const database = await createTestDatabase();
  const stack = await startStack('tasks', CLI, { DATABASE_URL: database.url });
  const api = new ApiClient(
    stack.url,
    (await readFile(stack.at('stack', 'admin.token'), 'utf8')).trim(),
  );
  const healthy = await startTarget('fine', 300);
  const servers = await Promise.all([startTarget(), startReceiver(), startSmtp()]);
  const [checkout, receiver, smtp] = servers;
  const browser = await startChromium(executablePath);
  const meter = new TaskMeter();
  const open = async (): Promise<Page> => {
    const context = await browser.newContext({
      baseURL: api.url,
      viewport: DESKTOP,
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    await meter.watch(context);
    return context.newPage();
  };
  const page = await open();
  const visitor = await open();
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
  const clipboard = () => page.evaluate<string>('navigator.clipboard.readText()');
  let incident = '';
  afterAll(async () => {
    process.stdout.write(meter.table);
    await browser.close();
    await stack.end();
    for (const server of [healthy, ...servers]) await server.close();
  });

  test('first monitor, and a tested channel; the demo does not hide them', async () => {
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`/#sign-in=${body.code}`);
    await shows('What do you want to monitor?');
    await review(page, 'first-run');
    for (const id of ['demo-order', 'demo-shop']) await api.call('DELETE', `/v1/monitors/${id}`);
    const clicks = await meter.measure('first monitor live in three regions', async () => {
      await page.goto('/');
      await page.getByLabel('URL').fill(healthy.url);
      await button('Create monitor').click();
      await page.locator('.lights .tone-up').nth(2).waitFor();
    });
    expect(clicks).toBe(1);
    await button(/^Slack/).click();
    await page.getByLabel('URL').fill(receiver.url);
    await button('Add channel').click();
    await button('Send test').click();
    await shows('Test delivered.');
    await review(page, 'first-channel');
    await button(/^Telegram/).click();
    await page.getByLabel('Bot token').waitFor();
  });

  test('import from Uptime Kuma', async () => {
    writeImport(stack.at('kuma.db'), healthy.url, checkout.url);
    const choose = async (): Promise<void> => {
      await page.getByRole('link', { name: 'Import' }).click();
      const [chooser] = await Promise.all([
        page.waitForEvent('filechooser'),
        page.getByLabel('Drop files').click(),
      ]);
      await chooser.setFiles(stack.at('kuma.db'));
      await shows('Up from 3 regions');
      await page.getByText('Testing…').first().waitFor({ state: 'detached' });
    };
    await visit(page, '/');
    await choose();
    await review(page, 'import-review');
    await visit(page, '/');
    const task = `test and import ${IMPORTED} monitors of Uptime Kuma`;
    const clicks = await meter.measure(task, async () => {
      await choose();
      await button(`Import ${IMPORTED} monitors`).click();
      await shows(`${IMPORTED + 1} monitors`);
    });
    expect(clicks).toBe(3);
    await inventPast(
      database.url,
      (await api.agents()).data.map(({ region }) => region),
    );
  });

  test('an outage: cause, silence, and the alert link on a phone', async () => {
    await api.call(
      'PATCH',
      '/v1/monitors/checkout',
      { interval: '5s', timeout: '5s' },
      { 'if-match': '*' },
    );
    checkout.fail('all');
    incident = (await until('an incident', async () => (await api.incidents('checkout')).data[0]))
      .id;
    const link = await until(
      'its alert',
      () => /http:\/\/[\w.:]+\/incidents\/[\w-]+/.exec(JSON.stringify(receiver.received))?.[0],
    );
    await page.setViewportSize(PHONE);
    await page.goto(link);
    await expectInFirstScreen(page, [button('Acknowledge')]);
    await page.locator('.picture .votes :is(.tone-down, .tone-partial)').nth(2).waitFor();
    await page.setViewportSize(DESKTOP);
    await meter.measure('why is it down?', () => page.goto('/').then(() => shows('HTTP 503')));
    // The list draws only the rows near the screen, and the group Shop is near its end.
    await page.locator('.monitor-row').first().waitFor();
    await page.evaluate('scrollTo(0, document.documentElement.scrollHeight)');
    const silence = async (): Promise<void> => {
      await button('Silence Checkout').click();
      await button(/^1 hour/).click();
      await shows('Undo');
    };
    expect(await meter.measure('silence for an hour', silence)).toBe(2);
    await button('Undo').click();
    await button('Acknowledge').click();
    await button('Post update').click();
    await shows('There is no status page yet');
    await button('Identified').click();
    await button('Publish').click();
    await shows('Update saved.');
    await fillPages(api, 'checkout', receiver.url);
  });

  test('proof for a customer', async () => {
    await api.evidence(incident);
    await visit(page, `/incidents/${incident}`);
    const clicks = await meter.measure(
      'share the evidence, and the customer sees it verified',
      async () => {
        await button('Share evidence').click();
        await page.locator('.revealed dd', { hasText: '127.0.0.1' }).first().waitFor();
        await button('Create link').click();
        await shows('Link to the evidence copied.');
        await visitor.goto(await clipboard());
        await visitor
          .getByText(/has been down since/)
          .first()
          .waitFor();
      },
    );
    expect(clicks).toBe(2);
    await visitor.goto('about:blank');
  });

  test('charts as PNG and CSV', async () => {
    await api.untilTimed('cart', ['eu-west']);
    for (const [path, chart, row] of [
      ['/monitors/cart?split=regions', 'response time', /Z(?=,*[\d.])(?:,[\d.]*){3}\r\n/],
      ['/monitors/cart?tab=regions', 'history', /Z,up,up,up,up\r\n/],
      [`/incidents/${incident}`, 'incident', /Z,eu-west,up,[\d.]*\r\n/],
    ] as const) {
      await visit(page, path);
      if (chart === 'response time') await page.locator('.chart canvas').waitFor();
      if (chart === 'history') await page.getByRole('img', { name: /^Quorum: .*up in/ }).waitFor();
      const download = async (name: string): Promise<Buffer> => {
        const group = page.getByRole('group', { name: new RegExp(`^Download .*${chart}`) });
        const started = page.waitForEvent('download');
        await group.getByText(name).click();
        const file = await started;
        if (SCREENSHOTS !== '') await file.saveAs(join(SCREENSHOTS, file.suggestedFilename()));
        return readFile(await file.path());
      };
      expect(String(await download('CSV'))).toMatch(row);
      expect((await download('PNG')).toString('latin1', 1, 4)).toBe('PNG');
    }
  });

  test('a private status page, by password and by sign-in', async () => {
    await api.call('POST', '/v1/channels', smtp.channel);
    await visit(page, '/status-pages/new');
    await page.getByLabel('Visible to').selectOption('password');
    await page.getByLabel('Password', { exact: true }).fill('correct horse');
    await unfold(page, 'Subscriptions');
    await page.getByLabel('Updates by email').selectOption('mail');
    await page.getByLabel('Updates by Slack').check();
    await page.getByLabel('Add a monitor to Services').selectOption('checkout');
    await button('Publish page').click();
    await shows('Saved System status.');
    await visitor.goto('/status/system-status/');
    await review(visitor, 'status-password');
    await visitor.getByLabel('Password').fill('correct horse');
    await visitor.getByRole('button').click();
    await visitor.getByRole('status').getByText('Checkout is down').waitFor();
    await review(visitor, 'status');
    await visitor.getByRole('link', { name: 'Get updates' }).click();
    await visitor.getByLabel('Email').fill('ada@example.com');
    await review(visitor, 'status-subscribe');
    await visitor.getByRole('button', { name: 'Subscribe by email' }).click();
    await visitor.getByText('One more step').waitFor();
    await visit(page, '/status-pages/system-status');
    await shows('ada@example.com');
    await page.getByLabel('Visible to').selectOption('sign-in');
    await button('Save page').click();
    await shows('Saved System status.');
    await visitor.goto(`/status/system-status/incidents/${incident}.html`);
    await visitor.getByLabel('API token').fill(api.token);
    await visitor.getByRole('button', { name: 'Sign in' }).click();
    await visitor.getByRole('heading', { name: 'Checkout is down' }).waitFor();
    await review(visitor, 'status-incident');
  });

  test('the weekly digest', async () => {
    await visit(page, '/notifications');
    await page.getByLabel('Recipients').fill('team@example.com');
    await button('Save digest').click();
    const { text } = await until('the digest', () =>
      smtp.mails.find(({ to }) => to.includes('team@example.com')),
    );
    await visitor.goto('about:blank');
    await visitor.setContent(/<!doctype[^]*<\/html>/.exec(decodeQuotedPrintable(text))![0]);
    await review(visitor, 'digest');
  });

  test('a heartbeat, the palette, and a silence by name', async () => {
    await api.call('POST', '/v1/monitors', {
      name: 'Nightly backup',
      type: 'heartbeat',
      heartbeat: { period: '1d' },
    });
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox', { name: 'Command' }).fill('nightly');
    await page.getByRole('listbox').getByRole('option', { name: 'Nightly backup' }).click();
    await shows('Waiting for the first ping');
    await fetch(await page.locator('.heartbeat code').first().innerText());
    await shows('Last ping');
    const times = {
      from: new Date().toISOString(),
      until: new Date(Date.now() + 3_600_000).toISOString(),
    };
    await api.call('POST', '/v1/maintenance', {
      id: 'wiki',
      selector: { monitors: ['wiki'] },
      reason: 'Upgrade',
      ...times,
    });
    await visit(page, '/maintenance');
    await shows(/^Ends .*\d [A-Z]{3}/);
    await button('Add silence').click();
    const form = page.getByRole('dialog', { name: 'Add silence' });
    await form.getByLabel('Reason').fill('New disks');
    await button('Silence alerts').click();
    await form.getByRole('alert').waitFor();
    await form.getByLabel('Monitors', { exact: true }).fill('Nightly backup');
    await shows('Matches 1 monitor: Nightly backup');
    expect(await form.getByRole('alert').count()).toBe(0);
  });

  test.each([
    ...pagesOf({ monitor: 'checkout', incident: 'ID' }),
    ['import', '/import'],
    ['wall', '/wall'],
    ['status-pages', '/status-pages'],
  ] as const)('the page %s', { tags: 'long' }, async (name, path) => {
    await page.goto(path.replace('ID', incident));
    await review(page, name);
  });

  test('the proof of a past outage says how long it lasted', async () => {
    checkout.fail([]);
    await until('the recovery', async () => (await api.incident(incident)).resolvedAt);
    await api.evidence(incident);
    await visit(page, `/incidents/${incident}/evidence`);
    await shows(/ was down for \d/);
  });

  test('an agent joins', { tags: 'long' }, async () => {
    await page.goto('/regions');
    const clicks = await meter.measure('let an agent join', async () => {
      await button(/^eu-west/).click();
      await button('Copy: the install command').click();
      await shows('Copied');
      // Into the test's folder, where the installer runs the agent in the background.
      const env = { PATH: process.env['PATH'], TM_ROOT: stack.at('machine'), TM_AGENT: 'eu-2' };
      // Its own settings, because the default canaries are on the internet.
      await mkdir(stack.at('machine/etc/trustmonitor'), { recursive: true });
      await writeFile(stack.at('machine/etc/trustmonitor/agent.env'), '');
      const command = stack.at('machine/usr/local/bin/trustmonitor-agent');
      onTestFinished(async () => {
        await promisify(execFile)(command, ['stop'], { env });
      });
      await promisify(exec)((await clipboard()).replace('sudo ', ''), { env });
      await shows('eu-2 is online');
    });
    expect(clicks).toBe(2);
    await review(page, 'add-agent');
  });

  test('an overview of 5,000 monitors', { tags: 'long' }, async () => {
    const openOverview = async (count: number): Promise<void> => {
      for (let run = 1; run <= 3; run++) {
        await page.goto('about:blank');
        await meter.measure(`open the overview with ${count} monitors`, async () => {
          await page.goto('/');
          await page.waitForFunction(
            () =>
              (globalThis as unknown as Rendered).document.querySelector('.monitor-row') !== null,
          );
        });
        await shows(`${count} monitors`);
      }
    };
    await openOverview(42);
    const urls = await startHosts(50);
    const monitors = Array.from({ length: 4_958 }, (_, i) => ({
      name: `Service ${i}`,
      group: `Team ${i % urls.length}`,
      url: urls[i % urls.length],
      interval: '1d',
    }));
    expect((await api.call('POST', '/v1/apply', { monitors })).status).toBe(200);
    await until(
      'their first results',
      async () =>
        (await api.call<{ total: number }>('GET', '/v1/uptime?state=pending')).body.total === 0 ||
        null,
      undefined,
      3_000,
    );
    await openOverview(5_000);
    expect(await page.locator('*').count()).toBeLessThan(2_000);
  });

  test('the wall stops being green when the server is gone', async () => {
    await page.goto('/wall?group=Shop');
    await page.locator('.wall li.tone-up').first().waitFor();
    await stack.process.end('SIGINT');
    await shows('Disconnected');
    expect(await page.locator('.wall .tone-up').count()).toBe(0);
  });
});

interface Rendered {
  readonly document: { querySelector(selector: string): unknown };
}
