/**
 * Sends oversized, deep and costly input to every route and every text field of the API's description. What each costs
 * is measured by `npm run bench -- limits`.
 */
import { INPUT_LIMITS } from '@trustmonitor/protocol';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { DEFAULT_LIMITS, type LimitName } from '../../../src/api/http/rate-and-size-limits.ts';
import {
  NOWHERE,
  isText,
  listRoutes,
  send,
  type Call,
  type Route,
} from '../../support/api-fields.ts';
import { each } from '../../support/api-walk.ts';
import {
  COSTLY_TEXTS,
  fillQuery,
  fillText,
  many,
  nest,
  writeBody,
  writeMarks,
} from '../../support/costly-input.ts';
import { testNetwork } from '../../support/network.ts';
import { addSource, trigger } from '../../support/sources.ts';

// Small enough that a body past them is quick to send.
const apiLimits = {
  ...DEFAULT_LIMITS,
  'body-bytes': 1_000_000,
  'apply-bytes': 1_100_000,
  'source-bytes': 1_200_000,
  requests: 1_000_000,
};
const network = await testNetwork();
await network.start({ apiLimits });
const routes = await listRoutes(network.api);
const token = await network.token();
const ask = (route: Route, call: Call) => send(network.api.url, token, route, call);

/** Any other route that needs no token must take only `public-bytes`, and the rest `body-bytes`. */
const LARGER: Readonly<Record<string, LimitName>> = {
  'POST /v1/plan': 'apply-bytes',
  'POST /v1/apply': 'apply-bytes',
  // A storm of alerts, behind the secret in its address.
  'POST /alerts/{secret}': 'source-bytes',
  // It is only scanned until its key is known.
  'POST /v2/enqueue': 'body-bytes',
  'POST /v1/agents/join': 'join-bytes',
  'POST /v1/session/join': 'join-bytes',
  'POST /v1/session/passkey': 'join-bytes',
};
/** Alertmanager retries a 503, and would give up on a 413. */
const isSource = ({ name }: Route) => /^POST \/(?:alerts|v2)\//.test(name);
/** A ping keeps only the ends of its body, and parses none of it. */
const isPing = ({ name }: Route) => name.includes(' /ping/');
const findLimit = ({ name, needsToken }: Route): LimitName =>
  LARGER[name] ?? (needsToken ? 'body-bytes' : 'public-bytes');

type Event = ReturnType<typeof trigger>;

const writes = routes.filter(({ method }) => method !== 'GET');

test.each(writes.filter((one) => !isPing(one)))('$name measures its body first', async (route) => {
  const limit = findLimit(route);
  const tooLarge = isSource(route) ? 503 : 413;
  const values = route.needsToken || isSource(route) ? 'body-values' : 'public-values';
  const key = route.name === 'POST /v2/enqueue' && (route.example as Event).routing_key;
  const headers = key ? { 'x-routing-key': key } : {};
  const [large, deep, full] = await Promise.all(
    [
      `{"a":"${'x'.repeat(apiLimits[limit])}`,
      nest(300).slice(0, 400),
      `{"a":[${'0,'.repeat(apiLimits[values])}0]}`,
    ].map((raw) => ask(route, { what: '', raw, headers })),
  );
  expect(large).toEqual({ status: tooLarge, text: expect.stringContaining(`(limit ${limit})`) });
  expect(deep).toEqual({
    status: 400,
    text: expect.stringContaining('line 1, column 261: it is nested more than 256 levels'),
  });
  expect(full).toEqual({
    status: tooLarge,
    text: expect.stringMatching(/"\/a: at most [\d,]+ values .*\(limit [a-z-]+-values\)/),
  });
});

test.each(writes.filter(isPing))('$name takes a body of any size', async (route) => {
  expect((await ask(route, { what: '', raw: nest(1_000_000) })).status).toBe(200);
});

const listTexts = ({ fields }: Route) => fields.filter(({ schema }) => isText(schema));
/** Of a route with many fields, such as those of monitors and channels, the gate fills every eighth. */
function sampleTexts(route: Route) {
  const texts = [...listTexts(route).entries()];
  const isWhole = isLongRun || texts.length <= 40;
  return texts.filter(([i]) => isWhole || (i + writes.indexOf(route)) % 8 === 0);
}

const withTexts = writes.filter((route) => listTexts(route).length > 0);

/** A source's long text is cut, and a key ring is one text. */
const takesLongTexts = (route: Route) => isSource(route) || route.name === 'POST /v1/keyrings';

test.each(withTexts.filter((route) => !takesLongTexts(route)))(
  '$name refuses each text that is too long, and names its place',
  async (route) => {
    const anyText = 'x'.repeat(apiLimits['body-characters'] + 1);
    await each(sampleTexts(route), async ([, field]) => {
      const { maxLength } = field.schema;
      const long = maxLength === undefined ? anyText : writeMarks(4 * maxLength + 2_000);
      const raw = writeBody(route, field, long);
      const { status, text } = await ask(route, { what: '', raw });
      const isPastBytes = Buffer.byteLength(raw) > apiLimits[findLimit(route)];
      // Another form of a union may have a field of this name, and refuse the text for other reasons.
      const isShared = route.fields.some((one) => one !== field && one.pointer === field.pointer);
      const place = field.pointer.replace(/^\/endpoint$/, '/(?:endpoint|url)');
      const words = isShared
        ? `"pointer":"${place.replace(/\/\w+$/, '')}/`
        : `"pointer":"${place}","detail":"[^"]*(?:[\\d,]+ characters|must be one of)`;
      expect([field.pointer, status, text]).toEqual([
        field.pointer,
        expect.toBeOneOf([413, 422]),
        expect.stringMatching(isPastBytes ? `limit ${findLimit(route)}` : words),
      ]);
    });
  },
);

test.each(withTexts)('$name answers for costly text in each field', async (route) => {
  const room = { bytes: apiLimits[findLimit(route)], values: 0 };
  await each(sampleTexts(route), async ([i, field]) => {
    // Each text comes up, and the test stays short.
    const [what, write] = COSTLY_TEXTS[i % COSTLY_TEXTS.length]!;
    const raw = writeBody(route, field, fillText(field, room, write));
    const { status, text } = await ask(route, { what, raw });
    expect([field.pointer, what, status < 500 ? '' : text]).toEqual([field.pointer, what, '']);
  });
});

test('every parameter of a query takes costly text', async () => {
  const queries = routes.flatMap((route) => route.queries.map((name) => ({ route, name })));
  await each([...queries.entries()], async ([i, { route, name }]) => {
    const [what, write] = COSTLY_TEXTS[i % COSTLY_TEXTS.length]!;
    const { status, text } = await ask(route, { what, path: fillQuery(route, name, write) });
    expect([route.name, name, status < 500 ? '' : text]).toEqual([route.name, name, '']);
  });
});

test('the walk reaches the fields of nested unions', () => {
  const pointers = listTexts(routes.find(({ name }) => name === 'POST /v1/plan')!);
  expect(pointers.map(({ pointer }) => pointer)).toEqual(
    expect.arrayContaining(['/monitors/0/http/headers/a/secret', '/channels/0/routingKey']),
  );
});

test.each([
  ['/status/checkout/unlock', 'public-bytes'],
  ['/status/checkout/subscribe', 'public-bytes'],
  ['/status/checkout/confirm/secret', 'form-bytes'],
  ['/ack/secret', 'public-bytes'],
  ['/answers/twilio/secret', 'form-bytes'],
] as const)('the form at %s has the limit %s', async (path, limit) => {
  const headers = {
    accept: 'application/json',
    'content-type': 'application/x-www-form-urlencoded',
  };
  const post = (bytes: number) =>
    network.api.as(null).call('POST', path, { raw: 'a'.repeat(bytes), headers });
  expect((await post(apiLimits[limit])).status).not.toBe(413);
  expect((await post(apiLimits[limit] + 1)).body.detail).toContain(`(limit ${limit})`);
});

test('a body for no route is not read', async () => {
  const { status } = await network.api.as(null).call('POST', '/v1/nothing', { raw: '{"a":' });
  expect(status).toBe(404);
});

test('a client that is still sending gets the refusal', async () => {
  const raw = `{"email":"${'a'.repeat(30_000_000)}"}`;
  const { body } = await network.api.as(null).call('POST', '/v1/session/password', { raw });
  expect(body.detail).toContain('(limit public-bytes)');
});

test('headers past their limit are refused by its name', async () => {
  const most = INPUT_LIMITS['request-head-bytes'].value;
  const get = (bytes: number) =>
    network.api.call('GET', '/healthz', { headers: { cookie: 'a'.repeat(bytes) } });
  expect((await get(most - 1_000)).status).toBe(200);
  expect((await get(most)).body.detail).toContain('(limit request-head-bytes)');
});

test('a monitor has a limited number of labels, also after bulk changes', async () => {
  const most = INPUT_LIMITS.labels.value;
  const labels = (count: number) => Object.fromEntries(many(count, (i) => [`k${i}`, 'v']));
  const put = (count: number) =>
    network.api.call('PUT', '/v1/monitors/labelled', {
      body: { name: 'Labelled', url: NOWHERE, enabled: false, labels: labels(count) },
    });
  for (const count of [most + 1, 50_000])
    expect((await put(count)).body.detail).toContain(`/labels must not have more than ${most}`);
  expect((await put(most)).status).toBe(200);
  const body = { action: 'label', ids: ['labelled'], labels: { more: 'v' } };
  expect((await network.api.call('POST', '/v1/bulk', { body })).text).toContain('(limit labels)');
});

test("a plan's defaults count once for each of its monitors", async () => {
  const defaults = { assertions: [`body contains "${'a'.repeat(2_000)}"`] };
  const monitors = many(1_000, (i) => ({ name: `M ${i}`, url: NOWHERE }));
  const { body } = await network.api.call('POST', '/v1/plan', { body: { defaults, monitors } });
  expect(body.detail).toMatch(/^\/defaults: .*limit apply-bytes/);
});

test("an event past a limit is reported at its source, and a stranger's is not parsed", async () => {
  const source = await addSource(network.api, 'large-events', { type: 'pagerduty' });
  const post = (key: string, details: unknown, isKeyLast = false) => {
    const { routing_key, ...rest } = trigger({ key }, 'a', { custom_details: details });
    const body = isKeyLast ? { ...rest, routing_key } : { routing_key, ...rest };
    return source.post(body);
  };
  const rows = many(apiLimits['body-values'], () => 0);
  expect((await post('0'.repeat(32), rows)).status).toBe(404);
  expect((await post(source.key, 'x'.repeat(900_000), true)).status).toBe(202);

  expect((await post(source.key, rows, true)).status).toBe(503);
  expect(JSON.stringify(await source.show())).toContain('(limit body-values)');
  expect((await post(source.key, 'x'.repeat(apiLimits['body-bytes']))).status).toBe(503);
  expect(JSON.stringify(await source.show())).toContain('(limit body-bytes)');
});

test("an event's key is found wherever its body is cut", async () => {
  const { key } = await addSource(network.api, 'slow-events', { type: 'pagerduty' });
  const bytes = Buffer.from(JSON.stringify(trigger({ key }, 'a', {})));
  const sent = request(`${network.api.url}/v2/enqueue`, { method: 'POST' });
  sent.setHeader('content-type', 'application/json');
  for (const byte of bytes)
    await new Promise((done) => sent.write(Buffer.of(byte), () => setImmediate(done)));
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage];
  expect(response.resume().statusCode).toBe(202);
});
