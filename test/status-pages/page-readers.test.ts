/** A status page as its readers get it: in Newsboat, and in Chromium behind a cache of nginx. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { DeclaredIncident, StatusUpdate } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import type { Page } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { visitorOf } from '../../packages/coordinator/test/support/visitor.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { lacksProxies, startNginx } from '../support/proxies.ts';

const NEWSBOAT = '/usr/bin/newsboat';
const chromium = findChromium();
const network = await testNetwork();
await network.start();
const { api } = network;
const { write, publish, visit } = visitorOf(network);
const folder = await mkdtemp(join(tmpdir(), 'tm-page-readers-'));
afterAll(() => rm(folder, { recursive: true, force: true }));
await network.watch('shop');

/** The unread articles of the Atom feed and of the RSS feed. */
async function countUnread(): Promise<number[]> {
  await publish();
  const count = async (feed: string): Promise<number> => {
    const urls = join(folder, `${feed}.urls`);
    await writeFile(urls, `${api.url}/status/shop/${feed}\n`);
    const args = ['-u', urls, '-c', join(folder, `${feed}.db`), '-x', 'reload', 'print-unread'];
    const { stdout } = await promisify(execFile)(NEWSBOAT, args, { env: { HOME: folder } });
    return Number.parseInt(stdout);
  };
  return [await count('feed.atom'), await count('feed.rss')];
}

test.skipIf(because('it needs newsboat', !existsSync(NEWSBOAT)))(
  'a feed reader has one article for each update',
  async () => {
    const post = (incident: string, text: string, phase?: string) =>
      write<StatusUpdate>('POST', '/v1/status-updates', { incident, text, phase });
    await network.trigger('shop', 'down');
    const { id } = await api.incidentOf('shop', 'open');
    expect(await countUnread()).toEqual([1, 1]);
    const update = await post(id, 'The database is ful.', 'identified');
    await post(id, 'Do not retry your payment.');
    expect(await countUnread()).toEqual([3, 3]);
    await write('PATCH', `/v1/status-updates/${update.id}`, { text: 'The database is full.' });
    expect(await countUnread()).toEqual([3, 3]);
    await network.trigger('shop', 'up');
    const body = { page: 'shop', title: 'Refunds are late', text: 'We are looking.' };
    const declared = await write<DeclaredIncident>('POST', '/v1/declared-incidents', body);
    await post(declared.id, 'Found it.', 'identified');
    await post(declared.id, 'All are paid.', 'resolved');
    expect(await countUnread()).toEqual([7, 7]);
    const { text } = await visit('feed.rss');
    expect(text).toContain(`<guid isPermaLink="false">${id}</guid>`);
    expect(new Set(text.match(/<pubDate>[^<]+/g)).size).toBe(7);
  },
);

const readPage = (page: Page) =>
  page.evaluate<{ note: string | null; isGreen: boolean }>(`({
    note: document.querySelector('.outdated:has(~ .now)')?.textContent ?? null,
    isGreen: getComputedStyle(document.querySelector('.headline h2')).color === 'rgb(19, 119, 63)',
  })`);
const CURRENT = { note: null, isGreen: true };
const OLD = { note: expect.stringContaining('last known status, as of') as string, isGreen: false };

test.skipIf(because('it needs chromium and nginx', chromium === null || lacksProxies('nginx')))(
  'a page that a cache keeps after its server has gone says that it is old, whatever the clock of its visitor',
  async () => {
    await publish();
    const port = await freePort();
    // The second location dates the page back, because the clock of nginx cannot be moved.
    const proxy = await startNginx(
      folder,
      port,
      `proxy_cache_path ${join(folder, 'cache')} keys_zone=pages:1m inactive=1d;
       server {
         listen 127.0.0.1:${port};
         proxy_cache pages; proxy_cache_use_stale error timeout;
         location / { proxy_pass ${api.url}; }
         location /later/ {
           proxy_pass ${api.url}/; proxy_set_header accept-encoding ""; sub_filter_once off;
           sub_filter 'datetime="20' 'datetime="19';
         }
       }`,
    );
    onTestFinished(() => proxy.stop());
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const open = async (path: string, offHours: number): Promise<Page> => {
      const page = await (await browser.newContext()).newPage();
      await page.clock.install({ time: Date.now() + offHours * 3_600_000 });
      await page.goto(`http://127.0.0.1:${port}${path}/status/shop/`, { waitUntil: 'networkidle' });
      return page;
    };
    const [ahead, behind] = [await open('', 5), await open('', -5)];
    expect([await readPage(ahead), await readPage(behind)]).toEqual([CURRENT, CURRENT]);
    await open('/later', 0);
    const badge = `http://127.0.0.1:${port}/status/shop/badge.svg`;
    expect((await fetch(badge)).status).toBe(200);

    await network.stop();
    expect((await fetch(badge)).status).toBe(502);
    await behind.clock.fastForward('06:00');
    await expect.poll(() => readPage(behind)).toEqual(OLD);
    const visitor = await open('/later', -5);
    await expect.poll(() => readPage(visitor)).toEqual(OLD);
  },
);
