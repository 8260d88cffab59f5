/** Walks every resource through the whole contract, and sends every example, all from the OpenAPI document. */
import { createConfig, lintFromString } from '@redocly/openapi-core';
import { RESOURCE_KINDS } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { Value } from 'typebox/value';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { listResources, readDocument } from '../../support/openapi-document.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { startSmtp } from '../../support/smtp.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());
const document = await readDocument(api);
const resources = listResources(document);

// What the examples name.
const smtp = await startSmtp();
afterAll(smtp.close);
const heartbeats = await startReceiver();
afterAll(() => heartbeats.close());
await api.call('POST', '/v1/channels', { body: { ...smtp.channel, id: 'ops' } });
await api.create('checkout', { enabled: false });
await joined(api, 'ada@example.com', { role: 'editor' });

const nowhere = `https://127.0.0.1:${await closedPort()}`;

/** With this machine in place of other hosts, a region of this network, and a month that is over on any date. */
function readExample(method: string, path: string): { id?: string } | undefined {
  const example = document.paths[path]![method]?.requestBody?.content['application/json']?.example;
  if (example === undefined) return undefined;
  const text = JSON.stringify(example)
    .replace('eu-west', path === '/v1/regions' ? 'new' : 'eu')
    .replace(/https:\/\/heartbeats\.example[^"]*/, heartbeats.url)
    // A webhook's path is shown as `***`, which would hide whether a patch took effect.
    .replace('hooks.example/pages', 'hooks.example/')
    .replace(/"month":"\d{4}/, '"month":"2020');
  return JSON.parse(text.replaceAll(/https:\/\/[^/"]+/g, nowhere)) as object;
}

const countChanges = () => sql.count('audit', "actor <> 'system'");

/** Calls an operation, and holds the answer against the document. */
const callerOf =
  (route: string, id: string) =>
  async (status: number, request: string, body?: unknown, headers: Record<string, string> = {}) => {
    const [method = '', query = ''] = request.split(' ');
    const answer = await api.call<object>(method, route.replace('{id}', id) + query, {
      body,
      headers,
    });
    expect(answer.status, `${request}: ${answer.text}`).toBe(status);
    const documented = document.paths[route]![method.toLowerCase()]!.responses[status];
    for (const { schema } of Object.values(status === 204 ? {} : documented!.content!))
      expect([...Value.Errors(schema, answer.body)]).toEqual([]);
    return { ...answer, etag: answer.headers.get('etag') ?? '' };
  };

test('everything that a monitors file holds is a resource, and so are teams', () => {
  const paths = [...RESOURCE_KINDS.map(({ path }) => path), '/v1/teams'];
  expect(resources.map(({ list, one }) => list ?? one)).toEqual(expect.arrayContaining(paths));
});

describe.each(resources)('$one', ({ one, list }) => {
  const call = callerOf(one, list === null ? 'checkout' : 'walked');
  const [{ id: _id, ...body }, patch] = [readExample('put', one)!, readExample('patch', one)];
  const writes = [
    ['PUT', body, 200],
    ['PATCH', patch, 200],
    ['DELETE', undefined, 204],
  ] as const;
  const offered = writes.filter(([method]) => method.toLowerCase() in document.paths[one]!);

  test('is created by PUT, which also takes what GET returns', async () => {
    const { etag } = await call(200, 'PUT', body);
    const read = await call(200, 'GET');
    const again = await call(200, 'PUT', read.body, { 'if-match': etag });
    expect([read.etag, again.etag]).toEqual([etag, etag]);
  });

  test('is unchanged after failed preconditions and dry runs', async () => {
    const [before, changes] = [await call(200, 'GET'), await countChanges()];
    await call(412, 'PUT', body, { 'if-none-match': '*' });
    await call(428, 'PATCH', patch);
    await call(422, 'PATCH', { nonsense: 1 }, { 'if-match': '*' });
    for (const [method, sent, status] of offered) {
      await call(412, method, sent, { 'if-match': '"stale"' });
      await call(412, `${method} ?dryRun=true`, sent, { 'if-match': '"stale"' });
      await call(422, `${method} ?dry_run=true`, sent, { 'if-match': '*' });
      await call(status, `${method} ?dryRun=true`, sent, { 'if-match': before.etag });
    }
    expect([(await call(200, 'GET')).etag, await countChanges()]).toEqual([before.etag, changes]);
  });

  test('lets one of ten writers with one ETag win', async () => {
    const headers = { 'if-match': (await call(200, 'GET')).etag };
    const path = one.replace('{id}', list === null ? 'checkout' : 'walked');
    const answers = await Promise.all(
      Array.from({ length: 10 }, () => api.call('PATCH', path, { body: patch, headers })),
    );
    expect(answers.map(({ status }) => status).filter((status) => status !== 412)).toEqual([200]);
    const after = (await call(200, 'GET')).body as { spec?: object };
    expect(after.spec ?? after).toMatchObject(patch!);
  });

  if (offered.length < writes.length) return;
  test('is deleted', async () => {
    await call(204, 'DELETE', undefined, { 'if-match': (await call(200, 'GET')).etag });
    await call(404, 'GET');
    await call(404, 'DELETE');
    await call(404, 'PATCH', patch, { 'if-match': '*' });
    await call(412, 'PUT', body, { 'if-match': '*' });
  });
});

test.each(resources.filter(({ list }) => list !== null))(
  '$list creates once, and lists in pages',
  async ({ list, one }) => {
    const call = callerOf(list!, '');
    for (const id of ['x1', 'x2']) {
      const [body, key] = [{ ...readExample('post', list!), id }, { 'idempotency-key': one + id }];
      expect((await call(201, 'POST ?dryRun=true', body, key)).body).toMatchObject({ id });
      await callerOf(one, id)(404, 'GET');
      const created = await call(201, 'POST', body, key);
      expect(created.headers.get('location')).toBe(`${list}/${id}`);
      expect((await call(201, 'POST', body, key)).text).toBe(created.text);
      expect((await api.call('POST', list!, { body })).body.detail).toContain(`${id} already`);
    }
    const pages: string[] = [];
    for (let next: string | null = ''; next !== null;) {
      const page = (await call(200, `GET ?limit=1${next}`)).body as List<{ id: string }>;
      pages.push(page.data.map(({ id }) => id).join());
      next = page.nextCursor && `&cursor=${page.nextCursor}`;
    }
    expect(pages.slice(-2)).toEqual(['x1', 'x2']);
    await call(422, `GET ?cursor=${Buffer.from('["\\u0000","a"]').toString('base64url')}`);
    for (const id of ['x1', 'x2']) await callerOf(one, id)(204, 'DELETE');
  },
);

test("a PUT keeps a page's domain, and the retention that an SLA does not mention", async () => {
  const page = { ...readExample('put', '/v1/status-pages/{id}'), domain: 'status.example' };
  for (const _ of [1, 2])
    expect(
      (await callerOf('/v1/status-pages/{id}', 'checkout')(200, 'PUT', page)).body,
    ).toMatchObject(page);
  const kept: boolean[] = [];
  for (const keepResults of [true, undefined, false]) {
    const { text } = await callerOf('/v1/monitors/{id}/sla', 'checkout')(200, 'PUT', {
      credits: [],
      keepResults,
    });
    kept.push(text.includes('keepResults'));
  }
  expect(kept).toEqual([true, true, false]);
});

const operations = Object.entries(document.paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, operation]) => ({ path, method, operation })),
);

test('every other write refuses a dry run', async () => {
  const changes = await countChanges();
  for (const { path, method, operation } of operations) {
    const canDryRun = operation.parameters?.some(({ name }) => name === 'dryRun');
    if (method === 'get' || canDryRun || !path.startsWith('/v1/')) continue;
    const url = `${path.replaceAll(/\{\w+\}/g, 'checkout')}?dryRun=true`;
    const { text } = await api.call(method.toUpperCase(), url, { body: readExample(method, path) });
    expect.soft(text, `${method} ${path}`).toContain('has no parameter dryRun');
  }
  expect(await countChanges()).toBe(changes);
});

test('an unknown parameter is named, and a precondition without an ETag fails', async () => {
  for (const list of ['agents', 'regions', 'agents/join-tokens']) {
    const { status, headers } = await api.call('GET', `/v1/${list}?colour=red&%0D%0A=1`);
    expect([status, headers.get('x-trustmonitor-ignored')]).toEqual([200, 'colour, %0D%0A']);
  }
  const stale = { body: {}, headers: { 'if-match': '"1"' } };
  expect((await api.call('PUT', '/v1/regions/eu/drain', stale)).status).toBe(412);
});

test('times are any of RFC 3339, and only real ones', async () => {
  const expire = async (expiresAt: string) => {
    const body = { name: 'timed', scopes: ['read'], expiresAt };
    const answer = await api.call<{ expiresAt?: string }>('POST', '/v1/tokens', { body });
    return answer.body.expiresAt ?? answer.text;
  };
  for (const time of [
    '2099-01-05T12:00:00Z',
    '2099-01-05t13:30:00.000000000009+01:30',
    '2099-01-05 12:00:00-00:00',
  ])
    expect(await expire(time)).toBe('2099-01-05T12:00:00.000Z');
  expect(await expire('2098-12-31T23:59:60Z')).toBe('2098-12-31T23:59:59.999Z');
  for (const time of ['2099-02-29T00:00:00Z', '2099-01-05T12:00:60Z', '2099-01-05T12:00:00 CET'])
    expect(await expire(time)).toContain('a real day and time');

  const ranged = operations.filter(({ operation }) =>
    operation.parameters?.some(({ name }) => name === 'to'),
  );
  expect(ranged.length).toBeGreaterThan(10);
  for (const { path } of ranged.filter((one) => one.path.startsWith('/v1/'))) {
    const ask = async (to: string) =>
      (await api.call('GET', `${path.replace(/\{\w+\}/, 'checkout')}?to=${encodeURIComponent(to)}`))
        .text;
    expect(await ask('2026-02-30T00:00:00.000Z'), path).toContain('a real day and time');
    expect(await ask('2026-02-28T00:00:00+01:00'), path).not.toContain('/to ');
  }
});

/** No document can hold a valid signature or password. */
const NEEDS_SECRET = /^\/v1\/(?:session|keyrings|agents\/join$)|credential$/;

test('no example is refused as invalid', async () => {
  const uuid = '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d17';
  for (const { one } of resources) {
    const body = readExample('put', one)!;
    await callerOf(one, body.id ?? 'checkout')(200, 'PUT', body);
  }
  for (const { path, method, operation } of operations) {
    const body = readExample(method, path);
    if (body === undefined) continue;
    const parent = resources.find(({ one }) => path.startsWith(one))?.one;
    const ids = [(parent && readExample('put', parent)?.id) ?? 'eu', uuid];
    const schema = operation.parameters?.find((one) => one.in === 'path')?.schema ?? {};
    const url = path.replace(
      /\{\w+\}/,
      ids.find((id) => Value.Check(schema, id)) ?? 'A'.repeat(43),
    );
    const { status, text } = await api.call(method.toUpperCase(), url, {
      body,
      headers: { 'if-match': '*' },
    });
    const refusals = NEEDS_SECRET.test(path) ? [500] : [400, 422, 500];
    expect.soft(refusals, `${method} ${path}: ${text}`).not.toContain(status);
    expect
      .soft(Object.keys(operation.responses), `${method} ${path}: ${text}`)
      .toContain(String(status));
  }
});

test("the document passes Redocly's recommended rules", async () => {
  const source = (await api.call('GET', '/openapi.json')).text;
  const problems = await lintFromString({
    source,
    config: await createConfig({ extends: ['recommended'] }),
  });
  expect(problems.map(({ message, location }) => `${location[0]?.pointer}: ${message}`)).toEqual(
    [],
  );
});
