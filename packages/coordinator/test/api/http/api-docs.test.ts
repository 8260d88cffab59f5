/** Runs docs/api.md: each request must return the response shown below it. */
import { SCOPES } from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import { beforeEach, expect, test } from 'vitest';
import { expectExchange, listExchanges } from '../../support/exchanges.ts';
import { testNetwork } from '../../support/network.ts';

const text = await readFile(new URL('../../../../../docs/api.md', import.meta.url), 'utf8');
const exchanges = listExchanges(text);

const network = await testNetwork();
await network.start();
beforeEach(() => network.showLogsOnFailure());

test.each(exchanges)('$request.first', (exchange) => expectExchange(network.api, exchange));

test('has examples, and names every scope', () => {
  expect(exchanges.length).toBeGreaterThan(7);
  expect(SCOPES.filter((scope) => !text.includes(`\`${scope}\``))).toEqual([]);
});

test('has a page that loads nothing from other servers', async () => {
  const page = await network.api.as(null).call('GET', '/docs');
  expect([page.status, page.type]).toEqual([200, 'text/html; charset=utf-8']);
  expect(page.headers.get('content-security-policy')).toContain("default-src 'none'");
  for (const path of ['/docs/api.js', '/docs/api.css']) {
    const part = await network.api.as(null).call('GET', path);
    expect([path, part.status, part.text.match(/https?:\/\//)]).toEqual([path, 200, null]);
  }
  const links = [...page.text.matchAll(/(?:src|href)="([^"]*)"/g)];
  expect(links.map(([, link]) => new URL(link!, 'http://here/sub/docs').href)).toEqual([
    'http://here/sub/docs/api.css',
    'http://here/sub/openapi.json',
    'http://here/sub/docs/api.js',
  ]);
});

test('a wrong address outside the API is a page for browsers, and a problem for programs', async () => {
  const visit = async (path: string, accept: string) => {
    const answer = await fetch(network.api.url + path, { headers: { accept } });
    return [answer.status, await answer.text()];
  };
  const page = [404, expect.stringContaining('<a href="/">open the overview</a>')];
  const problem = [404, expect.stringContaining('"code":"not_found"')];
  for (const path of ['/dashboard', '/v1x', '/runbooks/incident.do']) {
    expect(await visit(path, 'text/html,*/*')).toEqual(page);
    expect(await visit(path, '*/*')).toEqual(problem);
  }
  expect(await visit('/v1/nothing', 'text/html')).toEqual(problem);
});
