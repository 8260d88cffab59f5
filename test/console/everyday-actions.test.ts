/** Everyday actions in the console: check now, silence, maintenance, and a first rotation. */
import {
  HOUR_MS,
  type MaintenanceResource,
  type SilenceResource,
  type UserLink,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import type { List } from '../../packages/coordinator/test/support/api-client.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { confirmReview } from '../support/review.ts';

const executablePath = findChromium();

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  'everyday actions',
  async () => {
    if (executablePath === null) return;
    const network = await testNetwork();
    const httpPort = await freePort();
    await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
    const { api } = network;
    const browser = await startChromium(executablePath);
    afterAll(() => browser.close());
    const signIn = async (token: string) => {
      const context = await browser.newContext({ baseURL: api.url, viewport: DESKTOP });
      const headers = { 'x-trustmonitor-console': '1', origin: api.url };
      await context.request.post('/v1/session', { data: { token }, headers });
      return context.newPage();
    };
    const page = await signIn(await network.token());
    await network.watch('shop', { name: 'Shop' });
    await network.watch('wiki', { name: 'Wiki' });

    const dialog = page.getByRole('dialog');
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    const field = (label: string) => dialog.getByLabel(label, { exact: true });
    const list = async <T>(path: string) => (await api.get<List<T>>(`/v1/${path}`)).data;

    test('a monitor’s results are loading until they are read', async () => {
      let release = (): void => undefined;
      const released = new Promise<void>((resolve) => (release = resolve));
      await page.route('**/v1/monitors/shop/rounds*', (route) =>
        released.then(() => route.continue()),
      );
      onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }));
      await page.goto('/monitors/shop?tab=checks');
      const results = page.getByRole('region', { name: 'Latest results' });
      await results.getByText('loading…').first().waitFor();
      expect(await page.locator('main').innerText()).not.toMatch(/waiting for/i);
      release();
      await results.getByText(/^Checked/).waitFor();
    });

    test('Check now runs a round that counts, and shows its outcome', async () => {
      await page.goto('/monitors/wiki');
      await button('Check now').press('Enter');
      await page.getByText(/^Your check at .* passed in /).waitFor();
      await review(page, 'check-now');
      network.voteAll('wiki', 'down');
      await page.keyboard.press('Enter');
      await page.getByText(/^Your check at .* failed in /).waitFor();
      await api.incidentOf('wiki', 'open');
    });

    test('a paused monitor and a heartbeat are not checked', async () => {
      await api.create('old', { enabled: false });
      const body = { id: 'job', name: 'Job', type: 'heartbeat', heartbeat: { period: '1d' } };
      await api.call('POST', '/v1/monitors', { body });
      for (const id of ['old', 'job']) {
        const { status, text } = await api.call('POST', `/v1/monitors/${id}/check`);
        expect([status, text]).toEqual([409, expect.stringContaining('monitor.unchecked')]);
        await page.goto(`/monitors/${id}`);
        await button('Maintenance').waitFor();
        expect(await button('Check now').count()).toBe(0);
      }
    });

    test('a responder may silence a monitor, but not check it', async () => {
      const body = { name: 'responder', scopes: ['read', 'incidents:write'] };
      const { token } = (await api.call<{ token: string }>('POST', '/v1/tokens', { body })).body;
      const other = await signIn(token);
      onTestFinished(() => other.context().close());
      await other.goto('/monitors/shop');
      await other.getByRole('button', { name: 'Silence', exact: true }).waitFor();
      expect(await other.getByRole('button', { name: /Check now|Maintenance/ }).count()).toBe(0);
      const headers = { authorization: `Bearer ${token}` };
      expect((await api.call('POST', '/v1/monitors/shop/check', { headers })).status).toBe(403);
    });

    test('a monitor is silenced and maintained now, for an hour', async () => {
      await page.goto('/monitors/shop');
      await button('Silence').press('Enter');
      await dialog.getByText('Matches 1 monitor: Shop').waitFor();
      await page.keyboard.press('Escape');
      await button('Silence').and(page.locator(':focus')).press('Enter');
      await button('Silence alerts').click();
      await button('End silence').waitFor();
      await button('Maintenance').click();
      await review(page, 'monitor-maintenance');
      await button('Start maintenance').click();
      await page.getByText('In maintenance until').waitFor();
      await review(page, 'monitor-quiet');
      const [silence] = await list<SilenceResource>('silences');
      const [window] = await list<MaintenanceResource>('maintenance');
      expect([silence?.match, window?.selector]).toEqual(Array(2).fill({ monitors: ['shop'] }));
      const { from, until } = window!.schedule as { from: string; until: string };
      expect(Date.parse(until) - Date.parse(from)).toBe(HOUR_MS);
      await button('End silence').click();
      await confirmReview(page);
      await button('End silence').waitFor({ state: 'detached' });
    });

    test('the lists have no open form, and select every monitor only on request', async () => {
      await page.goto('/maintenance');
      await page.getByText('Planned maintenance').waitFor();
      expect(await page.locator('main form').count()).toBe(0);
      await review(page, 'quiet-lists');
      await button('Add maintenance').click();
      await button('Start maintenance').click();
      await dialog.getByRole('alert').getByText('Choose some monitors').waitFor();
      await field('Monitors').click();
      await dialog.getByRole('option', { name: 'Wiki' }).waitFor();
      await field('Monitors').fill('Wiki');
      await field('Starts').selectOption('later');
      await field('For').selectOption('until');
      await review(page, 'quiet-dialog');
      await button('Schedule maintenance').click();
      await page.getByRole('link', { name: 'Edit', exact: true }).click();
      await field('For').selectOption('4 hours');
      await button('Save changes').click();
      await dialog.waitFor({ state: 'detached' });
      const windows = await list<MaintenanceResource>('maintenance');
      const planned = windows.find(({ state }) => state === 'planned');
      expect([windows.length, planned?.selector]).toEqual([2, { monitors: ['wiki'] }]);
      const { from, until } = planned!.schedule as { from: string; until: string };
      expect(Date.parse(until) - Date.parse(from)).toBe(4 * HOUR_MS);

      await button('Add silence').click();
      await field('Monitors').fill('All monitors');
      await dialog.getByText(/^Matches 4 monitors/).waitFor();
      await button('Silence alerts').click();
      await dialog.waitFor({ state: 'detached' });
      expect(await list('silences?state=open')).toMatchObject([{ state: 'active' }]);
      expect((await list<SilenceResource>('silences?state=open'))[0]?.match).toEqual({});
    });

    test('a new rotation changes what its member is told about paging', async () => {
      const body = { email: 'sam@example.com', name: 'Sam', roles: [{ role: 'admin' }] };
      const { url } = (await api.call<UserLink>('POST', '/v1/users', { body })).body;
      const headers = { 'x-trustmonitor-console': '1', origin: api.url };
      const send = async (method: string, path: string, data: object) => {
        const answer = await page.request.fetch(path, { method, data, headers });
        expect(answer.ok(), await answer.text()).toBe(true);
      };
      const joining = { link: url.split('#join=')[1], password: 'a long enough password' };
      await send('POST', '/v1/session/join', { ...joining, trusted: true });
      const channel = { id: 'sam', type: 'webhook', url: `http://127.0.0.1:${await freePort()}` };
      // Without a shared channel, the admins are paged.
      await send('POST', '/v1/channels', { ...channel, id: 'team', url: `${channel.url}/team` });
      await send('POST', '/v1/on-call/me/channels', { by: 'channel', channel });
      await send('PUT', '/v1/on-call/me/paging', { pagedFor: 'routed' });
      await page.goto('/on-call');
      await page.getByText('Outages do not page you').waitFor();
      await button('Add rotation').click();
      await page.getByRole('checkbox', { name: 'Sam' }).check();
      await button('Create rotation').click();
      await page.getByText('You are paged for').waitFor();
    });
  },
);
