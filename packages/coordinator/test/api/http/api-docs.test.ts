/** Runs docs/api.md: each request must return the response shown below it. */
import { SCOPES } from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import { beforeEach, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const text = await readFile(new URL('../../../../../docs/api.md', import.meta.url), 'utf8');
const blocks = [...text.matchAll(/```http\n([\s\S]*?)```/g)].map(([, block = '']) => {
  const [head = '', body = ''] = block.split('\n\n');
  const [first = '', ...lines] = head.trim().split('\n');
  const headers = lines.map((line) => line.split(/: (.*)/s).slice(0, 2) as [string, string]);
  return { first, headers, body: body.trim() };
});
const exchanges = blocks.flatMap((block, i) =>
  block.first.startsWith('HTTP/') ? [] : [[block.first, block, blocks[i + 1]!] as const],
);

const network = await testNetwork();
await network.start();
beforeEach(() => network.showLogsOnFailure());

test.each(exchanges)('%s', async (first, request, answer) => {
  const [method = '', path = ''] = first.split(' ');
  const got = await network.api.call<object>(method, path, {
    headers: Object.fromEntries(request.headers),
    ...(request.body === '' ? {} : { raw: request.body }),
  });
  expect([`HTTP/1.1 ${got.status}`, got.text]).toEqual([answer.first, got.text]);
  for (const [name, value] of answer.headers) expect(got.headers.get(name)).toContain(value);
  expect(got.body).toMatchObject(JSON.parse(answer.body) as object);
});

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
