/** A page gives away no monitor's address, and an unlisted page not its own. */
import { pagePath, type StatusPage, type StatusPageFiles } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { ON_TRIGGER, testNetwork } from '../../support/network.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const groups = [{ name: 'Shop', select: { labels: { public: 'yes' } } }];
const put = (id: string, more: Partial<StatusPage> = {}) =>
  callOk<StatusPage>(api, 'PUT', `/v1/status-pages/${id}`, { id, title: 'Shop', groups, ...more });
const visit = (path: string, init: RequestInit = {}) =>
  fetch(api.url + path, { redirect: 'manual', ...init });
const statusOf = async (path: string) => (await visit(path)).status;

test('a monitor without a name is a number to visitors, also once it is renamed or has left', async () => {
  const labels = { public: 'yes' };
  const add = async (monitor: object) =>
    (
      await callOk<{ id: string }>(api, 'POST', '/v1/monitors', {
        ...ON_TRIGGER,
        labels,
        ...monitor,
      })
    ).id;
  const url = 'http://billing.internal:8000/admin/q7Zk2';
  const [renamed, leaving] = [await add({ url }), await add({ url: `${url}/b` })];
  await add({ url: 'https://shop.example/hooks/q7Zk2' });
  await add({ url: 'http://billing/q7Zk2' });
  await add({ url: 'https://billing.corp' });
  await add({ type: 'tcp', host: 'billing.internal', port: 22 });
  await add({ url: 'https://www.shop.example/' });
  for (const name of ['Node.js', 'CI/CD', 'Shop: checkout']) await add({ name, url });
  await put('shop');
  await network.trigger([renamed, leaving], 'down');
  const read = async () => {
    const { files } = await api.get<StatusPageFiles>(
      '/v1/status-pages/shop/files?base=https://s.example/',
    );
    expect(JSON.stringify(files).match(/.{0,40}(?:billing|q7zk2).{0,20}/gi)).toBeNull();
    const json = (name: string) =>
      JSON.parse(files.find(({ path }) => path === `api/v2/${name}.json`)!.text) as Record<
        string,
        { id: string; name: string }[]
      >;
    expect(json('incidents')['incidents']).not.toEqual([]);
    return Object.fromEntries(json('components')['components']!.map(({ id, name }) => [id, name]));
  };
  expect(await read()).toEqual({
    'group-1': 'Shop',
    ...Object.fromEntries([1, 2, 3, 4, 5, 6].map((n) => [`service_${n}`, `Service ${n}`])),
    'www-shop-example': 'www.shop.example',
    'node-js': 'Node.js',
    'ci-cd': 'CI/CD',
    'shop-checkout': 'Shop: checkout',
  });
  await callOk(api, 'PUT', `/v1/monitors/${renamed}`, {
    ...ON_TRIGGER,
    labels,
    url,
    name: 'Invoices',
  });
  await callOk(api, 'PUT', `/v1/monitors/${leaving}`, { ...ON_TRIGGER, url: `${url}/b` });
  expect(await read()).toMatchObject({ service_1: 'Invoices', service_3: 'Service 3' });
  for (const id of [renamed, 'service_1'])
    expect(await statusOf(`/status/shop/badges/${id}/uptime.svg`)).toBe(200);
});

describe('an unlisted page', () => {
  test('answers only at its link, and otherwise like a page that does not exist', async () => {
    const missing = await (await visit('/status/bakery/')).text();
    const page = await put('bakery', { listed: false });
    const home = pagePath(page);
    expect(home).toMatch(/^\/status\/bakery_[\da-f]{24}\/$/);
    expect(await (await visit(`${home}feed.atom`)).text()).toContain(home);
    const withoutId = (text: string) => text.replace(/"requestId":"[^"]*"/, '');
    expect(withoutId(await (await visit('/status/bakery/')).text())).toBe(withoutId(missing));
    for (const path of ['', 'style.css', 'badge.svg', 'subscribe', 'confirm/a', 'unsubscribe/a']) {
      for (const id of ['bakery', 'bakery_', `bakery_${'0'.repeat(24)}`])
        expect([id, path, await statusOf(`/status/${id}/${path}`)]).toEqual([id, path, 404]);
    }
    expect((await visit('/status/bakery/unlock', { method: 'POST' })).status).toBe(404);
    const headers = { authorization: `Bearer ${await network.token()}` };
    const sent = await visit('/status/bakery/feed.atom', { headers });
    expect(sent.headers.get('location')).toBe(`${home}feed.atom`);
  });

  test('keeps its link through edits, until it is given another key', async () => {
    const home = pagePath(await put('law', { listed: false }));
    await put('law');
    expect([await statusOf(home), await statusOf('/status/law/')]).toEqual([200, 200]);
    expect(pagePath(await put('law', { listed: false, title: 'Law firm' }))).toBe(home);
    const next = pagePath(await put('law', { listed: false, linkKey: 'k'.repeat(20) }));
    expect([await statusOf(home), await statusOf(next)]).toEqual([404, 200]);
  });

  test('keeps the address that it had in an earlier release', async () => {
    const stored = { id: 'earlier', title: 'Earlier', groups, listed: false };
    await network.sql.rows(`insert into status_page (id, definition) values ('earlier', $1)`, [
      stored,
    ]);
    expect(await statusOf('/status/earlier/')).toBe(200);
    expect(pagePath(await put('earlier', { listed: false }))).toBe('/status/earlier/');
  });
});
