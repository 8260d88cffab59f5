/**
 * The console's forms in a real browser with stubbed responses: checks the requests, and that no
 * edits are lost. See console.test.ts for the console on a real stack.
 */
import { readFile } from 'node:fs/promises';
import { extname, join, resolve } from 'node:path';
import { completeMonitor, monitorInputParser, type MonitorInput } from '@trustmonitor/protocol';
import type { Browser, Page, Route } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { unfold } from '../support/first-sight.ts';

const executablePath = findChromium();
const ROOT = resolve(import.meta.dirname, '../..');
const SITE = join(ROOT, 'packages/console/dist');
const ORIGIN = 'http://console.test';
/** Allows for a busy machine. */

interface Sent {
  readonly method: string;
  readonly path: string;
  readonly ifMatch: string | undefined;
  readonly body: unknown;
}

interface Answer {
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

describe('a form', () => {
  if (executablePath === null) {
    test('in a browser', (context) => context.skip('there is no chromium here'));
    return;
  }
  let browser: Browser;
  let page: Page;
  const sent: Sent[] = [];
  /** The validation error to return for the next write. */
  let refusal: { readonly pointer: string; readonly detail: string } | null = null;
  /** Stubbed responses by path. */
  const answers = new Map<string, () => Answer>();
  const monitor = {
    revision: 1,
    written: { id: 'shop', name: 'Shop', url: 'https://one.example' },
  };

  beforeAll(async () => {
    browser = await startChromium(executablePath);
    const context = await browser.newContext({ baseURL: ORIGIN });
    page = await context.newPage();
    await page.route('**/*', (route) => answer(route));
  });
  afterAll(() => browser.close());
  beforeEach(() => {
    sent.splice(0);
    answers.clear();
    answers.set('/v1/session', () => ({ body: SESSION }));
    answers.set('/v1/monitors/shop', () => ({ body: { id: 'shop', revision: monitor.revision } }));
    // Every revision returns the latest definition.
    answers.set('/v1/monitors/shop/revisions', () => ({
      body: { definition: completeMonitor(monitor.written) },
    }));
  });

  async function answer(route: Route): Promise<void> {
    const request = route.request();
    const { pathname } = new URL(request.url());
    if (pathname === '/v1/events') return route.abort();
    if (!/^\/(v1|\.well-known)\//.test(pathname)) return route.fulfill(await fileOf(pathname));
    // Questions, which the form asks at any time.
    if (pathname === '/v1/public-places') return route.fulfill({ json: { places: [] } });
    if (pathname === '/v1/public-monitors')
      return route.fulfill({ json: { client: null, shown: [], revealed: [] } });
    if (pathname === '/v1/silences/preview')
      return route.fulfill({ json: { dependents: [], ofOtherTeams: false } });
    if (pathname === '/v1/routing/preview')
      return route.fulfill({ json: { notRaised: null, recipients: [] } });
    if (request.method() !== 'GET') {
      const body: unknown = request.postDataJSON();
      const ifMatch = await request.headerValue('if-match');
      sent.push({ method: request.method(), path: pathname, ifMatch: ifMatch ?? undefined, body });
      if (refusal !== null) {
        const problem = { detail: 'The monitor is not valid.', code: 'input.invalid' };
        return route.fulfill({ status: 400, json: { ...problem, errors: [refusal] } });
      }
      // This id leads to a "not found" page, which is enough for these tests.
      return route.fulfill({ json: { id: 'saved' } });
    }
    const known = answers.get(pathname.replace(/\/revisions\/\d+$/, '/revisions'));
    if (known === undefined) return route.fulfill({ status: 404, json: {} });
    const { body, headers = {} } = known();
    return route.fulfill({ json: body, headers });
  }

  /** Navigates without a reload, because stale cached state is what is being tested. */
  const go = (path: string) =>
    page.evaluate(
      `history.pushState(null, '', ${JSON.stringify(path)}); dispatchEvent(new Event('console:navigated'))`,
    );
  const yaml = async () => {
    await page.getByRole('button', { name: 'YAML' }).click();
    const text = await page.getByLabel('Monitor (YAML)').innerText();
    await page.getByRole('button', { name: 'Form' }).click();
    return text;
  };
  const last = () => sent.at(-1)!;

  test('edits the current revision and saves with If-Match', async () => {
    await page.goto('/monitors/shop/edit');
    await page.getByLabel('URL').fill('https://two.example');
    await page.getByRole('button', { name: 'Save changes' }).click();
    await page.waitForURL('**/monitors/saved');
    expect(last()).toMatchObject({ ifMatch: '"1"', body: { url: 'https://two.example' } });
    Object.assign(monitor, {
      revision: 2,
      written: { ...monitor.written, url: 'https://two.example' },
    });
    await go('/monitors/shop/edit');
    expect(await page.getByLabel('URL').inputValue()).toBe('https://two.example');
    await unfold(page, 'Group, labels');
    await page.getByLabel('Group').fill('Web');
    await page.getByRole('button', { name: 'Save changes' }).click();
    await page.waitForURL('**/monitors/saved');
    expect(last()).toMatchObject({
      ifMatch: '"2"',
      method: 'PUT',
      body: { url: 'https://two.example', group: 'Web' },
    });
  });

  test('keeps the clone and edit forms separate', async () => {
    for (const path of [
      '/monitors/new?from=shop',
      '/monitors/shop/edit',
      '/monitors/new?from=shop',
    ]) {
      await go(path);
      const isCopy = path.includes('new');
      await page.getByRole('heading', { name: isCopy ? 'Add monitor' : 'Edit' }).waitFor();
      const name = isCopy ? 'Shop (copy)' : 'Shop';
      expect([path, await page.getByLabel('Name').inputValue()]).toEqual([path, name]);
      expect([path, (await yaml()).includes('id: shop')]).toEqual([path, !isCopy]);
      await page.getByRole('button', { name: isCopy ? 'Create monitor' : 'Save changes' }).click();
      await page.waitForURL('**/monitors/saved');
      expect(last().method).toBe(isCopy ? 'POST' : 'PUT');
      expect((last().body as MonitorInput).id).toBe(isCopy ? undefined : 'shop');
    }
  });

  test('creates a valid heartbeat monitor', async () => {
    await go('/monitors/new');
    await page.getByRole('button', { name: 'Heartbeat' }).click();
    await page.getByLabel('Name').fill('Backup');
    await page.getByLabel('Expected every').fill('1d');
    for (const label of ['Quorum', 'Regions', 'URL', 'Host']) {
      expect([label, await page.getByLabel(label, { exact: true }).count()]).toEqual([label, 0]);
    }
    await page.getByRole('button', { name: 'Create monitor' }).click();
    await page.waitForURL('**/monitors/saved');
    const { check } = completeMonitor(monitorInputParser.parse(last().body));
    expect(check).toMatchObject({ type: 'heartbeat', heartbeat: { periodMs: 86_400_000 } });
  });

  test('shows an error next to its field until it is corrected', async () => {
    await go('/monitors/new');
    await page.getByLabel('URL').fill('https://x.example');
    await page.getByLabel('Name').fill('X');
    refusal = { pointer: '/url', detail: 'no such host' };
    await page.getByRole('button', { name: 'Create monitor' }).click();
    const beside = page.locator('.field', { has: page.getByLabel('URL') });
    await beside.getByText('no such host').waitFor();
    refusal = null;
    await page.getByLabel('URL').fill('https://y.example');
    await beside.getByText('no such host').waitFor({ state: 'detached' });
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  test('updates a channel with If-Match, without resending its secret', async () => {
    const stored = { id: 'ops', type: 'slack', url: { secretRef: 'url' } };
    answers.set('/v1/channels', () => ({ body: { data: [stored], nextCursor: null } }));
    answers.set('/v1/channels/ops', () => ({ body: stored, headers: { etag: '"seen"' } }));
    await go('/notifications');
    const section = page.getByRole('region', { name: 'ops' });
    await section.getByRole('button', { name: 'ops' }).click();
    await section.getByRole('button', { name: 'Edit' }).click();
    expect(await section.getByLabel('URL').getAttribute('type')).toBe('password');
    await section.getByRole('button', { name: 'Save', exact: true }).click();
    await section.getByLabel('URL').waitFor({ state: 'detached' });
    expect(last()).toEqual({
      method: 'PUT',
      path: '/v1/channels/ops',
      ifMatch: '"seen"',
      body: stored,
    });
  });

  test('schedules a recurring window, then closes its dialog', async () => {
    answers.set('/v1/maintenance', () => ({ body: { data: [], nextCursor: null } }));
    await go('/maintenance');
    await page.getByRole('button', { name: 'Add maintenance' }).click();
    const form = page.getByRole('dialog', { name: 'Add maintenance' });
    await form.getByLabel('Repeats').selectOption('cron');
    await form.getByLabel('Cron').fill('0 3 * * *');
    await form.getByLabel('Duration').fill('1h');
    await form.getByLabel('Time zone').selectOption('Europe/Berlin');
    await form.getByLabel('Public description').fill('backups');
    await unfold(page, 'Select by group or label');
    await form.getByLabel('Labels').fill('team=data');
    await form.getByRole('button', { name: 'Schedule maintenance' }).click();
    await form.waitFor({ state: 'detached' });
    expect(last().body).toEqual({
      id: 'backups',
      reason: 'backups',
      uptime: 'excluded',
      cron: '0 3 * * *',
      duration: '1h',
      timezone: 'Europe/Berlin',
      selector: { labels: { team: 'data' } },
    });
  });

  test('keeps the filter when loading more audit entries', async () => {
    const entries = Array.from({ length: 50 }, (_, i) => ({ ...ENTRY, id: String(i) }));
    answers.set('/v1/audit', () => ({ body: { data: entries, nextCursor: 'older' } }));
    await go('/audit');
    const search = page.getByRole('main').getByRole('search');
    await search.getByLabel('Search').fill('shop');
    await search.getByRole('button', { name: 'Search' }).click();
    await page.waitForURL('**/audit?q=shop');
    const older = page.waitForRequest((request) => request.url().includes('cursor=older'));
    await page.getByRole('button', { name: 'More changes' }).click();
    expect(new URL((await older).url()).searchParams.get('q')).toBe('shop');
  });
});

const SESSION = { name: 'admin', scopes: ['admin'], network: 'test', expiresAt: null };
const ENTRY = {
  at: '2026-11-21T12:00:00.000Z',
  actor: 'admin',
  address: null,
  action: 'monitor.updated',
  subject: 'shop',
  detail: {},
};
const TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
  '.json': 'application/json',
};

/** Any path that is not a file is a console route. */
async function fileOf(path: string): Promise<{ body: Buffer; contentType: string }> {
  const type = TYPES[extname(path)];
  const file = type === undefined ? 'index.html' : path;
  return { body: await readFile(join(SITE, file)), contentType: type ?? 'text/html' };
}
