/** How long each page of the console takes in a browser, from the click until its last response. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Page, Request } from 'playwright-core';
import type { TestContext } from 'vitest';
import { openConsole } from '../../test/console/support/signed-in.ts';
import { visit } from '../../test/console/support/visit.ts';
import type { ApiClient } from '../../test/support/api-client.ts';
import { pagesOf } from '../../test/support/console-pages.ts';

/** A page has loaded when it has had no open request for this long. */
const QUIET_MS = 300;
const PATIENCE_MS = 15_000;
/** The stream of events, and the shared worker that reads it, whose end the page never sees. */
const ENDLESS = /\/v1\/events|\/event-worker\.js/;
const IN_GROUP = 100;
/** Those that `pagesOf` leaves out. */
const MORE_PAGES = [
  ['client', '/clients/acme'],
  ['status-pages', '/status-pages'],
  ['wall', '/wall'],
] as const;

/** Yields the lines of a table. The first of `ids` has had an incident. */
export async function* measurePages(
  api: ApiClient,
  ids: readonly string[],
  skip: TestContext['skip'],
): AsyncGenerator<string> {
  const [monitor = ''] = ids;
  await fillPages(api, ids.slice(-IN_GROUP));
  const [incident] = (await api.incidents(monitor)).data;
  if (incident === undefined) throw new Error(`${monitor} has had no incident`);
  const { page } = await openConsole(skip, api.url, { token: api.token });
  yield '| page | ms | its slowest request | ms |\n| --- | ---: | --- | ---: |';
  for (const [name, path] of [...pagesOf({ monitor, incident: incident.id }), ...MORE_PAGES]) {
    const { ms, slowest } = await timeVisit(page, path);
    yield `| ${name} | ${Math.round(ms)} | ${slowest.path} | ${Math.round(slowest.ms)} |`;
  }
  await page.close();
}

async function fillPages(api: ApiClient, ids: readonly string[]): Promise<void> {
  const select = { groups: ['Shop'] };
  const statusPage = { id: 'shop', title: 'Shop', groups: [{ name: 'Shop', select }] };
  for (const [method, path, body] of [
    ['PUT', '/v1/clients/acme', { id: 'acme', name: 'Acme' }],
    [
      'POST',
      '/v1/bulk',
      { action: 'move', ids, includeOwned: true, client: 'acme', group: 'Shop' },
    ],
    ['POST', '/v1/slos', { id: 'shop', name: 'Shop', selector: select, target: '99.9%' }],
    ['PUT', '/v1/status-pages/shop', statusPage],
  ] as const) {
    const { status, body: answer } = await api.call(method, path, body);
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${answer.detail}`);
  }
}

async function timeVisit(page: Page, path: string) {
  const began = performance.now();
  const open = new Map<Request, number>();
  const seen = new Set<string>();
  let [ended, slowest] = [began, { path: '', ms: 0 }];
  const begin = (request: Request): void => {
    // A page that refreshes itself repeats its requests, with a later period.
    const asked = request.url().replace(/\b(?:from|to)=[^&]*/g, '');
    if (!ENDLESS.test(asked) && !seen.has(asked)) open.set(request, performance.now());
    seen.add(asked);
  };
  const end = (request: Request): void => {
    const sent = open.get(request);
    if (sent === undefined) return;
    open.delete(request);
    ended = performance.now();
    if (ended - sent > slowest.ms)
      slowest = { path: new URL(request.url()).pathname, ms: ended - sent };
  };
  page.on('request', begin).on('requestfinished', end).on('requestfailed', end);
  await visit(page, path);
  ended = performance.now();
  const isLoading = (): boolean => open.size > 0 || performance.now() < ended + QUIET_MS;
  while (isLoading() && performance.now() < began + PATIENCE_MS) {
    await pause(20);
    // A page that is still drawing may have more to ask for.
    await page.evaluate('null');
  }
  for (const request of open.keys()) end(request);
  page.off('request', begin).off('requestfinished', end).off('requestfailed', end);
  return { ms: ended - began, slowest };
}
