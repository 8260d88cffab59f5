/** An agency's second month in the console: sites move, clients share an outage, and one leaves. */
// @module-tag scenario
// @module-tag soak
import type { Channel, ClientResource, NamedSlaResource, StatusPage } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { failAt } from '../../packages/coordinator/test/support/fail-at.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { runOutage, visitorOf } from '../../packages/coordinator/test/support/visitor.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { unfold } from '../support/first-sight.ts';
import { startReceiver } from '../support/receiver.ts';
import { DESKTOP, review } from '../support/review-page.ts';

const executablePath = findChromium();

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  'clients in the console',
  async () => {
    if (executablePath === null) return;
    const network = await testNetwork();
    const httpPort = await freePort();
    await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
    const { api, sql } = network;
    const { write } = visitorOf(network);
    const [chat, browser] = await Promise.all([startReceiver(), startChromium(executablePath)]);
    afterAll(() => Promise.all([chat.close(), browser.close()]));
    const context = await browser.newContext({ baseURL: api.url, viewport: DESKTOP });
    const page = await context.newPage();
    await page.request.post('/v1/session', {
      data: { token: await network.token() },
      headers: { 'x-trustmonitor-console': '1', origin: api.url },
    });

    const dialog = page.getByRole('dialog');
    const press = (name: string | RegExp, within = page.locator('body')) =>
      within.getByRole('button', { name, exact: true }).click();
    const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
    const readClient = (id: string) => api.get<ClientResource>(`/v1/clients/${id}`);

    await network.watch('cakes', { name: 'Cake orders', group: 'Bakery', alerts: [] });
    await network.watch('deeds', { name: 'Deeds', group: 'Notary', alerts: [] });
    await network.watch('roses', { name: 'Roses', alerts: [] });
    await write('POST', '/v1/clients', { name: 'Notary', selector: { groups: ['Notary'] } });
    const select = { groups: ['Bakery'] };
    await write('POST', '/v1/status-pages', {
      id: 'crumb',
      title: 'Crumb',
      listed: false,
      showBlips: true,
      groups: [{ name: 'Sites', select }],
    });
    for (const id of ['cakes', 'roses']) await runOutage(network, id);

    async function addMonitor(name: string): Promise<void> {
      await press('Add monitors');
      await dialog.getByRole('combobox').fill(name);
      await dialog.getByRole('combobox').press('Enter');
      await press(`Add ${name}`, dialog);
    }

    test('a client without monitors is added and set up', async () => {
      await page.goto('/clients');
      await press('Add client');
      await dialog.getByLabel('Name').fill('Florist');
      await press('Add client', dialog);
      await shows('This client has no monitor');
      await press('Set up client');
      await dialog.getByLabel('URL').fill(chat.url);
      await page.frameLocator('.client-preview iframe').getByText('Florist').first().waitFor();
      await press('Save client');
      await shows('Set up Florist.');
      expect(await readClient('florist')).toMatchObject({
        channels: ['florist-slack'],
        statusPages: ['florist'],
      });
      await review(page, 'client-empty');
    });

    test('a first client gets the past of its monitor, and the confirmation says so', async () => {
      await addMonitor('Roses');
      await shows('on the status page Florist, with past incidents.');
      await review(page, 'client-add-monitors');
      await press(/and publish$/);
      await page.getByRole('link', { name: 'Roses' }).first().waitFor();
      await review(page, 'client-page');
    });

    test('a shared outage shows who has no update yet', async () => {
      const sites = ['cakes', 'roses', 'deeds'];
      await network.trigger(sites, failAt('192.0.2.7'));
      await until('one group', async () => (await sql.count('incident_group_member')) >= 3);
      await page.goto(`/incidents/${(await api.incidentOf('cakes', 'open')).id}/group`);
      const entry = (name: string) => page.getByRole('group', { name, exact: true });
      await press('Write update', entry('Crumb'));
      await shows('No update yet for Florist, Notary');
      await review(page, 'client-shared-outage');
      await press('Publish');
      await entry('Crumb').getByText('1 update.').waitFor();
      for (const name of ['Florist', 'Notary'])
        await entry(name).getByText('No update yet.').waitFor();
      await network.trigger(sites, 'up');
    });

    test('a hand-picked page loses a site that moves, which brings no past along', async () => {
      await page.goto('/status-pages/crumb');
      expect(await page.getByLabel('Client', { exact: true }).inputValue()).toBe('bakery');
      await press('Edit list');
      await review(page, 'client-page-editor');
      await press('Save page');
      await shows('Saved Crumb.');
      await shows('for Bakery');
      await review(page, 'client-status-pages');
      await page.goto('/clients/florist');
      await addMonitor('Cake orders');
      await shows('on the status page Florist, without the time with other clients.');
      await press(/and publish$/);
      await press('Change anyway');
      await expect.poll(async () => (await readClient('bakery')).monitors).toEqual([]);
      expect(await api.get<StatusPage>('/v1/status-pages/crumb')).toMatchObject({
        client: 'bakery',
        groups: [{ select: { monitors: ['cakes'] } }],
      });
      await page.goto('/status-pages/new');
      await page.getByLabel('Client', { exact: true }).selectOption('Florist');
      await page.getByLabel('Add a monitor to Services').selectOption('All of Florist');
      await shows('with their past incidents: Roses.');
      await shows('without their time with other clients: Cake orders.');
      await review(page, 'client-new-page');
    });

    test('the report of a moved site says why it is withheld, and leads to its client’s', async () => {
      const month = new Date().toISOString().slice(0, 7);
      await until('the move to be in the running month’s report', async () => {
        const path = `/v1/reports?client=florist&month=${month}`;
        return (await api.get<{ data: unknown[] }>(path)).data.length === 2;
      });
      await page.goto('/reports?monitor=cakes');
      await shows('it belonged to another client');
      expect(await page.getByRole('button', { name: 'Try again' }).count()).toBe(0);
      await review(page, 'client-withheld-report');
      await press('Open report of Florist');
      await page.frameLocator('iframe').getByText('Cake orders').first().waitFor();
      await page.getByLabel(/^Uptime below/).fill('99');
      await page.getByLabel('Credit (%)').fill('10');
      await press('Create SLA');
      await expect.poll(async () => (await readClient('florist')).slas).toEqual(['florist']);
      expect((await api.get<NamedSlaResource>('/v1/slas/florist')).monitors).toHaveLength(2);
      await review(page, 'client-report');
    });

    test('a monitor and a channel choose their client', async () => {
      await page.goto('/monitors/roses/edit');
      await unfold(page, 'Group, labels');
      await expect
        .poll(() => page.getByLabel('Client', { exact: true }).inputValue())
        .toBe('florist');
      await page.getByLabel('Client', { exact: true }).selectOption('Notary');
      expect(await page.getByLabel('Group', { exact: true }).inputValue()).toBe('Notary');
      await review(page, 'client-monitor-editor');
      await press('Save changes');
      await press('Change anyway');
      await expect.poll(async () => (await readClient('notary')).monitors).toContain('roses');

      await page.goto('/notifications?form=channel');
      await page.getByLabel('URL', { exact: true }).fill(chat.url);
      await page.getByLabel('Gets').selectOption('Only the outages of the client Notary');
      await review(page, 'client-channel');
      await page.locator('form').getByRole('button', { name: 'Add channel' }).click();
      await shows('for Notary');
      expect((await api.get<Channel>('/v1/channels/webhook')).client).toBe('notary');
    });

    test('a client whose last site has moved is renamed, removed, and keeps its last report', async () => {
      await page.goto('/clients');
      await shows('No monitors');
      await page.getByRole('link', { name: 'Bakery' }).click();
      await press('Rename client');
      await dialog.getByLabel('Name').fill('Crumb & Co');
      await press('Rename client', dialog);
      await page.getByRole('heading', { name: 'Crumb & Co' }).waitFor();
      await press('Remove client');
      await dialog.getByRole('region', { name: 'This goes' }).getByText('crumb').waitFor();
      await press('Remove client', dialog);
      await press('Done');
      expect((await api.call('GET', '/v1/status-pages/crumb')).status).toBe(404);
      await shows('Removed clients');
      await review(page, 'client-list');
      await page.getByRole('link', { name: 'Open last report of Crumb & Co' }).click();
      await page.frameLocator('iframe').getByText('Cake orders').first().waitFor();
      await review(page, 'client-last-report');
      await page.close();
    });
  },
);
