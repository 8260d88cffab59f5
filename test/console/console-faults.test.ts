/**
 * The console in a real browser, with a slow, unreachable or upgraded server or an expired session.
 */
// @module-tag scenario
import { completeMonitor } from '@trustmonitor/protocol';
import type { Browser, Page } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, describe, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startConsoleServer, type Answer } from '../support/console-server.ts';

const executablePath = findChromium();
const MONITORS = 90;
const MINUTE = 60_000;

/** An event that reloads all lists. */
const RELEASED = { type: 'region.released', region: 'eu', at: new Date().toISOString() };

const monitorOf = (id: string, isPending = false) => ({
  id,
  name: id.toUpperCase(),
  group: null,
  labels: {},
  enabled: true,
  revision: 1,
  check: completeMonitor({ url: 'https://shop.example/' }).check,
  alerts: null,
  createdAt: '2026-01-01T00:00:00.000Z',
  checkDigest: 'a'.repeat(64),
  verdict: 'up',
  shown: { state: isPending ? null : 'up', reason: 'verdict' },
  openAnomalies: [],
  unconfirmed: false,
  openIncident: null,
  flapping: null,
  owner: null,
  inMaintenance: null,
  lastRoundAt: null,
  runbook: null,
  regions: ['*'],
  mode: 'all',
  policy: { quorum: 'majority', confirmRounds: 2, confirmAfterMs: 1_000 },
  intervalMs: 1_000,
});

const listedOf = (id: string, isPending: boolean) => ({
  monitor: id,
  name: id.toUpperCase(),
  group: null,
  labels: {},
  measuredMs: 0,
  expectedMs: 0,
  downMs: 0,
  flapping: null,
  owner: null,
  state: isPending ? 'pending' : 'up',
  uptime: null,
  latencyUs: 1_000,
  lastRoundAt: null,
});

const regionOf = (region: string) => ({
  region,
  group: region,
  agents: 1,
  alive: 1,
  flagged: 0,
  agreement: 1,
  quarantine: null,
  sharesMachineWith: [],
  location: null,
});

/** Half an hour of minutes in which one region saw it up. */
function historyOf(monitor: string, query: URLSearchParams) {
  const fromMs = Date.parse(query.get('from') ?? '');
  const regions = { eu: { up: 2, down: 0, abstain: 0, slow: 0, latency: null } };
  const buckets = Array.from({ length: 30 }, (_, i) => ({
    at: new Date(fromMs + i * MINUTE).toISOString(),
    quorum: null,
    regions,
  }));
  return { monitor, step: query.get('step'), regions: ['eu'], buckets };
}

function periodOf(monitor: string) {
  const at = new Date().toISOString();
  const explanation = { standsOut: false, headline: '', detail: '', firstAt: null, lastAt: null };
  const empty = { availability: { uptime: null }, latency: null, regions: [], events: [] };
  return {
    monitor,
    from: at,
    to: at,
    checksKeptFrom: at,
    busyChecks: 0,
    ...empty,
    explanation,
    buckets: [],
  };
}

describe('the console', async () => {
  if (executablePath === null) {
    test('in a browser', (context) => context.skip('there is no chromium here'));
    return;
  }
  let isKnown = true;
  let arePending = true;
  const known = new Map<string, () => Answer>([
    ['GET /v1/session/ways', () => ({ oidc: null })],
    ['DELETE /v1/session', () => ({ status: 503, detail: 'The database is unavailable.' })],
    ['POST /v1/routing/preview', () => ({ notRaised: null, recipients: [] })],
    ['GET /v1/borrowed-places', () => ({ globalping: { enabled: false }, functions: [] })],
    ['GET /v1/regions', () => ({ data: [regionOf('eu'), regionOf('us')], nextCursor: null })],
    [
      'GET /v1/uptime',
      () => {
        const ids = Array.from({ length: MONITORS }, (_, i) => `m${10 + i}`);
        const states = { [arePending ? 'pending' : 'up']: MONITORS };
        const totals = { all: { total: MONITORS, states, flapping: 0, silenced: 0 }, states };
        return { total: MONITORS, totals, data: ids.map((id) => listedOf(id, arePending)) };
      },
    ],
  ]);
  const server = await startConsoleServer((request, query) => {
    const session = { name: 'admin', scopes: ['admin'], network: 'e2e', expiresAt: null };
    if (request === 'POST /v1/session') isKnown = true;
    if (!isKnown && !request.endsWith('/ways')) return { status: 401, detail: 'Who is there?' };
    if (request.endsWith('T /v1/session')) return session;
    const [, id = '', view = ''] = /^GET \/v1\/monitors\/(m\d+)\/?([\w-]*)$/.exec(request) ?? [];
    if (view === 'history') return historyOf(id, query);
    if (request.endsWith('/revisions/1')) {
      return { definition: completeMonitor({ name: 'M10', url: 'https://shop.example' }) };
    }
    if (view === 'imported-history')
      return { monitor: id, source: null, importedAt: null, days: [] };
    if (view === 'period') return periodOf(id);
    if (id !== '' && view === '') return monitorOf(id);
    return known.get(request)?.() ?? { data: [], nextCursor: null };
  });
  const asked = (request: string): number => server.asked.get(request) ?? 0;
  const askedAgain = (request: string) => {
    const before = asked(request);
    return until(`${request} again`, () => Promise.resolve(asked(request) > before || null));
  };
  let browser: Browser;
  let page: Page;
  const heading = (name: string) => page.getByRole('heading', { name, exact: true }).waitFor();

  beforeAll(async () => {
    browser = await startChromium(executablePath, { expected: /could not be loaded/ });
    page = await browser.newPage();
    await page.clock.install();
    await page.goto(server.url);
  });
  afterAll(async () => {
    await browser.close();
    await server.close();
  });

  test('waits for the first results, and finishes a slow request despite a burst of events', async () => {
    await heading('Waiting for the first results');
    const list = 'GET /v1/uptime';
    const before = asked(list);
    const release = server.hold(list);
    for (let i = 0; i < 3; i++) {
      // Both lists reload together, but only one is slow.
      const other = askedAgain('GET /v1/regions');
      server.tell(RELEASED);
      await other;
    }
    await until('the list is read', () => Promise.resolve(asked(list) > before || null));
    expect([asked(list), server.givenUp.includes(list)]).toEqual([before + 1, false]);
    arePending = false;
    const again = askedAgain(list);
    release();
    await again;
    await heading('All monitors up');
    expect(server.givenUp.includes(list)).toBe(false);
  });

  test('links a disk forecast to advice, and keeps it dismissed until it gets worse', async () => {
    const other = await browser.newPage();
    const show = async (...ids: string[]) => {
      const data = ids.map((id) => ({ id, topic: 'disk.filling', detail: `Full within a ${id}` }));
      known.set('GET /v1/notices', () => ({ data, nextCursor: null }));
      await other.goto(`${server.url}/warnings`);
    };
    const banner = other.locator('.forecast');
    await show('week');
    expect(await banner.getByRole('link').getAttribute('href')).toContain(
      '/runbooks/disk.filling.md',
    );
    await banner.getByRole('button', { name: 'Dismiss' }).click();
    await banner.waitFor({ state: 'detached' });
    await show('week', 'day');
    expect(await banner.locator('p').innerText()).toBe('Full within a day. What to do');
    known.delete('GET /v1/notices');
    await other.close();
  });

  test('loads history only while a row is visible', async () => {
    const first = 'GET /v1/monitors/m10/history';
    const last = `GET /v1/monitors/m${9 + MONITORS}/history`;
    await until('the first to be read', () => Promise.resolve(asked(first) > 0 || null));
    expect(asked(last)).toBe(0);
    expect(await page.locator('.monitor-row').count()).toBeLessThan(MONITORS / 2);
    await page.evaluate('scrollTo(0, document.body.scrollHeight)');
    await page.getByRole('link', { name: `M${9 + MONITORS}`, exact: true }).waitFor();
    // Rows that merely scroll past are not loaded.
    await page.clock.runFor(200);
    await until('the last to be read', () => Promise.resolve(asked(last) > 0 || null));
    const before = asked(first);
    const again = askedAgain(last);
    await page.clock.fastForward(MINUTE);
    await again;
    expect(asked(first)).toBe(before);
    await page.evaluate('scrollTo(0, 0)');
  });

  test('shares one event stream between tabs, and closes it with the last', async () => {
    const context = await browser.newContext();
    // One more than the browser's connection limit per server.
    const open = async (): Promise<void> => {
      const own = await context.newPage();
      await own.goto(`${server.url}/incidents`);
      await own.getByText('Live', { exact: true }).waitFor();
    };
    await Promise.all(Array.from({ length: 7 }, open));
    // One for this context, and one for the other tests' page.
    expect(server.streamCount()).toBe(2);
    for (const own of context.pages()) await own.goto('about:blank');
    await until('the stream to end', () => Promise.resolve(server.streamCount() === 1 || null));
    await context.close();
  });

  test('sets title and focus on navigation, and supports keyboard and touch on the bars', async () => {
    expect(await page.title()).toBe('Monitors · TrustMonitor');
    await page.getByRole('link', { name: 'M10', exact: true }).click();
    await heading('M10 up');
    expect(await page.title()).toBe('Monitor m10 · TrustMonitor');
    expect(await page.evaluate('document.activeElement.id')).toBe('main');
    await page.getByRole('button', { name: '1 h' }).click();
    const tabs = page.getByRole('navigation', { name: 'Monitor' });
    await tabs.getByRole('link', { name: 'Regions' }).click();
    const slider = page.getByRole('slider', { name: 'Moment to read' });
    const said = page.locator('.reading');
    await said.getByText('eu: no data').waitFor();
    // The first cell leaves the bars when a minute ends, and takes the choice with it.
    const readFirst = async () => {
      await slider.press('Home');
      return [await said.innerText(), await slider.getAttribute('aria-valuetext')];
    };
    await expect
      .poll(readFirst)
      .toEqual([
        expect.stringContaining('eu: 2 up'),
        expect.stringContaining('quorum: no data; eu: 2 up'),
      ]);
    const bar = page.getByRole('img', { name: /^eu: / });
    const { width = 0 } = (await bar.boundingBox()) ?? {};
    const readLast = async () => {
      await bar.click({ position: { x: width - 2, y: 5 } });
      return [await said.innerText(), await slider.inputValue()];
    };
    await expect.poll(readLast).toEqual([expect.stringContaining('eu: no data'), '59']);
  });

  test('reconnects automatically after a server outage', async () => {
    const vote = {
      type: 'vote.cast',
      monitor: 'm10',
      round: 'r',
      region: 'eu',
      agent: 'a',
      vote: 'down',
      latencyUs: 1,
      at: new Date().toISOString(),
    };
    await page.getByRole('link', { name: 'Checks', exact: true }).click();
    await page.getByText('Live', { exact: true }).waitFor();
    server.endStreams(502);
    await page.getByText('Disconnected').waitFor();
    server.endStreams(200);
    await page.clock.fastForward(8_000);
    await page.getByText('Live', { exact: true }).waitFor();
    server.tell(vote);
    await page.locator('[data-region="eu"].tone-down').waitFor();
  });

  test('offers a reload when an upgrade has removed an asset', async () => {
    server.renew(/written/);
    await page.getByRole('link', { name: 'Edit' }).click();
    await page.getByRole('button', { name: 'Reload page' }).waitFor();
    server.renew(/^never$/);
    await page.getByRole('button', { name: 'Reload page' }).click();
    await page.getByText('No channel gets this alert.').waitFor();
    await page.getByLabel('Name').waitFor();
  });

  test('stays signed in if the server is unavailable, and clears data when the session ends', async () => {
    await page.getByRole('link', { name: 'Monitors', exact: true }).first().click();
    await heading('All monitors up');
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByText('The database is unavailable.').waitFor();
    await heading('All monitors up');
    isKnown = false;
    server.tell(RELEASED);
    await heading('Sign in');
    const release = server.hold('GET /v1/uptime');
    await page.getByLabel(/token/i).fill('x'.repeat(40));
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByText('Loading…').waitFor();
    expect(await page.getByText('M10').count()).toBe(0);
    release();
    await heading('All monitors up');
  });

  test('the overview does not say that all is up while the monitors cannot be read', async () => {
    await page.route(/\/v1\/uptime\?/, (route) => route.abort());
    server.tell(RELEASED);
    await heading('Disconnected: this may be out of date');
    await page.unroute(/\/v1\/uptime\?/);
    server.tell(RELEASED);
    await heading('All monitors up');
  });

  test('the wall is not green while firing alerts cannot be read', async () => {
    const wall = new URL('/wall', page.url()).href;
    await page.route(/\/v1\/alerts\?/, (route) =>
      route.fulfill({ json: { data: [], nextCursor: null } }),
    );
    await page.goto(wall);
    await heading('All monitors up');
    await page.route(/\/v1\/alerts\?/, (route) => route.abort());
    await page.reload();
    await heading('Disconnected: this may be out of date');
    expect(await page.locator('.wall .tone-up').count()).toBe(0);
  });
});
