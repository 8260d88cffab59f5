/** The pages that name or offer monitors find a monitor among many, and never load them all. */
// @module-tag soak
import { expect, test } from 'vitest';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { openConsole } from './support/signed-in.ts';

const COUNT = 2_000;
const network = await testNetwork();
await network.start();
const { api } = network;

test('the last of many monitors is picked and found', async ({ skip }) => {
  const common = { url: 'https://shop.example/', enabled: false };
  const monitors = [
    ...Array.from({ length: COUNT }, (_, i) => ({ ...common, name: `Site ${i}`, group: 'Sites' })),
    { ...common, id: 'last', name: 'Zebra crossing', group: 'Zoo' },
  ];
  expect((await api.call('POST', '/v1/apply', { body: { owner: 'many', monitors } })).status).toBe(
    200,
  );
  const { page, press } = await openConsole(skip, api.url, { token: await network.token() });
  const sizes: Promise<number>[] = [];
  page.on('response', (response) => {
    if (!response.url().includes('/v1/uptime')) return;
    // A page that is left may drop its response.
    sizes.push(
      response.json().then(
        ({ data }: { data: unknown[] }) => data.length,
        () => 0,
      ),
    );
  });

  await page.goto('/groups/Zoo');
  await page.getByLabel('Select Zebra crossing').waitFor();

  await page.goto('/monitors/site-7/edit');
  await page.getByText('Dependencies', { exact: true }).click();
  await page.getByLabel('Depends on').fill('zebra');
  await page.getByRole('option', { name: 'Zebra crossing' }).click();
  await press('Save changes');
  await page.waitForURL('**/monitors/site-7');
  expect(await api.get('/v1/monitors/site-7')).toMatchObject({ spec: { dependsOn: ['last'] } });

  await page.keyboard.press('Control+k');
  await page.getByRole('combobox', { name: 'Command' }).fill('resu zebra');
  await page.getByRole('option', { name: 'Resume Zebra crossing' }).waitFor();
  await page.getByRole('combobox', { name: 'Command' }).fill('zebra');
  await page
    .getByRole('option', { name: /Zebra crossing/ })
    .first()
    .click();
  await page.waitForURL('**/monitors/last');

  await page.goto('/reports');
  await page.getByLabel('Find a monitor').fill('zebra');
  await page.getByLabel('Monitor or group').selectOption('Zebra crossing');
  await page.getByLabel('Find a monitor').fill('');
  await page.reload();
  await page
    .locator('option:checked', { hasText: 'Zebra crossing' })
    .waitFor({ state: 'attached' });

  await page.goto('/notifications?form=routing');
  await page.getByLabel('Find a monitor').fill('zebra');
  await expect.poll(() => page.getByLabel('If the monitor').inputValue()).toBe('last');

  await api.call('PUT', '/v1/clients/acme', { body: { name: 'Acme' } });
  await page.goto('/clients/acme');
  await press('Add monitors');
  await page.getByRole('combobox', { name: 'Monitors' }).fill('zebra');
  await page.getByRole('option', { name: 'Zebra crossing' }).click();
  await page.getByRole('dialog').getByRole('checkbox').check();
  await page.getByRole('dialog').getByRole('button', { name: /^Add/ }).click();
  await page.getByText('All monitors paused · 1 monitor').waitFor();

  // Status pages omit paused monitors, and a heartbeat probes nothing.
  const job = { name: 'Zoo feeding', group: 'Zoo', type: 'heartbeat', heartbeat: { period: '1h' } };
  expect((await api.call('PUT', '/v1/monitors/feeding', { body: job })).status).toBe(200);
  await page.goto('/status-pages/new');
  await page.getByLabel('Find a monitor').fill('feeding');
  await page.getByLabel('Add a monitor to Services').selectOption('Zoo feeding');
  await page.getByLabel('Find a monitor').fill('');
  await press('Save draft');
  await page.waitForURL('**/status-pages');
  await page.goto('/status-pages/system-status');
  await page.locator('.page-member summary', { hasText: 'Zoo feeding' }).waitFor();
  expect(Math.max(...(await Promise.all(sizes)))).toBeLessThanOrEqual(200);

  // This page loads all that are not up, which here are all.
  await page.goto('/clients');
  await page.getByText('All monitors paused · 1 monitor').waitFor();
});
