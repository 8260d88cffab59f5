// @module-tag scenario
/** The proof page in a real browser, on a desk, on a phone and on paper. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { digestOf, rootFingerprint, verifyBundle } from '@trustmonitor/evidence';
import { nodeVerifier, readProofPage } from '@trustmonitor/evidence/node';
import type { Bundle, RootFile } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { OPENED, RESOLVED } from '../../packages/evidence/test/fixture/attempts.ts';
import {
  bundleOf,
  incidentFixture,
  resultOf,
} from '../../packages/evidence/test/fixture/incident.ts';
import {
  Outage,
  WORLDS,
  backdated,
  bundleIn,
} from '../../packages/evidence/test/fixture/long-outage.ts';
import { AGENTS } from '../../packages/evidence/test/fixture/network.ts';
import { reportFile } from '../../packages/evidence/test/fixture/uptime.ts';
import { World } from '../../packages/evidence/test/fixture/world.ts';
import { violationsIn } from '../support/axe.ts';
import { findChromium, startChromium } from '../support/chromium.ts';

const executablePath = findChromium();
const SCREENSHOTS = process.env['TM_SCREENSHOTS'];
const LOGO =
  'data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mOUyg75DwADzAHZdWIOXwAAAABJRU5ErkJggg==';
const ABOUT = { owner: 'Acme Shop', logo: LOGO, names: { checkout: 'Checkout' } };
const PLACES = {
  'us-east': { latitude: 39, longitude: -77.5 },
  'eu-central': { latitude: 53.3, longitude: -6.3 },
};

describe.skipIf(because('Chromium is not installed', executablePath === null))('a proof', () => {
  const answers = new Map<string, string | Uint8Array>();
  const server = createServer(({ url = '' }, response) => {
    const answer = answers.get(url.split('/')[3] ?? 'page');
    const type = url.split('/').length === 3 ? 'text/html; charset=utf-8' : 'application/json';
    response.writeHead(answer === undefined ? 404 : 200, { 'content-type': type }).end(answer);
  });
  const world = new World();
  const named = world.incident(AGENTS, OPENED, RESOLVED);
  const old = incidentFixture();
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    answers.set('page', await readProofPage());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    browser = await startChromium(executablePath!);
    page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  });
  afterAll(async () => {
    await browser.close();
    server.close().closeAllConnections();
  });

  async function open(bytes: Uint8Array, root: RootFile, about: object = ABOUT, id = 'one') {
    answers.set('evidence', bytes).set('root', JSON.stringify(root));
    answers.set('about', JSON.stringify(about)).set('places', JSON.stringify(PLACES));
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/proof/${id}`);
    await page.locator('.grade, #notice.fail').waitFor();
  }
  const textOf = (selector: string) => page.locator(selector).innerText();

  async function review(name: string): Promise<void> {
    for (const [width, colorScheme] of [
      [390, 'dark'],
      [1440, 'light'],
    ] as const) {
      await page.setViewportSize({ width, height: 900 });
      await page.emulateMedia({ colorScheme });
      expect(await violationsIn(page, true)).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      if (SCREENSHOTS === undefined) continue;
      await page.screenshot({ path: join(SCREENSHOTS, `${name}-${width}.png`), fullPage: true });
    }
    if (SCREENSHOTS !== undefined) await page.pdf({ path: join(SCREENSHOTS, `${name}.pdf`) });
  }

  test('names the service, the duration and each answer, and marks what is not signed', async () => {
    await open(named, world.root);
    expect(await textOf('#headline')).toBe('Checkout was down for 1 min');
    expect(await textOf('#headline .unsigned')).toBe('Checkout');
    expect(await textOf('.target')).toBe('Signed target: https://shop.example/checkout');
    expect(await textOf('#owner')).toBe('Acme Shop');
    await expect.poll(() => page.evaluate('document.images[0].naturalWidth')).toBe(1);
    expect(await textOf('#timeline')).toMatch(
      /us-east\s+Failed\s+HTTP 503 Service Unavailable\s+Down for 1 min\s+12:01:10 UTC/,
    );
    expect(await page.locator('.map .pin').count()).toBe(2);
    expect(await textOf('figcaption')).toContain('Not signed');
    const { grade } = verifyBundle(named, world.root, { verifier: nodeVerifier });
    expect(await textOf('.grade .sentence')).toBe(grade!.trust);
    expect(await textOf('#limits')).toContain('Only the start and the end of the outage');
    const unfolded = await page.locator('.summary, .worth, #limits, #timeline').allInnerTexts();
    expect(unfolded.join()).not.toMatch(/key ring|witness|checkpoint|\broot\b|forge/i);
    await page.click('.grade summary');
    for (const words of [grade!.sentence, grade!.raise]) {
      expect(await textOf('.grade.blue')).toContain(words);
    }
    await review('proof');
  });

  test('shows a backdated end by the time of the witnesses, and says so', async () => {
    const strict = WORLDS[5]();
    await open(bundleIn(strict, backdated(new Outage(strict))), strict.root);
    expect(await textOf('#headline')).toBe('Checkout counts as down for 1 h 16 min');
    expect(await textOf('.grade.amber')).toContain("in between rest on the operator's word");
    await review('proof-backdated');
  });

  test('is amber until the reader names the key, and red for another key', async () => {
    await open(named, world.root);
    expect(await textOf('.key[data-mark=warn]')).toContain('One step left');
    expect(await textOf('.integrity')).toContain('The file is intact');
    await page.fill('#fingerprint', rootFingerprint(world.root).toLowerCase().replaceAll('-', ' '));
    expect(await textOf('.key[data-mark=pass]')).toContain('the key that you know');
    await page.fill('#fingerprint', rootFingerprint({ ...world.root, network: 'other' }));
    expect(await textOf('.key[data-mark=fail]')).toContain('another key');
    expect(await page.locator('.grade, #headline').count()).toBe(0);
    expect(await page.evaluate('document.activeElement.id')).toBe('fingerprint');
  });

  test('drops a pin that the site adds, unless the fingerprint covers it', async () => {
    const { keyrings } = JSON.parse(Buffer.from(named).toString()) as Bundle;
    const digest = digestOf(
      Buffer.from((keyrings.at(-1) as { payload: string }).payload, 'base64'),
    );
    const pinned = { ...world.root, keyring: { version: keyrings.length, digest } };
    await open(named, pinned);
    await page.fill('#fingerprint', rootFingerprint(world.root));
    expect(await textOf('.key[data-mark=pass] code')).toBe(rootFingerprint(world.root));
    await page.fill('#fingerprint', rootFingerprint(pinned));
    expect(await textOf('.key[data-mark=pass] code')).toBe(rootFingerprint(pinned));
  });

  test('refuses evidence from the reader’s future, and allows for a slow clock', async () => {
    const reader = await browser.newPage();
    onTestFinished(() => reader.close());
    await open(old.bytes, old.net.root);
    const firstMs = Date.parse(old.steps[0]!.predicate.recordedAt);
    const readAt = async (nowMs: number): Promise<string> => {
      await reader.clock.setFixedTime(nowMs);
      await reader.goto(page.url());
      await reader.locator('.grade, #notice.fail').waitFor();
      return reader.locator('body').innerText();
    };
    expect(await readAt(firstMs - 300_000)).toContain('was down for 1 min');
    const refused = await readAt(firstMs - 3_600_000);
    expect(refused).toMatch(/Not verified.*if the clock is wrong/s);
    expect(refused).not.toContain('was down');
  });

  test('shows agents on one machine as such, and on no map', async () => {
    const findings = [{ code: 'machine', detail: '', values: { id: ['laptop'] } }];
    const { net, steps } = incidentFixture(undefined, (agent, changes) => ({
      ...resultOf(agent, changes),
      v: 2,
      warnings: [],
      timeoutMs: 10_000,
      findings,
    }));
    const names = { checkout: `<img src=x> ${'Kundenzufriedenheitsumfrage'.repeat(2)}` };
    await open(bundleOf(net, steps.slice(0, 1)), net.root, { names });
    expect(await textOf('#headline')).toContain(`${names.checkout} has been down since 12:00:00`);
    expect(await textOf('.grade.amber')).toContain('All 3 agents run on one machine');
    expect(await textOf('.when')).toContain('seen from one machine only');
    expect(await page.locator('.shared').count()).toBe(3);
    expect(await page.locator('.map, img').count()).toBe(0);
    await review('proof-one-machine');
  });

  test('shows nothing of a forgery, a report, or the evidence of another incident', async () => {
    const text = Buffer.from(old.bytes).toString('utf8');
    const forged = Buffer.from(text.replace(/durationMs\\":84/, 'durationMs\\":85'));
    const cases = [
      [reportFile(old.net, [old.bytes]), 'one'],
      [old.bytes, '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d18'],
      [forged, 'one'],
    ] as const;
    for (const [bytes, id] of cases) {
      await open(bytes, old.net.root, ABOUT, id);
      expect(await textOf('#state')).toContain('Not verified');
      expect(await page.locator('#headline, .grade, img').count()).toBe(0);
    }
    await review('proof-forged');
  });
});
