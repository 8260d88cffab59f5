/** The identity provider is asked again whether its people may still sign in. */
import { CLIENT, startIdentityProvider } from '@trustmonitor/testkit/identity';
import { closedPort } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { GrantChecker } from '../../../src/manage/sign-in/oidc/grants.ts';
import type { OidcSettings } from '../../../src/manage/sign-in/oidc/settings.ts';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { responderOf } from '../../../src/recipients/on-call/callees.ts';
import { loadPeople } from '../../../src/recipients/on-call/people.ts';
import { testNetwork } from '../../support/network.ts';
import { PUBLIC_URL, TestBrowser } from '../../support/test-browser.ts';

const CALLBACK = '/v1/session/oidc/callback';
const provider = await startIdentityProvider([PUBLIC_URL + CALLBACK]);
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
const network = await testNetwork();
await network.start({ trustedProxies: ['127.0.0.0/8'], oidc });
const box = await openSecretBox(network.config.secretKeyFile);
const sessionOf = (browser: TestBrowser) =>
  network.api.as(null).call('GET', '/v1/session', { headers: browser.headers() });

test('somebody who is disabled at the provider loses the session and the alerts, until they sign in again', async () => {
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const mail = {
    id: 'mail',
    type: 'email',
    host: '127.0.0.1',
    port: await closedPort(),
    from: 'a@example.com',
    to: ['a@example.com'],
  };
  expect((await network.api.call('POST', '/v1/channels', { body: mail })).status).toBe(201);
  const log = pino({ level: 'silent' });
  const checker = new GrantChecker({ database, secretBox: box, oidc, clock: Date.now, log });
  const askAfter = async (time: string) => {
    await network.sql.rows(
      'update provider_grant set asked_at = asked_at - $1::interval, confirmed_at = confirmed_at - $1::interval',
      [time],
    );
    await checker.run();
  };
  const signIn = async () => {
    provider.become('sam-1', { email: 'sam@example.com', email_verified: true, groups: ['sre'] });
    const browser = new TestBrowser(() => network.api.url);
    await browser.go(await browser.goUntil(`${PUBLIC_URL}/v1/session/oidc`, CALLBACK));
    return browser;
  };
  const expectAccess = (browser: TestBrowser, status: number, isPaged: boolean) =>
    expect
      .poll(async () => {
        const sam = (await loadPeople(database)).find(({ email }) => email === 'sam@example.com');
        return [(await sessionOf(browser)).status, responderOf(sam ?? null).length > 0];
      })
      .toEqual([status, isPaged]);

  const first = await signIn();
  // The provider replaces the token each time.
  for (let i = 0; i < 2; i++) await askAfter('6 min');
  await expectAccess(first, 200, true);
  provider.disable('sam-1');
  await askAfter('6 min');
  await expectAccess(first, 401, false);

  const second = await signIn();
  await expectAccess(second, 200, true);
  // After a long pause or a restore, a refusal may only mean that the token is stale.
  provider.disable('sam-1');
  await askAfter('1 day');
  await expectAccess(second, 401, true);
});
