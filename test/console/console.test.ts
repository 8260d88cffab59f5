/** The console in a real browser on a real stack: from an empty system to verified evidence of an outage. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SignInCode } from '@trustmonitor/protocol';
import { CLIENT, startIdentityProvider } from '@trustmonitor/testkit/identity';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { violationsIn } from '../support/axe.ts';
import { SCREENSHOTS, findChromium, startChromium } from '../support/chromium.ts';
import { fillPages, pagesOf } from '../support/console-pages.ts';
import { isLongRun } from '../support/long-run.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { startTarget } from '../support/target.ts';
import { ON_TRIGGER, TriggeredOutages } from '../support/triggered-outages.ts';
import { DESKTOP, PHONE } from '../support/review-page.ts';
import { confirmReview } from '../support/review.ts';

const executablePath = findChromium();
const REGIONS = ['ap-south', 'eu-west', 'us-east'];

async function picture(page: Page, name: string): Promise<void> {
  if (SCREENSHOTS === '') return;
  await page.screenshot({ path: join(SCREENSHOTS, `console-${name}.png`), fullPage: true });
}

/** Endless animations repaint 60 times a second, which takes a core without a GPU. */
const PAUSE_ENDLESS_ANIMATIONS = `addEventListener('animationstart', () => {
  for (const one of document.getAnimations())
    if (one.effect.getTiming().iterations === Infinity) one.pause();
})`;
const IS_AT_REST = `document.getAnimations().every((one) => one.playState !== 'running')`;

/** Every page is opened. Inspecting one costs three times as much, so the short form takes three. */
const isInspected = (name: string): boolean =>
  isLongRun || SCREENSHOTS !== '' || ['overview', 'editor', 'incident'].includes(name);

async function inspect(page: Page, name: string, colorScheme: 'light' | 'dark'): Promise<void> {
  await page.setViewportSize(DESKTOP);
  await page.emulateMedia({ colorScheme });
  // Colours fade from one scheme to the other.
  await expect.poll(() => page.evaluate(IS_AT_REST)).toBe(true);
  expect(await violationsIn(page), `${name}, ${colorScheme}`).toEqual([]);
  for (const viewport of [DESKTOP, PHONE]) {
    await page.setViewportSize(viewport);
    await picture(page, `${name}-${viewport.width}-${colorScheme}`);
    // Charts take the new width with the next frame.
    await expect
      .poll(() => page.evaluate('document.documentElement.scrollWidth - innerWidth'), {
        message: `${name}, ${viewport.width} wide`,
      })
      .toBe(0);
  }
}

describe('the console', async () => {
  if (executablePath === null) {
    // Start nothing, and report why.
    test('in a browser', (context) => context.skip('there is no chromium here'));
    return;
  }
  const redirects: string[] = [];
  const provider = await startIdentityProvider(redirects);
  const network = await startNetwork({
    members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
    env: (name) =>
      name !== 'coordinator'
        ? {}
        : {
            TM_OIDC_ISSUER: provider.issuer,
            TM_OIDC_CLIENT_ID: CLIENT.id,
            TM_OIDC_CLIENT_SECRET: CLIENT.secret,
            TM_OIDC_NAME: 'Acme',
            TM_OIDC_ADMINS: 'ada@example.com',
          },
  });
  const { api } = network;
  const outages = new TriggeredOutages(network);
  redirects.push(`${api.url}/v1/session/oidc/callback`);
  const target = await startTarget();
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;
  /** Requests to other origins. */
  const faults: string[] = [];
  /** Timings in ms. They are saved with the screenshots and never asserted. */
  const figures: Record<string, number> = {};

  beforeAll(async () => {
    if (SCREENSHOTS !== '') await mkdir(SCREENSHOTS, { recursive: true });
    // Evidence that is not sealed yet, an id that is taken, reads that signing out or a deletion overtakes, and a starved server.
    const expected =
      /of 409 .*\/evidence|of 412 .*\/status-pages\/|of 401 .*\/v1\/(?!session)|of 404 .*\/monitors\/shop-the-other|of 503/;
    browser = await startChromium(executablePath, { isStrict: true, expected });
    context = await browser.newContext({ viewport: DESKTOP });
    page = await context.newPage();
    watch(page);
  });
  afterAll(async () => {
    await target.close();
    await provider.close();
    await browser.close();
    const text = JSON.stringify(figures, null, 2);
    if (SCREENSHOTS !== '') await writeFile(join(SCREENSHOTS, 'console-figures.json'), text);
  });
  beforeEach(() => showLogsOnFailure(network, REGIONS));

  /** Checks both the map and the list next to it. */
  async function mapShows(tone: string): Promise<void> {
    for (const region of REGIONS) {
      await page.locator(`[data-map-region="${region}"].tone-${tone}`).waitFor();
      await page.locator(`.map-list [data-region="${region}"].tone-${tone}`).waitFor();
    }
  }

  function watch(watched: Page): void {
    watched.on('request', (request) => {
      const url = request.url();
      if (!url.startsWith(api.url) && !url.startsWith('blob:')) faults.push(url);
    });
  }

  test('signs in with a single-use link, and hides the secret from the URL and scripts', async () => {
    // The link is then pasted into this tab, which changes only its hash.
    await page.goto(`${api.url}/`);
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await page.getByRole('link', { name: 'Sign in with Acme' }).waitFor();
    figures['first-contentful-paint'] = await until('the first paint', () =>
      page.evaluate<number | undefined>(
        `performance.getEntriesByName('first-contentful-paint')[0]?.startTime`,
      ),
    );
    await picture(page, 'sign-in-1440-light');
    expect(await violationsIn(page)).toEqual([]);
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`${api.url}/#sign-in=${body.code}`);
    await page.getByRole('heading', { name: 'What do you want to monitor?' }).waitFor();
    expect(page.url()).toBe(`${api.url}/`);
    expect(await page.evaluate('document.cookie')).toBe('');
  });

  test('admits only authorised users through cross-site OIDC sign-in', async () => {
    for (const [email, heading] of [
      ['ada@example.com', 'Monitors by region'],
      ['eve@example.com', 'Sign in'],
    ] as const) {
      provider.become(email, { email, email_verified: true });
      const own = await browser.newContext({ viewport: PHONE });
      const visit = await own.newPage();
      await visit.goto(`${api.url}/regions`);
      await visit.getByRole('link', { name: 'Sign in with Acme' }).click();
      await visit.getByRole('heading', { name: heading }).waitFor();
      if (heading === 'Sign in') await visit.getByText('but have no access here').waitFor();
      await own.close();
    }
  });

  test('creates a monitor and shows it going down without a reload', async () => {
    await page.getByLabel('URL').fill(target.url);
    const clickedMs = performance.now();
    await page.getByRole('button', { name: 'Create monitor' }).click();
    await page.getByRole('heading', { name: /is up$/ }).waitFor();
    const id = (await monitorId()) ?? '';
    await picture(page, 'first-run-1440-light');
    const { status } = await api.call('PUT', `/v1/monitors/${id}`, {
      name: 'Shop',
      labels: { team: 'web' },
      url: target.url,
      mode: 'all',
      ...ON_TRIGGER,
    });
    expect(status).toBe(200);
    await outages.trigger(id);
    for (const region of REGIONS) await page.locator(`[data-region="${region}"].tone-up`).waitFor();
    figures['url-to-votes-of-three-regions'] = performance.now() - clickedMs;
    await page.getByRole('link', { name: 'Monitors', exact: true }).first().click();
    await page.getByRole('heading', { name: 'All monitors up' }).waitFor();
    figures['url-to-verdict'] = performance.now() - clickedMs;
    await page.getByRole('button', { name: 'Map' }).click();
    await mapShows('up');
    target.fail('all');
    await outages.incidentOf(id, 'open');
    await page.getByRole('heading', { name: '1 monitor down' }).waitFor();
    await mapShows('down');
  });

  test('shows each region’s vote and result', async () => {
    const outage = page.getByRole('article', { name: 'Shop' });
    await outage.getByText('HTTP 503 Service Unavailable').waitFor();
    await outage.getByRole('link', { name: 'Shop' }).click();
    // A quorum needs two regions and two witnesses, and does not wait for the third.
    const { regionsDown } = (await api.incidents((await monitorId()) ?? '')).data[0]!;
    expect(regionsDown.length).toBeGreaterThanOrEqual(2);
    // The record has only the votes that came in time, and the incident also the late ones.
    await page.getByText(/^Down confirmed by [23] of 3 regions$/).waitFor();
    await page.getByText(/^Evidence sealed \([23] signatures\)/).waitFor();
    // By keyboard: the parts above are still loading, and can move these from under a click.
    await page.locator('.proof > summary').press('Enter');
    const failed = `(?:${regionsDown.join('|')})`;
    const cells = page.getByRole('button', { name: new RegExp(`^${failed}, round of .*: down$`) });
    await cells.first().press('Enter');
    const seen = page.getByRole('region', { name: new RegExp(`^What ${failed} saw`) });
    await seen.getByText('Attempt 1').first().waitFor();
    expect(await seen.textContent()).toMatch(/server_error.*503.*127\.0\.0\.1/);
    await page.getByRole('button', { name: 'Acknowledge' }).click();
    await page
      .getByText(/^Acknowledged by /)
      .first()
      .waitFor();
    await page.getByRole('button', { name: 'More actions' }).click();
    await page.getByRole('button', { name: 'Add note' }).click();
    await page.getByLabel('Note').fill('We are on it');
    await page.locator('form').getByRole('button', { name: 'Add note' }).click();
    await page.locator('.timeline').getByText('We are on it').waitFor();
  });

  test('silences a monitor in two clicks, and undoes it in one', async () => {
    const silences = async () =>
      (await api.call<{ data: { match: object }[] }>('GET', '/v1/silences?state=open')).body.data;
    await page.getByRole('button', { name: 'Silence', exact: true }).click();
    await page.getByRole('button', { name: /^1 hour/ }).click();
    await page.getByRole('button', { name: 'Silenced' }).waitFor();
    expect(await silences()).toMatchObject([{ match: { monitors: [await monitorId()] } }]);
    await page.getByRole('button', { name: 'Undo' }).click();
    await page.getByRole('button', { name: 'Silence', exact: true }).waitFor();
    expect(await silences()).toEqual([]);
  });

  test('shows an incident as silenced by its monitor’s label', async () => {
    const inAnHour = new Date(Date.now() + 3_600_000).toISOString();
    const silence = { match: { labels: { team: 'web' } }, until: inAnHour, reason: 'deployment' };
    const { status, body } = await api.call<{ id: string }>('POST', '/v1/silences', silence);
    expect(status).toBe(201);
    await page.reload();
    await page.getByRole('button', { name: 'Silenced' }).waitFor();
    await api.call('DELETE', `/v1/silences/${body.id}`);
  });

  test('verifies evidence against a trusted key, and detects tampering', async () => {
    await page.locator('.proof > summary').press('Enter');
    await page.getByRole('link', { name: 'View evidence' }).click();
    await page.locator('[data-verdict="open"]').waitFor();
    await page.getByText('Compare with a fingerprint').click();
    await page.getByText('Try to forge it').click();
    const root = await readFile(network.rootFile, 'utf8');
    await page.getByLabel('Fingerprint or root file').fill(root);
    await page.getByRole('button', { name: 'Compare' }).click();
    await page.locator('[data-verdict="good"]').waitFor();
    expect(await page.locator('.checks li.pass').count()).toBeGreaterThan(18);
    for (const [lie, code] of [
      ['Flip a vote', 'votes.inclusion'],
      ['Flip one bit of the signature', 'record.signature'],
      ['Change the start time', 'record.signature'],
    ] as const) {
      await page.getByRole('button', { name: lie }).click();
      await page.locator('[data-verdict="bad"]').waitFor();
      const failed = page.locator('.checks li.fail');
      expect([lie, await failed.getAttribute('data-code')]).toEqual([lie, code]);
      await page.getByRole('button', { name: 'Restore original' }).click();
      await page.locator('[data-verdict="good"]').waitFor();
    }
  });

  test('shows the recovery', async () => {
    await page.goBack();
    target.fail([]);
    await outages.incidentOf((await monitorId()) ?? '', 'resolved');
    await page.getByText('Recovered', { exact: true }).waitFor();
    await page.getByText('resolved', { exact: true }).waitFor();
    // The outage is too recent to be rolled up.
    await page.getByRole('link', { name: 'Monitors', exact: true }).first().click();
    await page.getByRole('heading', { name: 'All monitors up' }).waitFor();
    await page.getByRole('img', { name: /^Shop, history: .*down in/ }).waitFor();
    expect(faults).toEqual([]);
  });

  test('drains a region for planned work, and undrains it', async () => {
    await page.goto(`${api.url}/regions`);
    await page.getByRole('button', { name: 'Settings of eu-west' }).click();
    const card = page.getByRole('group', { name: 'eu-west', exact: true });
    await card.getByText('Drain for maintenance').click();
    await card.getByLabel('Reason').fill('new switches');
    await card.getByRole('button', { name: 'Drain' }).click();
    await confirmReview(page);
    await card.getByText(/drained by .*: new switches/).waitFor();
    expect(await violationsIn(page)).toEqual([]);
    await card.getByRole('button', { name: 'Undrain' }).click();
    await card.getByText('Drain for maintenance').waitFor();
  });

  async function everyRegionSaysUp(): Promise<void> {
    for (const region of REGIONS)
      await page.locator(`[data-checked="${region}"].tone-up`).waitFor();
  }

  test('runs a one-off check from every region', async () => {
    await page.goto(`${api.url}/check`);
    await page.getByLabel('URL').fill(target.url);
    await page.getByRole('button', { name: 'Run from all regions' }).click();
    await everyRegionSaysUp();
    expect(await violationsIn(page)).toEqual([]);
    expect((await api.call<{ data: unknown[] }>('GET', '/v1/monitors')).body.data).toHaveLength(1);
  });

  test('tests a clone before creating it, then pauses and deletes it', async () => {
    await page.goto(`${api.url}/monitors/${(await monitorId()) ?? ''}`);
    const press = (name: string | RegExp) => page.getByRole('button', { name }).click();
    await press('More actions').then(() => page.getByRole('link', { name: 'Clone' }).click());
    await page.getByLabel('Name', { exact: true }).fill('Shop, the other');
    await press(/^Run test from/).then(everyRegionSaysUp);
    await press('Create monitor');
    await page.waitForURL('**/monitors/shop-the-other');
    for (const name of ['More actions', 'Pause']) await press(name);
    await page.getByRole('button', { name: 'Resume' }).waitFor();
    await press('Delete');
    await confirmReview(page);
    await page.waitForURL(`${api.url}/`);
  });

  test('checks the log’s consistency with the remembered checkpoint', async () => {
    await page.goto(`${api.url}/transparency`);
    await page.getByRole('button', { name: 'Check consistency' }).click();
    await page.locator('[data-consistency="holds"]').waitFor();
    await fillPages(api, (await monitorId()) ?? '', target.url);
  });

  test('creates and edits a status page as YAML', async () => {
    await page.goto(`${api.url}/status-pages`);
    await page.getByRole('button', { name: 'YAML of shop' }).click();
    const yaml = page.getByLabel('shop (YAML)');
    await yaml.fill((await yaml.inputValue()).replace('The shop', 'The shop, renamed'));
    await page.getByRole('button', { name: 'Save page' }).click();
    await page.getByText('The shop, renamed').waitFor();
    await page.getByRole('button', { name: 'New status page' }).click();
    await page.getByRole('button', { name: 'Insert example' }).click();
    await page.getByRole('button', { name: 'Save page' }).click();
    // The example's id is now taken, and the existing page must not be overwritten.
    await page.locator('.yaml-form [role="alert"]').waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    expect((await api.call<{ title: string }>('GET', '/v1/status-pages/shop')).body.title).toBe(
      'The shop, renamed',
    );
  });

  test('is accessible and fits a phone, in light and dark', { timeout: 900_000 }, async () => {
    const monitor = (await monitorId()) ?? '';
    const [incident] = (await api.incidents(monitor)).data;
    const state = await context.storageState();
    const own = await browser.newContext({
      storageState: state,
      // As most people see the pages.
      reducedMotion: 'no-preference',
    });
    await own.addInitScript(PAUSE_ENDLESS_ANIMATIONS);
    const looked = await own.newPage();
    watch(looked);
    for (const [name, path] of pagesOf({ incident: incident?.id ?? '', monitor })) {
      await looked.setViewportSize(DESKTOP);
      await looked.goto(api.url + path);
      await looked.locator('main h1').waitFor();
      await until(`${name} to be read`, async () =>
        (await looked.locator('.loading').count()) === 0 ? true : null,
      );
      if (!isInspected(name)) continue;
      for (const scheme of ['light', 'dark'] as const) await inspect(looked, name, scheme);
    }
    await own.close();
    expect(faults).toEqual([]);
  });

  test('imports a backup of Uptime Kuma after testing its monitors', async () => {
    const backup = { monitorList: [{ id: 1, name: 'Wiki', type: 'http', url: target.url }] };
    const buffer = Buffer.from(JSON.stringify(backup));
    await page.goto(`${api.url}/import`);
    await page
      .getByLabel('Drop files here')
      .setInputFiles({ name: 'kuma.json', mimeType: 'application/json', buffer });
    await page.getByRole('row', { name: /^Wiki/ }).waitFor();
    await page.getByText('Testing…').waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Import 1 monitor' }).click();
    await page.getByRole('link', { name: 'Wiki', exact: true }).waitFor();
    expect(faults).toEqual([]);
  });

  test('signs out', async () => {
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await page.reload();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  });

  const monitorId = async () =>
    (await api.call<{ data: { id: string }[] }>('GET', '/v1/monitors')).body.data[0]?.id;
});
