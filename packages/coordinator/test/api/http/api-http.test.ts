/** HTTP behaviour of the API: methods, bodies, CORS and field errors. */
// @module-tag main
import { get, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { beforeEach, describe, expect, test } from 'vitest';
import { quick } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
beforeEach(() => network.showLogsOnFailure());

test.each([
  ['PUT', '/v1/monitors', 'GET, HEAD, POST'],
  ['POST', '/v1/monitors/shop', 'GET, HEAD, PUT, PATCH, DELETE'],
  ['DELETE', '/v1/status?x=1', 'GET, HEAD'],
  ['GET', '/v1/apply', 'POST'],
])('%s %s returns the allowed methods', async (method, path, allowed) => {
  const { status, headers, body } = await api.call(method, path);
  expect([status, body.code]).toEqual([405, 'method.not_allowed']);
  expect(headers.get('allow')?.split(', ').toSorted()).toEqual(allowed.split(', ').toSorted());
});

test('a path with an empty id is not found', async () => {
  const { status, body } = await api.call('POST', '/v1/monitors/');
  expect([status, body.code]).toEqual([404, 'not_found']);
});

test('a content type without a body is ignored', async () => {
  await api.create('typed', { enabled: false });
  const headers = { 'content-type': 'application/json' };
  expect((await api.call('DELETE', '/v1/monitors/typed', { headers })).status).toBe(204);
  const empty = await api.call('POST', '/v1/monitors', { headers });
  expect([empty.status, empty.body.detail]).toEqual([400, 'the request has no body']);
});

describe('a cross-origin request', () => {
  const ask = (origin: string) =>
    api.as(null).call('OPTIONS', '/v1/monitors', {
      headers: {
        origin,
        'access-control-request-method': 'PATCH',
        'access-control-request-headers': 'authorization,if-match',
      },
    });

  test('is allowed with a token from a configured origin', async () => {
    const { status, headers } = await ask('https://app.example');
    expect([status, headers.get('access-control-allow-origin')]).toEqual([
      204,
      'https://app.example',
    ]);
    expect(headers.get('access-control-allow-methods')).toContain('PATCH');
    expect(headers.get('access-control-allow-headers')).toContain('authorization');
    // Session cookies are never allowed.
    expect(headers.get('access-control-allow-credentials')).toBeNull();
    const answer = await api.call('GET', '/v1/monitors', {
      headers: { origin: 'https://app.example' },
    });
    expect(answer.headers.get('access-control-allow-origin')).toBe('https://app.example');
    expect(answer.headers.get('access-control-expose-headers')).toContain('ETag');
  });

  test('is not allowed from other origins', async () => {
    expect(
      (await ask('https://evil.example')).headers.get('access-control-allow-origin'),
    ).toBeNull();
  });
});

test('errors name every field, however many there are', async () => {
  const names = Array.from({ length: 60 }, (_, i) => `unknown${i}`);
  const body = { ...quick('many'), ...Object.fromEntries(names.map((name) => [name, 1])) };
  const answer = await api.call('POST', '/v1/monitors', { body });
  expect(answer.status).toBe(422);
  expect(answer.body.errors.map(({ pointer }) => pointer).toSorted()).toEqual(
    names.map((name) => `/${name}`).toSorted(),
  );
  const more = Object.fromEntries(Array.from({ length: 1_500 }, (_, i) => [`f${i}`, 1]));
  const long = await api.call('POST', '/v1/monitors', { body: { ...quick('many'), ...more } });
  expect(long.body.errors).toHaveLength(1_001);
  expect(long.body.errors.at(-1)?.detail).toBe('has 500 more faults');
});

test('a link to a page redirects programs to the API, but not browsers behind a proxy', async () => {
  const locationWith = async (authorization: string) => {
    const response = await fetch(`${api.url}/incidents/1/evidence`, {
      headers: { authorization },
      redirect: 'manual',
    });
    await response.body?.cancel();
    return response.headers.get('location');
  };
  expect(await locationWith(`Bearer ${await network.token()}`)).toBe('/v1/incidents/1/evidence');
  expect(await locationWith('Basic YTpi')).toBeNull();
});

test('a baseline link redirects programs to the API, and browsers to the monitor', async () => {
  await api.create('usual');
  const link = `${api.url}/monitors/usual/baseline`;
  const headers = { authorization: `Bearer ${await network.token()}` };
  expect(await (await fetch(link, { headers })).json()).toEqual(
    expect.objectContaining({ monitor: 'usual', anomalies: expect.anything() as unknown }),
  );
  expect((await fetch(link, { redirect: 'manual' })).headers.get('location')).toBe(
    '/monitors/usual',
  );
});

describe('a client’s headers', () => {
  /** `fetch` would add a user agent. */
  async function read(path: string, headers: Record<string, string>): Promise<unknown> {
    const authorization = `Bearer ${await network.token()}`;
    const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
    get(api.url + path, { headers: { authorization, ...headers } }, resolve).on('error', reject);
    return json(await promise);
  }

  test.each([
    { accept: 'application/json, application/problem+json' },
    { 'user-agent': 'trustmonitor' },
    { 'user-agent': 'trustmonitor-cli' },
  ])('hide no monitor and no field: %j', async (headers) => {
    const url = 'https://shop.example/';
    for (const [id, body] of Object.entries({
      site: { url, strict: { regionalOutage: false } },
      zone: { type: 'dnssec', host: 'shop.example' },
      page: { type: 'browser', url },
    }))
      await api.call('PUT', `/v1/monitors/${id}`, { body: { ...body, enabled: false } });
    const listed = await read('/v1/monitors', headers);
    const { data } = listed as { data: { id: string }[] };
    const ids = ['page', 'site', 'zone'];
    const ours = data.filter(({ id }) => ids.includes(id));
    expect(ours.map(({ id }) => id).toSorted()).toEqual(ids);
    for (const one of ours) expect(one).toHaveProperty('spec');
    expect(ours.find(({ id }) => id === 'site')).toMatchObject({ lenient: ['regionalOutage'] });
  });

  test.each([`/log/payload/${'0'.repeat(64)}`, '/log/monitors/shop'])(
    'keep %s only from the audits that would report a forgery',
    async (path) => {
      for (const old of ['trustmonitor-cli', 'trustmonitor-cli/2', 'trustmonitor-cli/3']) {
        expect(await read(path, { 'user-agent': old })).toMatchObject({
          code: 'input.invalid',
          detail: 'this trustmonitor is too old for the log: update it',
        });
      }
      expect(await read(path, { 'user-agent': 'trustmonitor-cli/4' })).toMatchObject({
        code: 'not_found',
      });
    },
  );
});
