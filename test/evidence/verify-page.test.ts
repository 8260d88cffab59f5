/** The verifier page in a real browser, both as a saved file and served over HTTP. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { rootFingerprint } from '@trustmonitor/evidence';
import { zipSync } from 'fflate';
import { PPM } from '@trustmonitor/protocol';
import {
  readProofPage,
  readVerifyPage,
  timestampRequest,
  tokenOfResponse,
} from '@trustmonitor/evidence/node';
import type { Browser, Page } from 'playwright-core';
import { because } from '@trustmonitor/testkit';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { OPENED, RESOLVED } from '../../packages/evidence/test/fixture/attempts.ts';
import {
  Authority,
  hasOpenssl,
  NEEDS_OPENSSL,
} from '../../packages/evidence/test/fixture/authority.ts';
import { AGENTS } from '../../packages/evidence/test/fixture/network.ts';
import { World } from '../../packages/evidence/test/fixture/world.ts';
import { incidentFixture } from '../../packages/evidence/test/fixture/incident.ts';
import { pdfWith } from '../../packages/evidence/test/fixture/pdf.ts';
import { reportFile } from '../../packages/evidence/test/fixture/uptime.ts';
import { findChromium, startChromium } from '../support/chromium.ts';

const executablePath = findChromium();

const { bytes, net } = incidentFixture();
const bundle = Buffer.from(bytes);
const rootText = JSON.stringify(net.root);
const asFile = (name: string, buffer: Buffer) => ({ name, mimeType: 'application/json', buffer });
const ROOT = asFile('root.json', Buffer.from(rootText));
const GOOD = asFile('bundle.json', bundle);
const TAMPERED = asFile(
  'tampered.json',
  Buffer.from(bundle.toString('utf8').replace(/durationMs\\":84/, 'durationMs\\":85')),
);
const REPORT = asFile('report.json', Buffer.from(reportFile(net, [bytes])));
const IMPROVED = asFile(
  'improved.json',
  Buffer.from(
    reportFile(net, [bytes], (predicate) => ({
      ...predicate,
      figure: { ...predicate.figure, availabilityPpm: PPM },
    })),
  ),
);
const UNCOMPARED = 'Intact, but the key is not compared yet';
const RUBBISH = asFile('rubbish.json', Buffer.from('no bundle at all'));

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  'the verifier page',
  () => {
    let browser: Browser;
    let folder: string;
    let file: string;

    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'tm-e2e-page-'));
      file = join(folder, 'verify.html');
      await writeFile(file, await readVerifyPage());
      browser = await startChromium(executablePath ?? '');
    });
    afterAll(async () => {
      await browser.close();
      await rm(folder, { recursive: true });
    });

    /** Opens the page, and fails if loading throws or makes any other request. */
    async function open(url = pathToFileURL(file).href): Promise<Page> {
      const page = await browser.newPage();
      const asked: string[] = [];
      page.on('request', (request) => asked.push(request.url()));
      page.on('pageerror', (error) => asked.push(error.message));
      await page.goto(url);
      expect(asked).toEqual([url]);
      return page;
    }

    /** The page reads and verifies files asynchronously. */
    const PATIENT = { timeout: 120_000, interval: 50 };
    const titleOf = (page: Page) => page.locator('#verdict').textContent();
    const failedIn = async (page: Page) =>
      Promise.all(
        (await page.locator('.checks .fail').all()).map((item) => item.getAttribute('data-code')),
      );

    test('verifies a valid bundle and states the limits of the proof', async () => {
      const page = await open();
      expect(await page.locator('#result').isVisible()).toBe(false);
      await page.setInputFiles('#root-file', ROOT);
      await expect
        .poll(() => page.locator('#root-state').textContent(), PATIENT)
        .toContain('Network acme, 1 of 1');
      await page.setInputFiles('#bundle-file', GOOD);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Verified');
      expect(await page.locator('.checks .pass').count()).toBeGreaterThan(12);
      // This network has no log, so those checks are shown as skipped.
      expect(await page.locator('.checks .skip').count()).toBe(7);
      expect(await failedIn(page)).toEqual([]);
      const text = (await page.locator('#result').textContent()) ?? '';
      expect(text).toMatch(
        /^Verifiedhttps:\/\/shop\.example\/checkout was down for 1 min.*HTTP 503 Service Unavailable/,
      );
      expect(text).toContain('that the agents told the truth');
      expect(await page.evaluate('document.activeElement.id')).toBe('verdict');
    });

    test('verifies an uptime report, and rejects one with an inflated figure', async () => {
      const page = await open();
      await page.setInputFiles('#root-file', ROOT);
      await page.setInputFiles('#bundle-file', REPORT);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Verified');
      const text = (await page.locator('#result').textContent()) ?? '';
      expect(text).toMatch(
        /Uptime of checkout: \d+\.\d{4} % over the [\w ]+ measured \(\d+\.\d{4} % of the period\)/,
      );
      expect(text).toContain('What this takes on trust');
      await page.setInputFiles('#bundle-file', IMPROVED);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Not verified');
      expect(await failedIn(page)).toEqual(['report.figure']);
      expect(await page.locator('#result').textContent()).not.toContain('% of the period');
    });

    test.for([GOOD, REPORT])('refuses a $name from the reader’s future', async (given) => {
      const page = await open();
      await page.clock.setFixedTime('2025-09-01T00:00:00Z');
      await page.setInputFiles('#root-file', ROOT);
      await page.setInputFiles('#bundle-file', given);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Not verified');
      expect(await failedIn(page)).toEqual(['time.future']);
    });

    test('names the check that a tampered bundle fails, and hides its contents', async () => {
      const page = await open();
      await page.setInputFiles('#bundle-file', TAMPERED);
      await page.setInputFiles('#root-file', ROOT);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Not verified');
      expect(await failedIn(page)).toEqual([expect.stringMatching(/^votes\./)]);
      expect(await page.locator('.checks .skip').count()).toBeGreaterThan(0);
      expect(await page.locator('#result').textContent()).not.toMatch(/was down|Seen by/);
      // A valid bundle then replaces the previous result.
      await page.setInputFiles('#bundle-file', GOOD);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Verified');
    });

    test('rejects files that are not a bundle or a root file', async () => {
      const page = await open();
      await page.setInputFiles('#root-file', RUBBISH);
      await expect
        .poll(() => page.locator('#root-state').textContent(), PATIENT)
        .toContain('Not a root file');
      await page.setInputFiles('#bundle-file', GOOD);
      await expect.poll(() => titleOf(page), PATIENT).toBe(UNCOMPARED);
      await page.setInputFiles('#root-file', ROOT);
      await page.setInputFiles('#bundle-file', RUBBISH);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Not an evidence file');
    });

    test('accepts a dropped bundle, and a root pasted with the keyboard', async () => {
      const page = await open();
      const dropped = await page.evaluateHandle(`(() => {
      const transfer = new DataTransfer();
      const text = ${JSON.stringify(bundle.toString('utf8'))};
      transfer.items.add(new File([text], 'dropped.json'));
      return transfer;
    })()`);
      await page.dispatchEvent('#bundle-panel', 'drop', { dataTransfer: dropped });
      expect(await page.locator('#bundle-state').textContent()).toContain('dropped.json');
      await page.focus('#root-panel summary');
      await page.keyboard.press('Enter');
      await page.keyboard.press('Tab');
      await page.keyboard.insertText(rootText);
      await page.keyboard.press('Tab');
      await page.keyboard.press('Enter');
      await expect.poll(() => titleOf(page), PATIENT).toBe('Verified');
    });

    test('fits a phone in light and dark mode', async () => {
      const page = await open();
      await page.setViewportSize({ width: 360, height: 740 });
      await page.setInputFiles('#root-file', ROOT);
      await page.setInputFiles('#bundle-file', GOOD);
      await page.locator('.sightings').waitFor(PATIENT);
      const grounds: unknown[] = [];
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(
          360,
        );
        grounds.push(await page.evaluate('getComputedStyle(document.body).backgroundColor'));
      }
      expect(grounds[0]).not.toBe(grounds[1]);
    });

    test('blocks injected scripts, eval and other hosts', async () => {
      const page = await open();
      const tried = await page.evaluate(`(async () => {
      const script = document.createElement('script');
      script.textContent = 'window.wasRun = true';
      document.body.append(script);
      const fetched = await fetch('https://example.com/').then(() => 'answered', () => 'refused');
      return { wasRun: 'wasRun' in window, fetched };
    })()`);
      expect(tried).toEqual({ wasRun: false, fetched: 'refused' });
      await page.setInputFiles('#root-file', ROOT);
      await page.setInputFiles('#bundle-file', GOOD);
      // Schema validation gives the same result without generated code.
      await expect.poll(() => titleOf(page), PATIENT).toBe('Verified');
    });

    test('trusts no root file that came along, until a fingerprint names it', async () => {
      const html = await readVerifyPage();
      const server = createServer((_, response) =>
        response.setHeader('content-type', 'text/html; charset=utf-8').end(html),
      );
      server.listen(0, '127.0.0.1');
      await once(server, 'listening');
      const page = await open(`http://127.0.0.1:${(server.address() as AddressInfo).port}/verify`);
      server.close().closeAllConnections();
      await page.setInputFiles('#bundle-file', [GOOD, ROOT]);
      await expect.poll(() => titleOf(page), PATIENT).toBe(UNCOMPARED);
      await page.fill('#fingerprint', rootFingerprint(net.root));
      await expect.poll(() => titleOf(page), PATIENT).toBe('Verified');
      await page.fill('#fingerprint', rootFingerprint({ ...net.root, network: 'other' }));
      await expect.poll(() => titleOf(page), PATIENT).toBe('Not verified');
      expect(await page.locator('.card b').allTextContents()).toEqual([
        'The file is intact',
        'Signed by another key',
      ]);
    });

    test('takes a PDF, a folder and an archive, and never vouches for pages', async () => {
      const page = await open();
      const pdf = pdfWith({ 'report.json': REPORT.buffer });
      await page.fill('#fingerprint', rootFingerprint(net.root));
      await page.setInputFiles('#bundle-file', asFile('report.pdf', pdf));
      await expect.poll(() => titleOf(page), PATIENT).toMatch(/The pages of a PDF are not$/);
      expect(await page.locator('.headline').textContent()).toContain('88.6792 %');
      await writeFile(
        join(folder, 'all.zip'),
        zipSync({ 'a.pdf': pdf, 'b.json': TAMPERED.buffer }),
      );
      await page.setInputFiles('#bundle-folder', folder);
      await expect.poll(() => titleOf(page), PATIENT).toBe('Not verified: 1 of 2 files');
      expect(await page.locator('#result').innerText()).toMatch(/Skipped.*verify\.html/);
    });

    test(
      'checks time-stamps, and exposes a backdated incident once the authority is pinned',
      { tags: 'scenario' },
      async ({ skip }) => {
        skip(!hasOpenssl, NEEDS_OPENSSL);
        const authority = new Authority();
        onTestFinished(() => authority.close());
        const world = new World();
        const stamp = (data: Uint8Array) =>
          tokenOfResponse(authority.reply(timestampRequest(data)));
        const stampedBy = (by: typeof stamp) => {
          world.authorities = [by];
          return Buffer.from(world.incident(AGENTS, OPENED, RESOLVED));
        };
        const answers: Record<string, string | Buffer> = {
          proof: Buffer.from(await readProofPage()),
          evidence: stampedBy((data) => stamp(data.subarray(1))),
          root: JSON.stringify(world.root),
        };
        const page = await browser.newPage();
        await page.route('**/*', (route) =>
          route.fulfill({
            contentType: 'text/html',
            body: answers[route.request().url().split('/').at(-1)!] ?? '{}',
          }),
        );
        await page.goto('http://localhost/proof');
        expect(await page.locator('.stamp.fail').textContent(PATIENT)).toContain(
          'another checkpoint',
        );

        answers['evidence'] = stampedBy(stamp);
        await page.reload();
        expect(await page.locator('.stamp.warn').textContent(PATIENT)).toContain(
          'by “tsa”. The signature is valid',
        );
        await page.setInputFiles('#authority-file', RUBBISH);
        await page.locator('#authority-state.fail').waitFor(PATIENT);
        await page.setInputFiles('#authority-file', authority.path('root.pem'));
        await expect
          .poll(() => page.locator('#state').textContent(), PATIENT)
          .toMatch(/^Not verified: .* by tsa, not within 2h/);

        const saved = await open();
        await saved.setInputFiles('#authority-file', authority.path('root.pem'));
        await saved.setInputFiles('#root-file', ROOT);
        await saved.setInputFiles('#bundle-file', GOOD);
        await expect.poll(() => failedIn(saved), PATIENT).toEqual(['time.authority']);
      },
    );
  },
);
