/**
 * RSS and Atom. The labelled updates follow Oracle's feed in github.com/TeamStarWolf/intelligence-hub
 * (`tests/fixtures/status/documents/statuspage-rss/history.rss`). The texts are ours.
 */
import { STATUS_FEEDS } from '@trustmonitor/testkit/targets';
import { randomUUID } from 'node:crypto';
import { expect, onTestFinished, test, vi } from 'vitest';
import { read, sentenceOf, serve, verdictOf } from '../support/vendor-page.ts';

const hoursAgo = (hours: number) => new Date(Date.now() - hours * 3_600_000);
const labelled = (...labels: string[]) =>
  labels.map((one) => `&lt;p>&lt;strong>${one}&lt;/strong> - Some words.&lt;/p>`).join('');

const item = (title: string, description: string, hours = 1, link = 'https://status.example/') =>
  `<item><title>${title}</title><description>${description}</description><link>${link}</link>` +
  `<pubDate>${hoursAgo(hours).toUTCString()}</pubDate></item>`;
const rss = (...items: string[]) =>
  `<?xml version='1.0' encoding='UTF-8'?><rss version="2.0"><channel><title>Shop</title>${items.join('')}</channel></rss>`;

async function serveFeed(text: string, query = '') {
  const path = `/${randomUUID()}.xml${query}`;
  const page = await serve({ [path]: text });
  return Object.assign(page, { url: page.origin + path });
}

const INCIDENT = 'https://status.example/incidents/7';

test.each([
  ['no entry', 'up', []],
  ['a recent entry', 'degraded', [item('Total outage', 'Nothing works.')]],
  ['an old entry', 'up', [item('Errors', 'Nothing works.', 25)]],
  ['an old entry that is open', 'degraded', [item('Errors', labelled('Identified'), 72)]],
  ['an entry of next week', 'up', [item('Errors', '', -170)]],
  ['an entry in a wrong time zone', 'degraded', [item('API outage', '', -3)]],
  ['planned maintenance', 'up', [item('Scheduled maintenance', 'The API will be down.')]],
  ['maintenance planned in prose', 'up', [item('Database maintenance', 'It is planned.')]],
  ['a scheduled entry', 'up', [item('Database upgrade', labelled('Scheduled'), -3)]],
  ['unexplained maintenance', 'degraded', [item('Database maintenance', 'All requests fail.')]],
  ['unscheduled maintenance', 'degraded', [item('Unscheduled maintenance: API outage', '')]],
  ['trouble after maintenance', 'degraded', [item('API down after planned maintenance', '')]],
  [
    'maintenance that became an incident',
    'degraded',
    [item('Planned maintenance', labelled('Investigating', 'Scheduled'))],
  ],
  ['a resolved title', 'up', [item('[RESOLVED] Errors', '')]],
  ['a title that only hopes', 'degraded', [item('Errors partially resolved', '')]],
  ['the newest update first', 'up', [item('Errors', labelled('Resolved', 'Identified'))]],
  ['the newest update last', 'up', [item('Errors', labelled('Identified', 'Resolved'))]],
  [
    'a reopened incident',
    'degraded',
    [item('Errors', labelled('Identified', 'Resolved', 'Investigating'))],
  ],
  ['a status in CDATA', 'up', [item('Errors', '<![CDATA[<b>Status: Resolved</b><br/>]]>')]],
  ['an end in prose', 'up', [item('Errors', 'The problem has been resolved.')]],
  ['a text of one word', 'up', [item('Errors', 'Resolved')]],
  ['a label in plain text', 'up', [item('Errors', 'Resolved - all is well again')]],
  ['an end in the first sentence', 'up', [item('Errors', 'The issue is resolved.')]],
  ['an end for some', 'degraded', [item('Errors', 'The issue is resolved in Europe only.')]],
  ['a hope in prose', 'degraded', [item('Errors', 'We are checking that the issue is resolved.')]],
  ['a promise in prose', 'degraded', [item('Errors', 'More once it has been resolved.')]],
  [
    'an entry for each update',
    'up',
    [item('Errors', '', 2, `${INCIDENT}#1`), item('Resolved', '', 1, `${INCIDENT}#2`)],
  ],
  [
    'updates that share a subject',
    'up',
    [item('Service is operating normally: [RESOLVED] Errors', ''), item('Impact: Errors', '', 2)],
  ],
  ['the end of another incident', 'degraded', [item('Resolved: Mail', ''), item('Errors', '', 2)]],
  ['entries without dates', 'abstain', ['<item><title>Errors</title></item>']],
])('%s is %s', async (_what, verdict, items) => {
  expect(verdictOf(await read((await serveFeed(rss(...items))).url))).toBe(verdict);
});

test('a feed that is too large cannot be read, and says so', async () => {
  const { url } = await serveFeed(rss(item('Errors', 'x'.repeat(9_000_000))));
  expect((await read(url)).failure).toMatchObject({
    class: 'feed_unreadable',
    detail: expect.stringContaining('the limit is 8 MiB'),
  });
});

test('a broken feed of AWS is not answered with advice about RSS', async () => {
  const { url } = await serve({ '/public/currentevents': '[{"arn":' }, '/health/status');
  expect((await read(url)).failure?.detail).toContain('missing, empty or cut off');
});

test('Atom is read too, with the query that chooses it, and components are words', async () => {
  const time = hoursAgo(1).toISOString();
  const { url } = await serveFeed(
    `<feed xmlns="http://www.w3.org/2005/Atom"><title type="text">Shop</title><entry>
      <title type="html">Cards &amp;amp; caf&#233;s</title><updated>${time}</updated>
      <category term="EU West"/><link rel="alternate" href="${INCIDENT}"/>
      <content type="xhtml"><div>The <b>API</b> is slow. 支払いエラー</div></content>
    </entry></feed>`,
    '?product=7',
  );
  expect(sentenceOf(await read(url))).toBe(
    `Shop reports: Cards & cafés, since ${time.slice(0, 16).replace('T', ' ')} UTC`,
  );
  for (const word of ['cards', 'api', 'EU-West', '支払い']) {
    expect(verdictOf(await read(url, [word])), word).toBe('degraded');
  }
  expect(verdictOf(await read(url, ['Card']))).toBe('up');
});

test.each([
  ['/status.rss', 'degraded'],
  ['/blog.rss', 'abstain'],
])('a page that links %s is %s', async (path, verdict) => {
  const html = `<html><link href='${path}' rel=alternate type="application/rss+xml"></html>`;
  const { url } = await serve({ '*': html, [path]: rss(item('Errors', '')) });
  expect(verdictOf(await read(url))).toBe(verdict);
});

test('a page whose API was missing for a while is read from that again within an hour', async () => {
  const page = await serveFeed(rss(item('Errors', '')));
  expect(verdictOf(await read(page.url))).toBe('degraded');
  Object.assign(page.files, STATUS_FEEDS.statuspage('outage'));
  vi.useFakeTimers({ toFake: ['Date'], now: hoursAgo(-1.1) });
  onTestFinished(() => void vi.useRealTimers());
  expect(verdictOf(await read(page.url))).toBe('down');
});

test('a link of a megabyte is read', async () => {
  const { url } = await serveFeed(rss(item('Errors', '', 1, '//a/'.repeat(250_000))));
  expect(verdictOf(await read(url))).toBe('degraded');
});

test('a feed that takes too long to judge fails only its own check', async () => {
  const entries = Array.from({ length: 300 }, (_, i) => item(`Errors ${i}`, 'é '.repeat(8_000)));
  const { url } = await serveFeed(rss(...entries));
  const components = Array.from({ length: 20 }, (_, i) => `service ${i}`);
  const { outcome, failure } = await read(url, components, { withinMs: 60_000 });
  expect(outcome).toBe('abstain');
  expect(failure?.detail).toMatch(/the feed took over \d+ ms/);
});
