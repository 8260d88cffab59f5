/** Channel secrets over the API: write-only, kept across edits, and bound to their destination. */
import {
  CHANNEL_KINDS,
  type AuditResource,
  type Channel,
  type DeliveryResource,
} from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { Browser } from '../../support/services/push-service.ts';

const CLOSED_PORT = await closedPort();

const receiver = await startReceiver();
const network = await testNetwork();
await network.start();
const { api } = network;
afterAll(() => receiver.close());

const PLANTED = 'Planted0Secret0Planted0Secret012';
const { origin } = new URL(receiver.url);
/** Nothing listens there. */
const NOWHERE = `http://127.0.0.1:${CLOSED_PORT}`;
const base64 = Buffer.from(PLANTED).toString('base64');

/** One of each kind; each delivery fails in its own way. */
const WRITTEN: readonly Record<string, unknown>[] = [
  { type: 'webhook', url: receiver.url, secrets: [`whsec_${base64}`] },
  { type: 'slack', url: `${origin}/slack/${PLANTED}` },
  {
    type: 'slackapp',
    apiUrl: NOWHERE,
    channelId: 'C0123ABCD',
    botToken: `xoxb-${PLANTED}`,
    appToken: `xapp-${PLANTED}`,
  },
  { type: 'discord', url: `${NOWHERE}/${PLANTED}` },
  { type: 'teams', url: `${origin}/teams?sig=${PLANTED}` },
  { type: 'telegram', apiUrl: origin, chatId: '-1', botToken: `1:${PLANTED}` },
  { type: 'pagerduty', apiUrl: origin, routingKey: PLANTED },
  { type: 'opsgenie', apiUrl: origin, apiKey: PLANTED },
  { type: 'ntfy', url: origin, topic: PLANTED, token: PLANTED },
  { type: 'alertmanager', url: origin, username: 'tm', password: PLANTED },
  { type: 'apprise', url: origin, urls: [`json://${PLANTED}`, 'json://x'] },
  { type: 'googlechat', url: `${origin}/v1/spaces/A/messages?token=${PLANTED}` },
  { type: 'matrix', url: origin, roomId: '!a:b.example', accessToken: PLANTED },
  { type: 'gotify', url: origin, token: PLANTED },
  { type: 'pushover', apiUrl: origin, token: PLANTED.slice(0, 30), user: PLANTED.slice(0, 30) },
  {
    type: 'twilio',
    apiUrl: origin,
    accountSid: `AC${'0'.repeat(32)}`,
    authToken: PLANTED,
    from: '+4930123456',
    to: ['+4930987654'],
  },
  { type: 'jsm', apiUrl: origin, apiKey: PLANTED },
  {
    type: 'template',
    url: `${origin}/any/${PLANTED}`,
    token: PLANTED,
    body: '{"token": {{ token | json }}}',
  },
  {
    type: 'webpush',
    site: 'https://tm.example',
    url: `${NOWHERE}/${PLANTED}`,
    p256dh: new Browser().p256dh,
    auth: PLANTED.slice(0, 22),
  },
  {
    type: 'email',
    host: '127.0.0.1',
    port: CLOSED_PORT,
    security: 'tls',
    username: 'tm',
    password: PLANTED,
    from: 'a@b.example',
    to: ['c@d.example'],
  },
].map((fields) => ({ id: `c-${fields.type}`, ...fields }));

const put = (channel: Record<string, unknown>, headers: Record<string, string> = {}) =>
  api.call<Channel>('PUT', `/v1/channels/${String(channel['id'])}`, { body: channel, headers });

describe('a secret', () => {
  test('never appears in responses, deliveries, audit entries, logs or the database', async () => {
    const answers: unknown[] = [];
    for (const channel of WRITTEN) {
      const id = String(channel['id']);
      receiver.always(`/slack/${PLANTED}`, status(404));
      const written = await put(channel);
      expect([id, written.status]).toEqual([id, 200]);
      const tested = await api.call<DeliveryResource>('POST', `/v1/channels/${id}/test`, {
        body: {},
      });
      expect([id, tested.status]).toEqual([id, 200]);
      const read = await api.call('GET', `/v1/channels/${id}`);
      answers.push(written.body, [...written.headers], tested.body, read.body, [...read.headers]);
      answers.push(await api.get(`/v1/channels/${id}/deliveries`));
    }
    answers.push(await api.get('/v1/channels'), await api.get('/v1/audit'));
    for (const table of ['channel', 'outbox', 'audit']) {
      answers.push(await network.sql.rows(`select t::text from ${table} t`));
    }
    const shown = JSON.stringify([answers, network.logs]);
    expect(shown).toContain('"secretRef"');
    // A prefix of a secret must not leak either.
    for (const spelling of [PLANTED.slice(0, 22), base64]) expect(shown).not.toContain(spelling);
    expect(new Set(WRITTEN.map(({ type }) => type)).size).toBe(CHANNEL_KINDS.length);
    expect(receiver.messages.map(({ path }) => path)).toContain(`/slack/${PLANTED}`);
  });

  test('is kept by reference, and replacing it changes the ETag', async () => {
    const channel = { id: 'kept', type: 'slack', url: `${origin}/kept/${PLANTED}` };
    const first = await put(channel);
    expect(first.body).toEqual({ ...channel, url: { secretRef: 'url' } });
    const again = await put({ ...first.body });
    const same = await put(channel);
    const etags = [first, again, same].map(({ headers }) => headers.get('etag'));
    expect(new Set(etags).size).toBe(1);
    await api.call('POST', '/v1/channels/kept/test');
    expect(receiver.of(`/kept/${PLANTED}`)).toHaveLength(1);
    const other = await put({ ...channel, url: `${origin}/other` }, { 'if-match': etags[0]! });
    expect(other.body).toEqual(first.body);
    expect(other.headers.get('etag')).not.toBe(etags[0]);
    const { data } = await api.get<List<AuditResource>>('/v1/audit?subject=kept');
    const written = data.filter(({ action }) => action === 'channel.written');
    expect(written).toHaveLength(2);
  });

  test('in a list is renumbered when an earlier one is removed', async () => {
    const [one, two] = ['A', 'B'].map((letter) => `whsec_${letter.repeat(40)}`);
    const channel = {
      id: 'rotated',
      type: 'webhook',
      url: `${origin}/rotated`,
      secrets: [one, two],
    };
    expect((await put(channel)).status).toBe(200);
    const signatures = async () => {
      await api.call('POST', '/v1/channels/rotated/test');
      const sent = receiver.of('/rotated').at(-1)!;
      return String(sent.headers['webhook-signature']).split(' ').length;
    };
    expect(await signatures()).toBe(2);
    const secrets = [{ secretRef: 'secrets.1' }, `whsec_${'C'.repeat(40)}`];
    const rotated = await put({ ...channel, secrets });
    expect(rotated.body).toMatchObject({
      secrets: [{ secretRef: 'secrets.0' }, { secretRef: 'secrets.1' }],
    });
    expect(await signatures()).toBe(2);
    // Signing secrets are never sent, so they survive a change of URL.
    const moved = { ...rotated.body, url: `${origin}/rotated?x` };
    expect((await put(moved)).status).toBe(200);
  });

  test('must be entered again by an editor, unless the change is harmless', async () => {
    const editor = await api.withScopes('channels:write', 'read');
    const edit = (channel: { id: string }) =>
      editor.call('PUT', `/v1/channels/${channel.id}`, { body: channel });
    const channel = { id: 'bound', type: 'opsgenie', apiUrl: origin, apiKey: PLANTED };
    const { body } = await put(channel);
    const stolen = await edit({ ...body, apiUrl: NOWHERE });
    expect([stolen.status, stolen.body]).toMatchObject([
      422,
      { code: 'input.invalid', errors: [{ pointer: '/apiKey' }] },
    ]);
    expect((await edit({ ...body, tags: ['shop'] })).status).toBe(200);
    expect((await edit({ ...channel, apiUrl: NOWHERE })).status).toBe(200);
    expect((await put({ ...body, apiUrl: origin })).status).toBe(200);

    const desk = {
      id: 'desk',
      type: 'template',
      body: '{}',
      url: `${origin}/${PLANTED}`,
      token: 't',
    };
    const [url, token] = [{ secretRef: 'url' }, { secretRef: 'token' }];
    expect((await put(desk)).status).toBe(200);
    for (const [change, why] of [
      [{ url: token, token: url }, 'the secret token was stored for another field'],
      [{ url, token: NOWHERE }, '/token changes, so url cannot be kept'],
      [{ url: NOWHERE, token }, '/url changes, so token cannot be kept'],
      [{ url, token, body: '{{ token | json }}' }, '/body changes, so url cannot be kept'],
    ] as const) {
      expect((await edit({ ...desk, ...change })).body.detail).toBe(why);
    }
    expect((await edit({ ...desk, url })).status).toBe(200);
  });

  test('that was never written cannot be referred to', async () => {
    const channel = { id: 'new', type: 'pagerduty', routingKey: { secretRef: 'routingKey' } };
    const refused = await put(channel);
    expect([refused.status, refused.body]).toMatchObject([
      422,
      { errors: [{ pointer: '/routingKey', detail: 'there is no stored secret routingKey' }] },
    ]);
    const plan = { monitors: [], channels: [{ ...channel, routingKey: PLANTED }, { ...channel }] };
    const applied = await api.call('POST', '/v1/apply', {
      body: { ...plan, channels: [plan.channels[0], { ...channel, id: 'newer' }] },
    });
    expect([applied.status, applied.body]).toMatchObject([
      422,
      { errors: [{ pointer: '/channels/1/routingKey' }] },
    ]);
    expect((await api.call('GET', '/v1/channels/new')).status).toBe(404);
  });
});

describe('a password in an address', () => {
  const withLogin = (login: string) => origin.replace('//', `//${login}@`);
  const LOGIN = `ada:${PLANTED}%40`;
  const BASIC = `Basic ${Buffer.from(`ada:${PLANTED}@`).toString('base64')}`;
  const sendTest = async (id: string) => {
    await api.call('POST', `/v1/channels/${id}/test`);
    return receiver.messages.findLast(({ path }) => path.startsWith(`/${id}`))!;
  };

  test.each([
    ['ntfy', 'url', { topic: 'alerts' }],
    ['webhook', 'url', {}],
    ['pagerduty', 'apiUrl', { routingKey: 'a'.repeat(32) }],
  ])('of %s is sealed, sent, and kept only for that address', async (type, field, rest) => {
    const id = `login-${type}`;
    const channel = { id, type, [field]: `${withLogin(LOGIN)}/${id}`, ...rest };
    const first = await put(channel);
    expect(first.body).toHaveProperty(
      field,
      `${withLogin('***')}/${type === 'webhook' ? '***' : id}`,
    );
    const rows = await network.sql.rows('select t::text from channel t where id = $1', [id]);
    expect(JSON.stringify([rows, await api.get('/v1/audit')])).not.toContain(PLANTED);

    const editor = await api.withScopes('channels:write', 'read');
    const edit = (changes: object) =>
      editor.call('PUT', `/v1/channels/${id}`, { body: { ...first.body, ...changes } });
    for (const same of [await edit({}), await edit({ [field]: channel[field] })])
      expect(same.headers.get('etag')).toBe(first.headers.get('etag'));
    expect((await edit({ timezone: 'Europe/Berlin' })).status).toBe(200);
    expect((await sendTest(id)).headers.authorization).toBe(BASIC);

    const moved = await edit({ ...rest, [field]: NOWHERE.replace('//', '//***@') });
    expect(moved.body.detail).toBe(`/${field} changes, so ${field}.credentials cannot be kept`);
    const copied = await put({ ...first.body, ...rest, id: 'copied' });
    expect(copied.body).toMatchObject({ detail: `there is no stored secret ${field}.credentials` });
  });

  test('is sealed in a query too, and a plan sees its change without showing it', async () => {
    const at = (auth: string) => ({
      id: 'query',
      type: 'ntfy',
      url: `${origin}/query?auth=${auth}`,
      topic: 'a',
    });
    expect((await put(at(PLANTED))).body).toHaveProperty('url', `${origin}/query?***`);
    expect((await sendTest('query')).path).toBe(`/query?auth=${PLANTED}`);
    const plan = async (auth: string) => {
      const body = { monitors: [], channels: [at(auth)] };
      return JSON.stringify((await api.call('POST', '/v1/plan', { body })).body);
    };
    const [same, changed] = [await plan(PLANTED), await plan(`${PLANTED}x`)];
    expect(changed).not.toBe(same);
    expect(same + changed).not.toContain(PLANTED);
  });

  test('that an earlier release stored is hidden, still sent, and sealed by the next write', async () => {
    const channel = { id: 'earlier', type: 'ntfy', url: `${withLogin(LOGIN)}/earlier`, topic: 'a' };
    await put({ ...channel, url: origin });
    await network.sql.rows(
      `update channel set definition = definition || jsonb_build_object('url', $1::text) where id = 'earlier'`,
      [channel.url],
    );
    const isInClear = async () =>
      (await network.sql.count(
        'channel',
        `id = 'earlier' and definition::text like '%${PLANTED}%'`,
      )) === 1;
    const reader = await api.withScopes('read');
    const shown = await reader.get<Channel>('/v1/channels/earlier');
    expect(shown).toHaveProperty('url', `${withLogin('***')}/earlier`);
    expect(JSON.stringify(await reader.get('/v1/channels'))).not.toContain(PLANTED);
    expect((await sendTest('earlier')).headers.authorization).toBe(BASIC);

    expect(await isInClear()).toBe(true);
    for (const same of [{ ...shown }, channel]) expect((await put(same)).body).toEqual(shown);
    expect(await isInClear()).toBe(false);
    expect((await sendTest('earlier')).headers.authorization).toBe(BASIC);
  });
});

test('a channel cannot be deleted while a route to it is being written', async () => {
  expect((await put({ id: 'going', type: 'webhook', url: receiver.url })).status).toBe(200);
  const release = await network.sql.lock('routing', 'share');
  const routed = api.call('PUT', '/v1/routing', { body: { notify: ['going'] } });
  const waiting = (n: number) =>
    until(`${n} to wait`, async () => {
      const rows = await network.sql.rows(
        `select from pg_locks l join pg_database d on d.oid = l.database
          where not granted and datname = current_database()`,
      );
      return rows.length === n;
    });
  await waiting(1);
  const deleted = api.call('DELETE', '/v1/channels/going');
  const settled = Promise.all([routed, deleted]);
  await Promise.race([waiting(2), settled]);
  await release();
  const [named, gone] = await settled;
  expect([named.status, gone.status, gone.body.code]).toEqual([200, 409, 'channel.busy']);
  expect((await api.call('PUT', '/v1/routing', { body: {} })).status).toBe(200);
});

test.each([
  [{ type: 'pigeon' }, '/type', 'must be one of webhook, '],
  [{ type: 'slack', url: 'hooks.slack.com' }, '/url', 'must start with http:// or https://'],
  [{ type: 'slack', routingKey: 'x', url: 'http://x' }, '/routingKey', 'is not a known field'],
  [{ type: 'telegram', chatId: '1' }, '/botToken', 'is required'],
  [{ type: 'apprise', url: 'http://x' }, '/key', 'or urls is required'],
])('errors in %j are reported for its channel type', async (fields, pointer, detail) => {
  const { status: code, body } = await put({ id: 'wrong', ...fields });
  expect(code).toBe(422);
  const { errors } = body as unknown as { errors: { pointer: string; detail: string }[] };
  expect(errors).toContainEqual({ pointer, detail: expect.stringContaining(detail) as string });
  const ofOthers = errors.filter((error) => error.pointer !== pointer);
  expect(ofOthers).toEqual([]);
});
