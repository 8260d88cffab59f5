/** Sign-in with a real OpenID provider: who is admitted, under which name, and every refusal. */
import type { AuditResource, SessionResource, SignInWays } from '@trustmonitor/protocol';
import { CLIENT, startIdentityProvider } from '@trustmonitor/testkit/identity';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import {
  openPending,
  sealPending,
  type Pending,
} from '../../../src/manage/sign-in/oidc/pending.ts';
import type { OidcSettings } from '../../../src/manage/sign-in/oidc/settings.ts';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { PUBLIC_URL, TestBrowser } from '../../support/test-browser.ts';

const CLOSED_PORT = await closedPort();

const OURS = { 'x-trustmonitor-console': '1' };
const provider = await startIdentityProvider([`${PUBLIC_URL}/v1/session/oidc/callback`]);
afterAll(() => provider.close());
const oidc: OidcSettings = {
  issuer: provider.issuer,
  clientId: CLIENT.id,
  clientSecret: CLIENT.secret,
  clientAuth: null,
  name: 'Example ID',
  scope: 'openid email groups',
  groupsClaim: 'groups',
  trustsEmail: false,
  admission: { admin: ['email:ada@example.com'], operator: ['group:sre'], reader: ['group:staff'] },
  sessionHours: 2,
};
/** These browsers are behind a TLS-terminating proxy. */
const trustedProxies = ['127.0.0.0/8'];
const SESSION = '__Host-tm_session';
const SIGN_IN = '__Host-tm_sign_in';
const network = await testNetwork();
await network.start({ trustedProxies, oidc });
const box = await openSecretBox(network.config.secretKeyFile);
const ADA = { email: 'Ada@example.com', email_verified: true };
beforeEach(() => {
  network.showLogsOnFailure();
  provider.become('ada-1', ADA);
});

const browse = () => new TestBrowser(() => network.api.url);
const failed = (code: string) => `${PUBLIC_URL}/#sign-in-failed=${code}`;
const sessionOf = (browser: TestBrowser) =>
  network.api.as(null).call<SessionResource>('GET', '/v1/session', { headers: browser.headers() });

/** A browser that has signed in at the provider, and the callback URL that it has yet to open. */
async function onItsWay(next = '/'): Promise<{ browser: TestBrowser; back: string }> {
  const browser = browse();
  const begin = `${PUBLIC_URL}/v1/session/oidc?next=${encodeURIComponent(next)}`;
  return { browser, back: await browser.goUntil(begin, '/v1/session/oidc/callback') };
}

/** Alters the pending sign-in cookie, using the server's key. */
function tamper(browser: TestBrowser, changes: Partial<Pending>): void {
  const pending = openPending(box, browser.cookie(SIGN_IN) ?? '', Date.now());
  if (pending === null) throw new Error('the browser has begun no sign-in');
  browser.setCookie(SIGN_IN, sealPending(box, { ...pending, ...changes }));
}

describe('a listed user', () => {
  test('is signed in by name for the configured time, and audited', async () => {
    const { body } = await network.api.as(null).call<SignInWays>('GET', '/v1/session/ways');
    const url = `${PUBLIC_URL}/v1/session/oidc`;
    expect(body.oidc).toEqual({ name: 'Example ID', url, isReachable: true });
    const { browser, back } = await onItsWay('/incidents?state=open');
    expect(await browser.go(back)).toBe(`${PUBLIC_URL}/incidents?state=open`);
    expect(browser.cookie(SIGN_IN)).toBeNull();
    expect(browser.attributes(SESSION)).toMatch(
      /; Path=\/; Max-Age=(7200|719\d); HttpOnly; SameSite=Strict; Secure$/,
    );
    const who = await sessionOf(browser);
    expect(who.body).toMatchObject({ name: 'oidc:ada@example.com', scopes: ['admin'] });

    const body2 = { name: 'made by Ada', scopes: ['read'] };
    const headers = { ...browser.headers(), ...OURS };
    await network.api.as(null).call('POST', '/v1/tokens', { body: body2, headers });
    const made = await network.api.get<List<AuditResource>>('/v1/audit?action=token.created');
    expect(made.data[0]?.actor).toBe('oidc:ada@example.com');
    const begun = await network.api.get<List<AuditResource>>('/v1/audit?action=session.begun');
    expect(begun.data[0]).toMatchObject({
      actor: 'oidc:ada@example.com',
      detail: { by: 'oidc', issuer: provider.issuer, subject: 'ada-1' },
    });
  });

  test('gets the scopes of their group, and keeps one token across sign-ins', async () => {
    provider.become('bob', { email: 'bob@example.com', email_verified: true, groups: ['staff'] });
    for (const scopes of [['read'], ['read', 'monitors:write']]) {
      const { browser, back } = await onItsWay();
      await browser.go(back);
      expect((await sessionOf(browser)).body).toMatchObject({
        name: 'oidc:bob@example.com',
        scopes: expect.arrayContaining(scopes),
      });
      provider.become('bob', { email: 'bob@example.com', email_verified: true, groups: ['sre'] });
    }
    expect(await network.sql.count('token', `name = 'oidc:bob@example.com'`, [])).toBe(1);
  });

  test('is redirected only to the public URL', async () => {
    for (const next of ['//evil.example/', 'https://evil.example/', '/\\evil.example']) {
      const { browser, back } = await onItsWay(next);
      const landed = await browser.go(back);
      expect([next, new URL(landed).origin]).toEqual([next, PUBLIC_URL]);
    }
  });
});

describe('sign-in is refused', () => {
  test.each<[string, string, (browser: TestBrowser, back: string) => string]>([
    [
      'with another state',
      'oidc.refused',
      (_browser, back) => back.replace(/state=[^&]+/, 'state=another'),
    ],
    ['without a state', 'oidc.refused', (_browser, back) => back.replace(/state=[^&]+/, '')],
    [
      'with a response from another issuer',
      'oidc.refused',
      (_browser, back) => back.replace(/iss=[^&]+/, 'iss=https%3A%2F%2Fevil.example'),
    ],
    [
      'with an ID token that was made for another sign-in',
      'oidc.refused',
      (browser, back) => (tamper(browser, { nonce: 'another' }), back),
    ],
    [
      'with a code from another sign-in',
      'oidc.refused',
      (browser, back) => (tamper(browser, { verifier: 'v'.repeat(43) }), back),
    ],
    [
      'too late',
      'oidc.expired',
      (browser, back) => (tamper(browser, { expiresAt: Date.now() - 1 }), back),
    ],
    [
      'in another browser',
      'oidc.expired',
      (browser, back) => (browser.setCookie(SIGN_IN, null), back),
    ],
    [
      'with an invalid cookie',
      'oidc.expired',
      (browser, back) => (browser.setCookie(SIGN_IN, 'AAAA'), back),
    ],
    [
      'if the provider denies access',
      'oidc.refused',
      (_browser, back) => back.replace(/code=[^&]+/, 'error=access_denied'),
    ],
  ])('%s', async (_how, code, change) => {
    const { browser, back } = await onItsWay();
    expect(await browser.go(change(browser, back))).toBe(failed(code));
    expect([browser.cookie(SESSION), browser.cookie(SIGN_IN)]).toEqual([null, null]);
  });

  test("for another user's sign-in, planted by a page of another subdomain", async () => {
    const attacker = await onItsWay();
    const victim = browse();
    victim.setCookie('tm_sign_in', attacker.browser.cookie(SIGN_IN));
    expect(await victim.go(attacker.back)).toBe(failed('oidc.expired'));
    expect(victim.cookie(SESSION)).toBeNull();
  });

  test('with a code that was used before', async () => {
    const { browser, back } = await onItsWay();
    const kept = browser.cookie(SIGN_IN);
    await browser.go(back);
    const thief = browse();
    thief.setCookie(SIGN_IN, kept);
    expect(await thief.go(back)).toBe(failed('oidc.refused'));
    expect(thief.cookie(SESSION)).toBeNull();
  });

  test.each([
    [
      'for an unlisted user',
      { email: 'eve@example.com', email_verified: true, groups: ['guests'] },
    ],
    ['for an unverified address', { email: 'ada@example.com', email_verified: false }],
    ['for a user without claims', {}],
  ])('%s, and the attempt is audited', async (_who, claims) => {
    provider.become('eve-1', claims);
    const { browser, back } = await onItsWay();
    expect(await browser.go(back)).toBe(failed('oidc.unlisted'));
    expect(browser.cookie(SESSION)).toBeNull();
    const noted = await network.api.get<List<AuditResource>>('/v1/audit?action=session.refused');
    expect(noted.data[0]).toMatchObject({ detail: { issuer: provider.issuer, subject: 'eve-1' } });
  });
});

describe('an address without email_verified', () => {
  const signIn = async (sub: string, claims: Record<string, unknown>) => {
    provider.become(sub, claims);
    const { browser, back } = await onItsWay();
    await browser.go(back);
    return sessionOf(browser);
  };
  const invite = (email: string) =>
    network.api.call('POST', '/v1/users', {
      body: { email, roles: [{ role: 'editor' }], mail: false },
    });

  test('opens no invited account, and the audit log names the claim and the setting', async () => {
    expect((await invite('cy@example.com')).status).toBe(201);
    expect((await signIn('not-cy', { email: 'cy@example.com' })).status).toBe(401);
    const noted = await network.api.get<List<AuditResource>>('/v1/audit?action=session.refused');
    expect(noted.data[0]?.detail['why']).toMatch(/email_verified.*TM_OIDC_TRUST_EMAIL=on/);
    const byGroup = await signIn('not-cy', { email: 'cy@example.com', groups: ['staff'] });
    expect(byGroup.body).toMatchObject({ name: 'oidc:not-cy', scopes: ['read'] });
  });

  test('counts with xms_edov', async () => {
    await invite('di@example.com');
    const { body } = await signIn('di', { email: 'di@example.com', xms_edov: true });
    expect(body.scopes).toContain('monitors:write');
  });

  test('counts with the setting: on a list, for an invitation, and in a rotation', async () => {
    const restart = async (trustsEmail: boolean) => {
      await network.stop();
      await network.start({ trustedProxies, oidc: { ...oidc, trustsEmail } });
    };
    await restart(true);
    onTestFinished(() => restart(false));
    const listed = await signIn('ada-1', { email: 'ada@example.com', email_verified: false });
    expect(listed.body).toMatchObject({ name: 'oidc:ada@example.com', scopes: ['admin'] });
    await invite('ed@example.com');
    expect((await signIn('ed', { email: 'ed@example.com' })).body.scopes).toContain(
      'monitors:write',
    );
    await signIn('fay', { email: 'fay@example.com', groups: ['sre'] });
    const turns = { people: ['fay@example.com'], start: '2026-01-05T09:00' };
    const body = { id: 'sre', timezone: 'UTC', ...turns };
    expect((await network.api.call('PUT', '/v1/rotations/sre', { body })).body).toEqual(body);
  });
});

describe('an OIDC session', () => {
  test('ends when its token is revoked; a user who is still listed can sign in again', async () => {
    const { browser, back } = await onItsWay();
    await browser.go(back);
    const [token] = await network.sql.rows<{ uid: string }>(
      `select uid from token where name = 'oidc:ada@example.com' and revoked_at is null`,
    );
    await network.api.call('DELETE', `/v1/tokens/${token?.uid}`);
    expect((await sessionOf(browser)).status).toBe(401);
    const again = await onItsWay();
    await again.browser.go(again.back);
    expect((await sessionOf(again.browser)).status).toBe(200);
  });

  test('ends when its user is removed from the list, while others continue', async () => {
    const [ada, bob] = [await onItsWay(), browse()];
    await ada.browser.go(ada.back);
    provider.become('bob', { groups: ['sre'] });
    await bob.go(`${PUBLIC_URL}/v1/session/oidc`);
    await network.stop();
    await network.start({
      trustedProxies,
      oidc: { ...oidc, admission: { ...oidc.admission, admin: [] } },
    });
    expect([(await sessionOf(ada.browser)).status, (await sessionOf(bob)).status]).toEqual([
      401, 200,
    ]);
    await network.stop();
    await network.start({ trustedProxies, oidc: null });
    expect((await sessionOf(bob)).status).toBe(401);
    expect((await bob.get(`${PUBLIC_URL}/v1/session/oidc`)).status).toBe(404);
  });

  test.each([
    ['is unreachable', { issuer: `http://localhost:${CLOSED_PORT}` }, false],
    [
      'reports another issuer',
      { issuer: provider.issuer.replace('localhost', '127.0.0.1') },
      false,
    ],
    ['rejects the client', { clientSecret: 'another' }, true],
  ])(
    'cannot start if the provider %s, but a token still works',
    async (_how, changes, isReachable) => {
      await network.stop();
      await network.start({ trustedProxies, oidc: { ...oidc, ...changes } });
      const anonymous = network.api.as(null);
      const { body } = await anonymous.call<SignInWays>('GET', '/v1/session/ways');
      expect(body.oidc).toMatchObject({ isReachable });
      expect(await browse().go(`${PUBLIC_URL}/v1/session/oidc`)).toBe(failed('oidc.unavailable'));
      const token = await network.token();
      const signed = await anonymous.call('POST', '/v1/session', {
        body: { token },
        headers: OURS,
      });
      expect(signed.status).toBe(201);
      expect(JSON.stringify(network.logs)).not.toContain(oidc.clientSecret);
    },
  );
});

describe('a client', () => {
  const signInAt = async (changes: Partial<OidcSettings>): Promise<string> => {
    await network.stop();
    await network.start({ trustedProxies, oidc: { ...oidc, ...changes } });
    const { browser, back } = await onItsWay();
    return browser.go(back);
  };

  test('detects its authentication method, unless a setting fixes it', async () => {
    const redirects = [`${PUBLIC_URL}/v1/session/oidc/callback`];
    const byPost = await startIdentityProvider(redirects, 'client_secret_post');
    onTestFinished(() => byPost.close());
    byPost.become('ada-1', ADA);
    const { issuer } = byPost;
    expect(await signInAt({})).toBe(`${PUBLIC_URL}/`);
    expect(await signInAt({ issuer })).toBe(`${PUBLIC_URL}/`);
    expect(await signInAt({ issuer, clientAuth: 'client_secret_post' })).toBe(`${PUBLIC_URL}/`);
    const refused = failed('oidc.unavailable');
    expect(await signInAt({ issuer, clientAuth: 'client_secret_basic' })).toBe(refused);
    expect(await signInAt({ clientAuth: 'client_secret_post' })).toBe(refused);
  });
});
