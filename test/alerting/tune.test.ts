/** A noisy monitor is tuned, and edits are tried on its past, in a real browser and on the command line. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { DESKTOP, review } from '../support/review-page.ts';

const chromium = findChromium();

describe.skipIf(because('it needs chromium', chromium === null))('a noisy monitor', async () => {
  if (chromium === null) return;
  const { api } = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });
  let isDown = false;
  const server = createServer((request, response) => {
    const status = isDown && request.url === '/search' ? 502 : 200;
    request.resume().on('end', () => response.writeHead(status).end('{}'));
  });
  const url = `http://127.0.0.1:${await freePort()}`;
  await once(server.listen(Number(new URL(url).port), '127.0.0.1'), 'listening');
  const browser = await startChromium(chromium);
  const page = await (await browser.newContext({ baseURL: api.url, viewport: DESKTOP })).newPage();
  afterAll(async () => {
    await browser.close();
    server.close();
  });
  const headers = { 'x-trustmonitor-console': '1', origin: api.url };
  await page.request.post('/v1/session', { data: { token: api.token }, headers });

  const search = {
    id: 'search',
    name: 'Search',
    url: `${url}/search`,
    interval: '1s',
    timeout: '1s',
    retries: 0,
    confirm: { after: '0s' },
  };
  const question = () => page.getByLabel('Page when it has failed for');
  async function run(...words: string[]): Promise<string> {
    const env = { ...process.env, TM_URL: api.url, TM_TOKEN: api.token };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [CLI, ...words], {
      env,
    });
    return stdout + stderr;
  }

  beforeAll(async () => {
    await api.call('PUT', '/v1/channels/phone', { id: 'phone', type: 'ntfy', topic: 'ops', url });
    await api.call('PUT', '/v1/routing', { groupInterval: '0s' });
    await api.call('PUT', '/v1/monitors/search', search);
    await until('a verdict', async () => (await api.monitor('search')).verdict === 'up');
    for (const fails of [true, false, true, false, true, false]) {
      isDown = fails;
      await until(
        'the incident to follow',
        async () => ((await api.monitor('search')).openIncident !== null) === fails,
      );
    }
  });

  test('the command line tries an edit, and suggests one', async () => {
    const tried = await run('monitors', 'edit', 'search', 'confirm.after=1m', '--dry-run');
    expect(tried).toMatch(
      /no pages instead of \d\.\nThese outages would not have paged:\n {2}.* search /,
    );
    const tuned = await run('monitors', 'tune', 'Search');
    expect(tuned).toMatch(/To apply it: .+ monitors edit search confirm\.after=\d+s/);
    expect((await api.monitor('search')).revision).toBe(1);
  });

  test('the editors try what is typed', async () => {
    const tried = page.getByRole('group', { name: 'Tried on the past' });
    await page.goto('/monitors/search/edit');
    await question().fill('90s');
    await page
      .getByText('An outage is reported 1 min 30 s to 1 min 35 s after it begins.')
      .waitFor();
    await tried.getByText(/no pages instead of \d/).waitFor();
    await tried.getByText(/outages would not have paged/).click();
    await review(page, 'replay-editor');

    await page.goto('/notifications?form=routing');
    await page.getByText('YAML', { exact: true }).click();
    await page.getByLabel('Routes (YAML)').fill('groupWait: 2s');
    await tried.getByText(/In the last/).waitFor();
    await review(page, 'replay-routing');
  });

  test('a monitor from a file gets the lines to paste', async () => {
    await api.call('POST', '/v1/apply', { owner: 'shop', takeOver: true, monitors: [search] });
    await page.goto('/monitors/search');
    await page.getByRole('button', { name: 'Tune Search' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText(/confirm:\s+rounds: 2\s+after: \d+s/).waitFor();
    expect(await dialog.getByRole('button', { name: 'Save changes' }).count()).toBe(0);
    await review(page, 'tune-file');
    await api.call('POST', '/v1/apply', { owner: 'import', takeOver: true, monitors: [search] });
  });

  test('Tune changes nothing until it is saved', async () => {
    await page.goto('/alerts/review');
    await page.getByRole('button', { name: 'Tune Search' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText(/instead of \d/).waitFor();
    await review(page, 'tune');
    await question().fill('soon');
    await dialog.getByRole('alert').waitFor();
    await question().fill('45s');
    await dialog.getByText(/reported 45 s to 50 s/).waitFor();
    expect((await api.monitor('search')).policy.confirmAfterMs).toBe(0);
    await dialog.getByRole('button', { name: 'Save changes' }).click();
    await page.getByText('Monitor saved.').waitFor();
    expect((await api.monitor('search')).policy).toMatchObject({
      confirmRounds: 2,
      confirmAfterMs: 45_000,
    });
  });
});
