/** An open page follows the server, keeps what is typed, and shows names in any script. */
// @module-tag scenario
import { join } from 'node:path';
import type { Channel } from '@trustmonitor/protocol';
import { freePort } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { joined } from '../../packages/coordinator/test/support/people.ts';
import { startReceiver } from '../support/receiver.ts';
import { review } from '../support/review-page.ts';
import { confirmReview } from '../support/review.ts';
import { openConsole } from './support/signed-in.ts';
import { visit } from './support/visit.ts';

const network = await testNetwork();
const httpPort = await freePort();
const url = `http://localhost:${httpPort}`;
await network.start({
  httpPort,
  publicUrl: url,
  rootKeyFile: join(network.keys.folder, 'root.pem'),
});
const { api } = network;
const token = await network.token();

async function send(method: string, path: string, body?: unknown): Promise<void> {
  const { status, text } = await api.call(method, path, { body });
  expect(status, text).toBeLessThan(300);
}

test('a new role, a deleted monitor and a removed region show without a reload', async ({
  skip,
}) => {
  await network.watch('shop');
  await send('POST', '/v1/regions', { id: 'typo' });
  const ben = await joined(api, 'ben@example.com', { role: 'viewer' });
  const { page, button } = await openConsole(skip, url, { cookie: ben.cookie });
  const becomes = (role: string) =>
    send('PUT', '/v1/users/ben@example.com/roles', { roles: [{ role }] });
  const edit = page.getByRole('link', { name: 'Edit', exact: true });
  await page.goto('/monitors/shop');
  let loads = 0;
  page.on('load', () => (loads += 1));
  await page.getByRole('link', { name: 'Checks', exact: true }).waitFor();
  expect(await edit.count()).toBe(0);
  await becomes('editor');
  await edit.waitFor();
  await becomes('viewer');
  await edit.waitFor({ state: 'detached' });
  await becomes('admin');
  await edit.waitFor();

  await button('More actions').click();
  await review(page, 'monitor-actions');
  await send('DELETE', '/v1/monitors/shop');
  await page
    .getByRole('heading', { name: /deleted/i })
    .first()
    .waitFor();
  expect(await edit.count()).toBe(0);

  await page.getByRole('link', { name: 'Regions', exact: true }).click();
  // Nothing polls for the tiles.
  const tile = page.locator('.tile', { hasText: 'typo' });
  await tile.waitFor();
  await send('DELETE', '/v1/regions/typo');
  await tile.waitFor({ state: 'detached' });
  await button('Settings of typo').waitFor({ state: 'detached' });

  await send('DELETE', '/v1/users/ben@example.com');
  await button('Sign out').waitFor({ state: 'detached' });
  expect(loads).toBe(0);
});

test('a pasted list survives a look at another page, and is not stored', async ({ skip }) => {
  const { page } = await openConsole(skip, url, { token });
  await page.goto('/import');
  const list = page.getByLabel('Or paste URLs');
  await list.fill('https://shop.example/ hunter2');
  await page.getByRole('link', { name: 'Regions', exact: true }).click();
  await list.waitFor({ state: 'detached' });
  await page.goBack();
  expect(await list.inputValue()).toBe('https://shop.example/ hunter2');
  expect(await page.evaluate('JSON.stringify(sessionStorage)')).not.toContain('hunter2');
});

test('an invitation and a new token survive a look at another page', async ({ skip }) => {
  const { page } = await openConsole(skip, url, { token });
  for (const [path, label] of [
    ['/people', 'Email'],
    ['/settings', 'Name'],
  ] as const) {
    await page.goto(path);
    const field = page.getByLabel(label, { exact: true });
    await field.fill('ci@example.com');
    await page.getByRole('link', { name: 'Regions', exact: true }).click();
    await field.waitFor({ state: 'detached' });
    await page.goBack();
    expect(await field.inputValue()).toBe('ci@example.com');
  }
});

test('the editor says why it cannot save, where a phone shows it', async ({ skip }) => {
  await network.watch('till');
  const eve = await joined(api, 'eve@example.com', { role: 'editor' });
  const { page, button } = await openConsole(skip, url, { cookie: eve.cookie });
  const becomes = (role: string) =>
    send('PUT', '/v1/users/eve@example.com/roles', { roles: [{ role }] });
  const [name, save] = [page.getByLabel('Name', { exact: true }), button('Save changes')];
  await page.goto('/monitors/till/edit');
  await name.fill('Kasse');
  await becomes('viewer');
  await page.getByText('Your role cannot change this monitor.').waitFor();
  expect(await save.isDisabled()).toBe(true);
  await becomes('editor');
  await send('DELETE', '/v1/monitors/till');
  await page.getByText('This monitor was deleted').waitFor();
  expect(await save.isDisabled()).toBe(true);
  await review(page, 'editor-deleted');

  await send('POST', '/v1/deleted-monitors/restore', { ids: ['till'] });
  await send('POST', '/v1/bulk', { ids: ['till'], action: 'move', group: 'Shop' });
  await page.setViewportSize({ width: 375, height: 600 });
  await name.scrollIntoViewIfNeeded();
  await save.click();
  const refusal = page.getByRole('alert').filter({ hasText: 'Someone has changed' });
  await refusal.waitFor();
  await expect.poll(async () => (await refusal.boundingBox())!.y).toBeLessThan(560);
  expect(await name.inputValue()).toBe('Kasse');
});

test('a deletion asks again if it has come to cost more, and its Undo waits', async ({ skip }) => {
  const ids = ['a', 'b', 'c', 'd', 'e', 'f'].map((letter) => `lab-${letter}`);
  for (const id of ids) await api.create(id, { enabled: false, group: 'Lab' });
  const { page, button, press } = await openConsole(skip, url, { token });
  await page.clock.install();
  await page.goto('/');
  await page.getByLabel('Select all in Lab').check();
  await press('Delete');
  await page.getByRole('alertdialog').waitFor();
  const groups = [{ name: 'Lab', select: { monitors: ['lab-a'] } }];
  await send('PUT', '/v1/status-pages/lab', { title: 'Lab', groups });
  expect(await confirmReview(page)).not.toContain('status page');
  await page.getByText('The consequences have changed').waitFor();
  await review(page, 'review-changed');
  expect(await confirmReview(page)).toContain('The status page lab no longer shows lab-a');

  await button('Undo').waitFor();
  await page.clock.fastForward(20_000);
  await press('Undo');
  await page.getByText('Restored 6 monitors.').waitFor();
});

test('a channel, a source and a region keep their names', async ({ skip }) => {
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  const { page, button, press } = await openConsole(skip, url, { token });
  await page.goto('/notifications');
  await page.getByLabel('Name', { exact: true }).fill('Дежурные');
  await page.getByLabel('URL', { exact: true }).fill(receiver.url);
  await review(page, 'names-channel');
  await page.locator('form button[type=submit].primary').first().click();
  await page.getByRole('region', { name: 'Дежурные' }).waitFor();
  expect(await api.get<Channel>('/v1/channels/webhook')).toMatchObject({ name: 'Дежурные' });
  expect(receiver.notifications[0]?.summary).toContain('A test of the channel Дежурные');
  await network.watch('cart', {}, 'down');
  const { data } = await api.get<{ data: { id: string }[] }>('/v1/alerts?monitor=cart');
  expect(await api.get(`/v1/alerts/${data[0]!.id}`)).toMatchObject({
    receivers: [{ channel: 'webhook', channelName: 'Дежурные' }],
  });
  await visit(page, `/incidents/${data[0]!.id}`);
  await page.getByText('Дежурные').filter({ visible: true }).first().waitFor();

  await visit(page, '/sources');
  await press('Add source');
  await page.getByLabel('Name', { exact: true }).fill('監視');
  await press('Create source');
  await button('Edit 監視').waitFor();
  expect(await api.get('/v1/sources/alertmanager')).toMatchObject({ name: '監視' });

  await visit(page, '/regions');
  await page.getByLabel('New region').fill('東京');
  await page.getByLabel('ID', { exact: true }).fill('東京');
  expect(await page.locator('input:invalid').count()).toBe(1);
  await page.getByLabel('ID', { exact: true }).fill('tokyo');
  await press('Add region');
  await review(page, 'names-region');
  await press('Add 東京');
  await press('Settings of 東京 (tokyo)');
  await page.getByText('Rename', { exact: true }).click();
  await page.getByLabel('Name', { exact: true }).fill('東京都');
  await press('Save name');
  await button('Settings of 東京都 (tokyo)').waitFor();
  await review(page, 'names-renamed');
  await send('DELETE', '/v1/regions/tokyo');
  await send('POST', '/v1/regions', { id: 'tokyo' });
  expect(await api.get('/v1/regions/tokyo')).not.toHaveProperty('name');
});
