/** Walks docs/tutorials/clients.md in a browser. With `TM_SCREENSHOTS=docs/images` it takes the guide's pictures. */
// @module-tag scenario
// @module-tag soak
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type {
  MaintenanceResource,
  NamedSlaResource,
  SilenceResource,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import type { List } from '../../packages/coordinator/test/support/api-client.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { runReporterAt } from '../../packages/coordinator/test/support/reporter.ts';
import { startSmtp } from '../../packages/coordinator/test/support/smtp.ts';
import { SCREENSHOTS, findChromium, startChromium } from '../support/chromium.ts';
import { startReceiver } from '../support/receiver.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { TaskMeter } from '../support/task-meter.ts';

const GUIDE = await readFile(new URL('../../docs/tutorials/clients.md', import.meta.url), 'utf8');
const LIST = /```csv\n(.*?)```/s.exec(GUIDE)![1]!;
const BAKERY = ['bakery-website', 'cake-orders', 'gift-cards'];
const LAW_FIRM = ['law-firm-website', 'case-portal'];
const OF_LAW_FIRM = /law.firm|case.portal|harlow/i;
const [CHANNEL, PAGE, OWNER] = ['bakery-slack', 'crumb-co-bakery', 'owner@crumb.example'];
const LAWYER = 'partner@harlow.example';
const HOUR_MS = 3_600_000;

const executablePath = findChromium();

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  "monitoring clients' sites",
  async () => {
    if (executablePath === null) return;
    // Its agents are scripted, and probe nothing.
    const network = await testNetwork();
    const httpPort = await freePort();
    await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
    const { api } = network;
    const servers = await Promise.all([
      startSmtp(),
      startReceiver(),
      startChromium(executablePath),
    ]);
    const [smtp, slack, browser] = servers;
    afterAll(() => Promise.all(servers.map((one) => one.close())));
    const context = await browser.newContext({ baseURL: api.url, viewport: DESKTOP });
    const meter = new TaskMeter();
    await meter.watch(context);
    const page = await context.newPage();
    await page.request.post('/v1/session', {
      data: { token: await network.token() },
      headers: { 'x-trustmonitor-console': '1', origin: api.url },
    });
    await api.call('PUT', '/v1/channels/mail', { body: smtp.channel });
    await api.call('PUT', '/v1/operator', { body: { name: 'Northwind Web' } });

    const dialog = page.getByRole('dialog');
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
    const list = async <T>(path: string) => (await api.get<List<T>>(`/v1/${path}`)).data;
    const listIds = async (path: string) => (await list<{ id: string }>(path)).map(({ id }) => id);
    const listParts = () => Promise.all(['channels', 'status-pages', 'slas'].map(listIds));
    /** A click in a field counts, although the keyboard could get there. */
    const type = async (label: string, text: string): Promise<void> => {
      await page.getByLabel(label).click();
      await page.getByLabel(label).fill(text);
    };
    const fillIn = async (): Promise<void> => {
      await type('URL', slack.url);
      await type('Title', 'Crumb & Co Bakery');
      await type('Recipients', OWNER);
    };
    const photograph = async (name: string, height = 860): Promise<void> => {
      if (SCREENSHOTS === '') return;
      const clip = { x: 0, y: 0, width: DESKTOP.width, height };
      await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`), clip });
    };
    let clicks = 0;

    test('a pasted list becomes a group for each client', async () => {
      for (const id of [...BAKERY, ...LAW_FIRM]) network.voteAll(id, 'up');
      await page.goto('/');
      clicks += await meter.measure('import the list', async () => {
        await page.getByRole('link', { name: /^Import/ }).click();
        await type('Or paste URLs', LIST);
        await press('Review list');
        await press('Import 5 monitors');
        await page.getByRole('link', { name: 'Open group Bakery' }).click();
      });
      await until('verdicts', async () =>
        (await list<{ state: string }>('uptime')).every(({ state }) => state === 'up'),
      );
      await shows('3 monitors');
      expect(await page.locator('main').innerText()).not.toMatch(OF_LAW_FIRM);
    });

    test('the dialog previews all three parts, without the other client', async () => {
      // The running month ends a few seconds ago.
      const month = new Date().toISOString().slice(0, 7);
      await until('a report', async () => {
        const report = await api.get<List<unknown>>(`/v1/reports?group=Bakery&month=${month}`);
        return report.data.length === BAKERY.length;
      });
      await press('Set up client');
      await fillIn();
      const frame = page.frameLocator('.client-preview iframe');
      await frame.getByRole('heading', { name: 'Crumb & Co Bakery' }).waitFor();
      await frame.getByText('Cake orders').waitFor();
      expect(await frame.locator('body').innerText()).not.toMatch(OF_LAW_FIRM);
      await review(page, 'clients-dialog');
      await photograph('client-set-up', DESKTOP.height);
      await press('Messages');
      await dialog.getByText(/^Bakery website is up again/).waitFor();
      await review(page, 'clients-messages');
      await press('Report');
      await frame.getByText('Cake orders').first().waitFor();
      expect(await frame.locator('body').innerText()).not.toMatch(OF_LAW_FIRM);
      await review(page, 'clients-report');
    });

    test('a fault in any part saves none', async () => {
      await dialog.getByLabel('Recipients').fill('no address');
      await press('Save client');
      await dialog.getByRole('alert').waitFor();
      expect(slack.received).toEqual([]);
      await dialog.getByLabel('Recipients').fill(OWNER);
      slack.answerWith(404);
      await press('Save client');
      await shows(/^Test not delivered: .*Nothing is saved/);
      expect(await listParts()).toEqual([['mail'], [], []]);
      slack.answerWith(200);
      await press('Cancel');
    });

    test('ten clicks lead from the list to a client who has all three', async () => {
      clicks += await meter.measure('set up the client', async () => {
        await press('Set up client');
        await fillIn();
        await press('Save client');
        await shows(`Emailed every month to ${OWNER}.`);
      });
      expect(clicks).toBe(10);
      expect(await listParts()).toEqual([[CHANNEL, 'mail'], [PAGE], ['bakery']]);
      expect(await page.getByRole('button', { name: 'Set up client' }).count()).toBe(0);
      expect((await api.call('GET', `/status/${PAGE}/`)).text).toContain('Cake orders');
      expect((await api.call('GET', '/status')).status).toBe(404);
      await page.goto('/clients');
      await page.getByRole('link', { name: 'Bakery' }).click();
      await shows('Cake orders');
      await shows('All monitors up');
      await review(page, 'clients-group');
      await photograph('client-page', 500);
    });

    test('the editor of status pages does the same for the other client', async () => {
      await page.goto('/status-pages/new');
      await page.getByLabel('Title').fill('Harlow Law');
      await page.getByLabel('Add a monitor to Services').selectOption({ label: 'All of Law firm' });
      await page.getByLabel('Visible to').selectOption({ label: 'Anyone' });
      await shows('Once published, it is listed at /status');
      await page.getByLabel('Visible to').selectOption({ label: 'Anyone with the link' });
      await review(page, 'clients-editor');
      await press('Publish page');
      await shows('Saved Harlow Law.');
      expect((await api.call('GET', '/status/harlow-law/')).text).toContain('Case portal');
      expect((await api.call('GET', '/status')).status).toBe(404);
    });

    test("the client's channel gets only its own outage", async () => {
      await network.trigger(['case-portal', 'cake-orders'], 'down');
      const heard = () => JSON.stringify(slack.received);
      await until('the outage', () => heard().includes('Cake orders is down'));
      await network.trigger(['case-portal', 'cake-orders'], 'up');
      await until('the recovery', () => heard().includes('is up again'));
      expect(heard()).not.toMatch(OF_LAW_FIRM);
    });

    test('silence, maintenance and pause act on the group', async () => {
      await page.goto('/groups/Bakery');
      await press('Silence');
      await press('Silence alerts');
      await page.getByRole('region', { name: 'Silences' }).waitFor();
      await press('Maintenance');
      await dialog.getByText(/^Matches 3 monitors/).waitFor();
      await review(page, 'clients-maintenance');
      await press('Start maintenance');
      await page.getByRole('region', { name: 'Maintenance' }).waitFor();
      const [silence] = await list<SilenceResource>('silences');
      const [window] = await list<MaintenanceResource>('maintenance');
      expect([silence?.match, window?.selector]).toEqual(Array(2).fill({ groups: ['Bakery'] }));
      const { from, until: end } = window!.schedule as { from: string; until: string };
      expect(Date.parse(end) - Date.parse(from)).toBe(HOUR_MS);

      const listPaused = async () =>
        (await list<{ id: string; enabled: boolean }>('monitors')).flatMap(({ id, enabled }) =>
          enabled ? [] : id,
        );
      await press('Pause group');
      await shows('All monitors paused');
      expect(await listPaused()).toEqual(BAKERY);
      await review(page, 'clients-paused');
      await press('Resume group');
      await expect.poll(listPaused).toEqual([]);
    });

    test('the first report is emailed when the month is over', async () => {
      const { next } = await api.get<NamedSlaResource>('/v1/slas/bakery');
      // By then nothing waits for agents that have been silent for the rest of the month.
      const endMs = Date.parse(next.to) + 48 * HOUR_MS;
      await runReporterAt(network, endMs);
      await runReporterAt(network, endMs + HOUR_MS);
      expect(await api.get('/v1/slas/bakery')).toMatchObject({
        next: { from: next.to, error: null },
        deliveries: [{ recipient: OWNER, error: null }],
      });
      expect(smtp.mails.filter(({ to }) => to.includes(OWNER)).map(({ text }) => text)).toEqual([
        expect.stringMatching(/Subject: Uptime of Bakery[^]*application\/pdf/),
      ]);
    });

    test('removing a client ends what is its own, and offers the last report', async () => {
      await api.call('POST', '/v1/slas', {
        body: {
          id: 'harlow',
          name: 'Harlow',
          selector: { groups: ['Law firm'] },
          email: { channel: 'mail', to: [LAWYER] },
        },
      });
      await page.goto('/groups/Law%20firm');
      await press('Remove client');
      await dialog
        .getByRole('region', { name: 'This goes' })
        .getByText('The status page harlow-law')
        .waitFor();
      await dialog.getByRole('region', { name: 'This stays' }).getByText('Case portal').waitFor();
      await dialog.getByLabel('Also delete its monitors').check();
      await dialog.getByRole('region', { name: 'This goes' }).getByText('Case portal').waitFor();
      expect(await dialog.innerText()).not.toContain('file');
      await review(page, 'clients-remove');
      await dialog.getByRole('button', { name: 'Remove client' }).click();
      await press(`Email to ${LAWYER}`);
      await shows(`Report sent to ${LAWYER}.`);
      await review(page, 'clients-removed');
      await press('Done');
      await page.getByRole('link', { name: 'Open last report of Law firm' }).waitFor();
      await photograph('client-list', 420);
      expect(await listParts()).toEqual([[CHANNEL, 'mail'], [PAGE], ['bakery']]);
      expect(await listIds('monitors')).toEqual(BAKERY);
      expect(smtp.mails.filter(({ to }) => to.includes(LAWYER)).map(({ text }) => text)).toEqual([
        expect.stringMatching(/Subject: Uptime of Law firm[^]*application\/pdf/),
      ]);
      await page.close();
    });
  },
);
