/** Accounts: invitations, each way to sign in, resets, roles, sessions and removal. */
import type {
  AccountResource,
  CreatedToken,
  ListedSession,
  SessionResource,
  TotpOffer,
  UserLink,
  UserResource,
} from '@trustmonitor/protocol';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { quick, type List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import {
  Authenticator,
  Browser,
  PASSWORD,
  invite,
  joined,
  mailedLink,
  secretOf,
  type Options,
  codeOf,
} from '../../support/people.ts';
import { startSmtp } from '../../support/smtp.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const smtp = await startSmtp();
afterAll(smtp.close);
beforeEach(() => network.showLogsOnFailure());
const VIEWER = { role: 'viewer' } as const;
const ADMIN = { role: 'admin' } as const;

async function withPassword(email: string): Promise<Browser> {
  const browser = new Browser(api);
  const link = await invite(api, email, VIEWER);
  expect((await browser.post('/v1/session/join', { link, password: PASSWORD })).status).toBe(201);
  return browser;
}

const byPassword = (email: string, more: object = {}) =>
  new Browser(api).post('/v1/session/password', { email, password: PASSWORD, ...more });

describe('an invitation', () => {
  test('is what the first session is asked for; it works once, and only its hash is stored', async () => {
    const first = new Browser(api);
    const begun = await first.post<SessionResource>('/v1/session', {
      token: await network.token(),
    });
    expect(begun.body.needsAccount).toBe(true);
    const link = await invite(first, 'Ada@Example.com', ADMIN);
    expect(JSON.stringify(await sql.rows('select * from account_link, audit'))).not.toContain(link);
    const ada = new Browser(api);
    expect((await ada.post('/v1/session/join', { link, password: 'short' })).status).toBe(422);
    expect((await ada.post('/v1/session/join', { link })).status).toBe(422);
    const body = { link, password: PASSWORD, name: 'Ada' };
    const both = await Promise.all([1, 2].map(() => ada.post('/v1/session/join', body)));
    expect(both.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([201, 401]);
    expect(await ada.get('/v1/session')).toMatchObject({
      name: 'ada@example.com',
      scopes: ['admin'],
      user: { name: 'Ada' },
    });
    expect(await first.get('/v1/session')).not.toHaveProperty('needsAccount');
    const again = { email: 'ADA@example.com', roles: [VIEWER] };
    expect((await ada.post('/v1/users', again)).body.code).toBe('user.exists');
  });

  test('expires, and a renewed one replaces it', async () => {
    const link = await invite(api, 'late@example.com', VIEWER);
    const renewed = await api.call<UserLink>('POST', '/v1/users/late@example.com/links');
    const open = async (one: string) =>
      (await new Browser(api).post('/v1/session/link', { link: one })).status;
    expect([await open(link), await open(secretOf(renewed.body.url))]).toEqual([401, 200]);
    await sql.rows('update account_link set expires_at = now()');
    expect(await open(secretOf(renewed.body.url))).toBe(401);
  });

  test('is mailed once there is an email channel', async () => {
    const send = async (email: string) =>
      (await api.call<UserLink>('POST', '/v1/users', { body: { email, roles: [VIEWER] } })).body;
    expect(await send('first@example.com')).toMatchObject({ isMailed: false, mailError: null });
    const body = smtp.channel;
    expect((await api.call('PUT', '/v1/channels/mail', { body })).status).toBe(200);
    const { isMailed, url } = await send('second@example.com');
    expect([isMailed, await mailedLink(smtp, 'second@example.com')]).toEqual([true, secretOf(url)]);
  });
});

describe('a password', () => {
  test('is refused and limited alike, whether the account exists or not', async () => {
    await withPassword('ben@example.com');
    const guess = async () => {
      const answers = [];
      for (const email of ['ben@example.com', 'nobody@example.com']) {
        const { status, body } = await byPassword(email, { password: 'wrong' });
        answers.push([status, body.detail, body.hint]);
      }
      expect(answers[0]).toEqual(answers[1]);
      return answers[0]?.[0];
    };
    expect(await guess()).toBe(401);
    await sql.rows('update sign_in_attempt set count = 10');
    expect(await guess()).toBe(429);
    expect((await byPassword('BEN@example.com')).status).toBe(429);
    await sql.rows('update sign_in_attempt set ends_at = now()');
    expect((await byPassword('BEN@example.com')).status).toBe(201);
  });

  test('can need a code, which works once; a mailed reset needs it too, and a recovery does not', async () => {
    const email = 'cy@example.com';
    const cy = await withPassword(email);
    const { secret } = (await cy.post<TotpOffer>('/v1/account/totp')).body;
    const step = Math.floor(Date.now() / 30_000);
    const enable = async (at: number) =>
      (await cy.call('PUT', '/v1/account/totp', { body: { secret, totp: codeOf(secret, at) } }))
        .status;
    expect([await enable(step - 9), await enable(step)]).toEqual([422, 200]);
    expect(JSON.stringify(await sql.rows('select * from account'))).not.toContain(secret);
    expect((await byPassword(email)).body.code).toBe('auth.code_required');
    const totp = codeOf(secret, step + 1);
    expect((await byPassword(email, { totp })).status).toBe(201);
    expect((await byPassword(email, { totp })).status).toBe(401);

    const other = new Browser(api);
    for (const one of ['nobody@example.com', email]) {
      const { status, text } = await other.post('/v1/session/reset', { email: one });
      expect([status, text]).toEqual([202, '{}']);
    }
    const reset = { link: await mailedLink(smtp, email), password: 'another long password' };
    expect((await other.post('/v1/session/join', reset)).body.code).toBe('auth.code_required');
    expect(smtp.mails.flatMap(({ to }) => to)).not.toContain('nobody@example.com');

    const { url } = (await api.call<UserLink>('POST', `/v1/users/${email}/links`)).body;
    expect(await cy.status()).toBe(200);
    expect((await other.post('/v1/session/join', { ...reset, link: secretOf(url) })).status).toBe(
      201,
    );
    expect(await other.get('/v1/account')).toMatchObject({ hasPassword: true, hasTotp: false });
    expect([await cy.status(), (await byPassword(email)).status]).toEqual([401, 401]);
  });
});

describe('a passkey', () => {
  test('signs in once per challenge, verified, and only at its own origin', async () => {
    const { key, url } = await joined(api, 'di@example.com', VIEWER);
    const browser = new Browser(api);
    const options = async () => (await browser.post<Options>('/v1/session/passkey-options')).body;
    const send = async (passkey: object) =>
      (await browser.post('/v1/session/passkey', { passkey })).status;
    const answer = key.get(await options(), url);
    expect([await send(answer), await send(answer)]).toEqual([201, 401]);
    for (const wrong of [
      key.get(await options(), 'http://localhost:1'),
      key.get(await options(), url, 0x01),
      key.get({ challenge: 'bWFkZS11cA' }, url),
      { ...new Authenticator().get(await options(), url), id: answer.id, rawId: answer.id },
      { id: answer.id },
    ]) {
      expect(await send(wrong)).toBe(401);
    }
  });

  test('is added and removed after a recent sign-in, but never the last way in', async () => {
    const eve = await joined(api, 'eve@example.com', VIEWER);
    const [first] = (await eve.get<AccountResource>('/v1/account')).passkeys;
    const remove = async () =>
      (await eve.call('DELETE', `/v1/account/passkeys/${first!.id}`)).status;
    expect(await remove()).toBe(422);
    const options = (await eve.post<Options>('/v1/account/passkey-options')).body;
    const passkey = new Authenticator().create(options, eve.url);
    expect((await eve.post('/v1/account/passkeys', { passkey })).status).toBe(201);
    expect(await remove()).toBe(204);
    expect(
      (await eve.call('PUT', '/v1/account/password', { body: { password: PASSWORD } })).status,
    ).toBe(200);
    for (const what of ['totp', 'password']) {
      expect((await eve.call('DELETE', `/v1/account/${what}`)).status).toBe(204);
    }
    await sql.rows("update session set created_at = now() - interval '31 minutes'");
    expect((await eve.post('/v1/account/passkey-options')).body.code).toBe('auth.stale');
  });
});

test('a trusted session lasts 30 days, even idle; sessions are listed and ended', async () => {
  const email = 'fay@example.com';
  const untrusted = await withPassword(email);
  const phone = new Browser(api);
  const agent = 'Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X) Version/17.0 Safari/604.1';
  const { body } = await phone.call<SessionResource>('POST', '/v1/session/password', {
    body: { email, password: PASSWORD, trusted: true },
    headers: { 'user-agent': agent },
  });
  expect((Date.parse(body.expiresAt!) - Date.now()) / 86_400_000).toBeCloseTo(30, 1);
  const { data } = await phone.get<List<ListedSession>>('/v1/sessions');
  expect(data).toMatchObject([
    { device: 'Safari on iPhone', isCurrent: true },
    { isCurrent: false },
  ]);
  expect(await phone.status('/v1/sessions?user=ada@example.com')).toBe(403);
  await sql.rows("update session set last_used_at = now() - interval '8 days'");
  expect([await phone.status(), await untrusted.status()]).toEqual([200, 401]);
  const path = `/v1/sessions/${data[0]!.id}`;
  expect((await (await joined(api, 'ivy@example.com', VIEWER)).call('DELETE', path)).status).toBe(
    403,
  );
  expect((await api.call('DELETE', path)).status).toBe(204);
  expect(await phone.status()).toBe(401);
});

test('each role can do what those before it can, and a change applies at once', async () => {
  const gus = await joined(api, 'gus@example.com', VIEWER);
  const silence = { match: { monitors: ['x'] }, until: '2999-01-01T00:00:00.000Z', reason: 'r' };
  const allowed = [];
  for (const role of ['viewer', 'responder', 'editor', 'admin']) {
    await api.call('PUT', '/v1/users/gus@example.com/roles', { body: { roles: [{ role }] } });
    const answers = [
      await gus.call('GET', '/v1/monitors'),
      await gus.post('/v1/silences', silence),
      await gus.post('/v1/monitors', quick(role, { enabled: false })),
      await gus.post('/v1/users', { email: 'new@example.com', roles: [VIEWER], mail: false }),
    ];
    allowed.push(answers.map(({ status }) => Number(status < 300)).join(''));
  }
  expect(allowed).toEqual(['1000', '1100', '1110', '1111']);
  expect((await gus.call('DELETE', '/v1/users/gus@example.com')).status).toBe(403);
});

test('removing a person ends their sessions, streams, links, passkeys and tokens', async () => {
  const hal = await joined(api, 'hal@example.com', ADMIN);
  const make = async (by: { call: typeof api.call }, name: string) =>
    api.as(
      (await by.call<CreatedToken>('POST', '/v1/tokens', { body: { name, scopes: ['admin'] } }))
        .body.token,
    );
  const own = await make(hal, 'own');
  const derived = await make(own, 'derived');
  const listed = async () =>
    (await api.get<List<UserResource>>('/v1/users')).data.map(
      ({ kind, name }) => `${kind} ${name}`,
    );
  expect(await listed()).toEqual(
    expect.arrayContaining(['account hal', 'token own', 'token admin']),
  );
  expect(JSON.stringify(await api.get('/v1/tokens?limit=200'))).not.toContain('"name":"hal@');
  const link = secretOf(
    (await api.call<UserLink>('POST', '/v1/users/hal@example.com/links')).body.url,
  );
  const stream = await fetch(`${hal.url}/v1/events`, { headers: hal.headers });

  expect((await api.call('DELETE', '/v1/users/hal@example.com')).status).toBe(204);
  const passkey = hal.key.get(
    (await hal.post<Options>('/v1/session/passkey-options')).body,
    hal.url,
  );
  const answers = [
    ...(await Promise.all([hal, own, derived].map((one) => one.call('GET', '/v1/session')))),
    await hal.post('/v1/session/passkey', { passkey }),
    await hal.post('/v1/session/link', { link }),
  ];
  expect(answers.map(({ status }) => status)).toEqual([401, 401, 401, 401, 401]);
  expect(await stream.text()).toContain('event: stream.ended');
  expect(await listed()).not.toContain('account hal');
  await invite(api, 'hal@example.com', VIEWER);
});

test('a member of a team gets the first answer again for a repeated Idempotency-Key', async () => {
  const selector = { groups: ['again'] };
  expect((await api.call('PUT', '/v1/teams/again', { body: { selector } })).status).toBe(200);
  const member = await joined(api, 'again@example.com', { role: 'editor', team: 'again' });
  const body = quick('again', { id: 'again', enabled: false, group: 'again' });
  const headers = { 'idempotency-key': 'once' };
  const send = async () => (await member.call('POST', '/v1/monitors', { body, headers })).status;
  expect([await send(), await send()]).toEqual([201, 201]);
});

test(
  'the limits of an account hold when each attempt claims another client',
  { tags: 'scenario' },
  async () => {
    const email = 'target@example.com';
    await withPassword(email);
    await network.start({ trustedProxies: ['127.0.0.0/8'] });
    let clients = 0;
    const send = async (path: string, body: object) => {
      const headers = { 'x-forwarded-for': `203.0.113.${++clients}` };
      return (await new Browser(network.api).call('POST', path, { body, headers })).status;
    };
    const many = async (length: number, path: string, more: object) => {
      const spelt = (i: number) => (i % 2 === 0 ? email : email.toUpperCase());
      const sent = Array.from({ length }, (_, i) => send(path, { email: spelt(i), ...more }));
      return (await Promise.all(sent)).toSorted((a, b) => a - b);
    };
    const path = '/v1/session/password';
    expect(await send(path, { email, password: PASSWORD })).toBe(201);
    const seen = await api.get<List<ListedSession>>(`/v1/sessions?user=${email}`);
    expect(seen.data.map(({ address }) => address)).toContain('203.0.113.1');

    const refused = Array.from({ length: 10 }, () => 401);
    expect(await many(12, path, { password: 'wrong' })).toEqual([...refused, 429, 429]);
    expect(await send(path, { email, password: PASSWORD })).toBe(429);
    // The id names the account too, and must not have attempts of its own.
    const [account] = await sql.rows<{ id: string }>('select id from account where email = $1', [
      email,
    ]);
    expect(await send(path, { email: account!.id, password: PASSWORD })).toBe(422);
    expect(await many(5, '/v1/session/reset', {})).toEqual([202, 202, 202, 429, 429]);
  },
);
