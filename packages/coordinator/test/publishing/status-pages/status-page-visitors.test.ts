/** Private pages, custom domains, webhook subscribers and retired monitors, over a running coordinator. */
import type { CreatedToken, PageSubscriber, StatusPageFiles } from '@trustmonitor/protocol';
import { request } from 'undici';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { postToSubscriber } from '../../../src/platform/runtime/outside.ts';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { openPageUpdates } from '../../support/page-updates.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver, status } from '../../support/receiver.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const receiver = await startReceiver();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(async () => {
  await receiver.close();
  await database.close();
});
beforeEach(() => network.showLogsOnFailure());

const put = (id: string, fields: object = {}, caller = api) =>
  caller.call('PUT', `/v1/status-pages/${id}`, {
    body: { id, title: `Page ${id}`, groups: [{ name: 'All', select: {} }], ...fields },
  });
const visit = (path: string, headers = {}) =>
  fetch(`${api.url}/status/${path}`, { headers, redirect: 'manual' });
const submit = (path: string, form: Record<string, string> = {}) =>
  fetch(`${api.url}/status/${path}`, {
    method: 'POST',
    body: new URLSearchParams(form),
    redirect: 'manual',
  });
const tokenWith = async (scope: string) =>
  (
    await api.call<CreatedToken>('POST', '/v1/tokens', {
      body: { name: scope.replace(':', '-'), scopes: [scope] },
    })
  ).body.token;

async function outageOf(id: string): Promise<string> {
  network.voteAll(id, 'down');
  await api.create(id);
  return (await api.incidentOf(id, 'open')).id;
}

let incident = '';
beforeAll(async () => {
  incident = await outageOf('checkout');
});

const LOCKED = { access: 'password', password: 'correct horse' };

describe('a private page', () => {
  test('serves none of its files without the password, from the moment it is saved', async () => {
    await put('locked', { evidence: true });
    await put('open');
    expect((await visit('locked/')).status).toBe(200);
    const exported = '/v1/status-pages/locked/files?base=https://status.example/';
    const { files } = await api.get<StatusPageFiles>(exported);
    const saved = await put('locked', { evidence: true, ...LOCKED });
    for (const path of ['', 'subscribe', ...files.map((file) => file.path)]) {
      const response = await visit(`locked/${path}`);
      expect([path, response.status]).toEqual([path, path === 'style.css' ? 200 : 401]);
      expect(await response.text()).not.toContain('checkout');
    }
    expect((await submit('locked/subscribe', { webhook: receiver.url })).status).toBe(401);
    expect((await api.call('GET', exported)).status).toBe(422);
    expect((await fetch(`${api.url}/status`)).url).toBe(`${api.url}/status/open/`);
    expect((await fetch(`${api.url}/status/`)).url).toBe(`${api.url}/status/open/`);
    const rows = await network.sql.rows('select * from status_page');
    expect(saved.text + JSON.stringify(rows)).not.toContain('horse');
  });

  test('remembers a visitor until the password changes, and only for that page', async () => {
    await put('one', LOCKED);
    await put('two', LOCKED);
    expect((await submit('one/unlock', { password: 'wrong' })).status).toBe(401);
    const { headers } = await submit('one/unlock', { ...LOCKED, next: 'history.html' });
    expect(headers.get('location')).toBe('/status/one/history.html');
    const astray = await submit('one/unlock', { ...LOCKED, next: '../two/' });
    expect(astray.headers.get('location')).toBe('/status/one/');
    const pass = { cookie: headers.get('set-cookie')!.split(';')[0] };
    await put('one', { access: 'password', title: 'Renamed' });
    const page = await visit('one/', pass);
    expect(await page.text()).toContain('checkout');
    expect(page.headers.get('cache-control')).toBe('private, no-store');
    expect((await visit('two/', pass)).status).toBe(401);
    const reader = { authorization: `Basic ${btoa(`:${LOCKED.password}`)}` };
    expect((await visit('one/feed.atom', reader)).status).toBe(200);
    await put('one', { ...LOCKED, password: 'battery staple' });
    expect((await visit('one/', pass)).status).toBe(401);
    expect((await visit('one/feed.atom', reader)).status).toBe(401);
  });

  test('behind sign-in needs the scope pages:read', async () => {
    await put('staff', { access: 'sign-in' });
    expect((await visit('staff/')).headers.get('location')).toBe('/status-pages/staff/view?next=');
    const statusFor = async (token: string) =>
      (await visit('staff/', { authorization: `Bearer ${token}` })).status;
    expect(await statusFor('mistyped')).toBe(401);
    expect(await statusFor(await tokenWith('checks:run'))).toBe(403);
    expect(await statusFor(await tokenWith('pages:read'))).toBe(200);
  });
});

test.each([
  ['/password', { password: 'protects nothing' }],
  ['/password', { access: 'password' }],
  ['/domain', { access: 'sign-in', domain: 'staff.example' }],
  ['/domain', { domain: 'https://status.example/' }],
  ['/embedOrigins', { ...LOCKED, embedOrigins: ['https://shop.example'] }],
  ['/embedOrigins/0', { embedOrigins: ['https://shop.example; script-src *'] }],
  ['/links/0/url', { links: [{ label: 'Help', url: 'help.html' }] }],
  ['/darkLogo', { darkLogo: 'https://shop.example/white.png' }],
  ['/updates/channel', { updates: { channel: 'missing' } }],
])('a page is refused at %s with %o', async (pointer, fields) => {
  expect((await put('refused', fields)).body).toMatchObject({ status: 422, errors: [{ pointer }] });
});

test('a wrong address is a page for visitors, and a problem for programs', async () => {
  await put('known', { language: 'de' });
  for (const path of ['missing/', 'missing/history.html', 'known/typo', 'known/%zz', '%zz']) {
    const response = await visit(path, { accept: 'text/html' });
    expect([path, response.ok, response.headers.get('content-type')]).toEqual([
      path,
      false,
      'text/html; charset=utf-8',
    ]);
  }
  expect(await (await visit('known/typo')).text()).toContain('Seite nicht gefunden');
  expect(await (await visit('missing/api/v2/status.json')).json()).toMatchObject({
    code: 'not_found',
  });
});

test('a page has its own links, footer and logo for dark mode', async () => {
  const logo = `data:image/png;base64,${btoa('\x89PNG\r\n\x1a\n')}`;
  const links = [{ label: 'Help & advice', url: 'mailto:help@shop.example' }];
  await put('own', { logo, darkLogo: logo, links, footer: '<Shop> Ltd' });
  for (const path of ['own/', 'own/subscribe']) {
    expect(await (await visit(path)).text()).toMatch(
      /"mailto:help@shop.example">.*Help &amp; advice.*&lt;Shop&gt; Ltd/,
    );
  }
  expect(await (await visit('own/')).text()).toContain('<source srcset="logo-dark.png"');
  expect((await visit('own/logo-dark.png')).status).toBe(200);
});

test('recurring maintenance is shown 30 days ahead, each occurrence once', async () => {
  const hour = (new Date().getUTCHours() + 12) % 24;
  const when = { cron: `0 ${hour} * * *`, duration: '1h', timezone: 'UTC' };
  const body = {
    id: 'nights',
    selector: { monitors: ['checkout'] },
    reason: 'Nightly backup',
    ...when,
  };
  await api.call('POST', '/v1/maintenance', { body });
  await put('ahead');
  const count = async (path: string, text: string) =>
    (await (await visit(`ahead/${path}`)).text()).split(text).length - 1;
  expect(await count('calendar.ics', 'BEGIN:VEVENT')).toBe(30);
  expect(await count('api/v2/scheduled-maintenances/upcoming.json', 'scheduled_for')).toBe(30);
  expect([await count('', 'Nightly backup'), await count('', 'And 29 more.')]).toEqual([1, 1]);
  expect(await count('feed.atom', 'Nightly backup')).toBe(1);
  await api.call('DELETE', '/v1/maintenance/nights');
});

test('a custom domain serves its page and nothing else', async () => {
  const domain = 'status.shop.example';
  const at = async (path: string) => {
    const { statusCode, body } = await request(api.url + path, {
      headers: { host: 'Status.Shop.example:443' },
    });
    return { statusCode, text: await body.text() };
  };
  expect((await put('brand', { domain }, api.as(await tokenWith('pages:write')))).status).toBe(403);
  await put('brand', { domain });
  expect((await at('/')).text).toContain('Page brand');
  expect((await at('/feed.atom')).text).toContain(`https://${domain}/incidents/${incident}.html`);
  for (const path of ['/v1/monitors', '/settings', '/status/open/', '/healthz']) {
    expect([path, (await at(path)).statusCode]).toEqual([path, 404]);
  }
  expect((await put('rival', { domain })).body.detail).toContain('belongs to the page brand');
  await put('brand', { domain, ...LOCKED });
  expect((await at('/')).text).toContain('action="/unlock"');
});

test('webhooks and Slack get updates after they confirmed, until they are removed', async () => {
  await put('hooks', { updates: { webhooks: true } });
  const updates = openPageUpdates({
    database,
    secretBox: await openSecretBox(network.config.secretKeyFile),
    clock: () => Date.now() + 1,
    log: network.log(),
    publicUrl: api.url,
    subscriberNetworks: ['127.0.0.1'],
    settleMs: 0,
  });
  expect((await submit('hooks/subscribe', { webhook: 'not a URL' })).status).toBe(400);
  for (const kind of ['webhook', 'slack']) {
    await submit('hooks/subscribe', { [kind]: `${receiver.url}/${kind}` });
    const { body } = await until('a confirmation', () => receiver.of(`/hook/${kind}`)[0] ?? null);
    expect((await submit(/hooks\/confirm\/[\w-]+/.exec(JSON.stringify(body))![0])).status).toBe(
      200,
    );
  }
  receiver.always('/hook/slack', status(500));
  const note = 'Identified: <!channel> a disk is full';
  await api.call('POST', `/v1/incidents/${incident}/notes`, { body: { note, public: true } });
  await updates.sendDue();
  receiver.react('/hook/slack');
  await network.sql.rows('update status_page_subscriber set retry_at = null');
  await updates.sendDue();
  const withNote = (kind: string) =>
    receiver
      .of(`/hook/${kind}`)
      .map(({ body }) => body)
      .filter((body) => JSON.stringify(body).includes('a disk is full'));
  expect(withNote('webhook')).toMatchObject([
    { type: 'incident.updated', incident: { id: incident, status: 'identified' } },
  ]);
  expect(withNote('slack')[1]?.['text']).toContain('&lt;!channel&gt; a disk is full');
  expect(
    JSON.stringify(await network.sql.rows('select * from status_page_subscriber')),
  ).not.toContain('/hook/');

  const path = '/v1/status-pages/hooks/subscribers';
  const listed = async () => (await api.get<List<PageSubscriber>>(path)).data;
  await api.call(
    'DELETE',
    `${path}/${(await listed()).find(({ kind }) => kind === 'webhook')!.id}`,
  );
  expect(await listed()).toMatchObject([{ kind: 'slack', address: new URL(receiver.url).host }]);
  await put('hooks', { updates: { webhooks: true }, ...LOCKED });
  expect(await listed()).toEqual([]);
});

test.each(['127.0.0.1', 'localhost'])(
  'a webhook at %s is called only where that is allowed',
  async (host) => {
    const url = new URL(`${receiver.url.replace('127.0.0.1', host)}/${host}`);
    const post = (allow: string[]) => postToSubscriber(url, {}, allow, {});
    await expect(post([])).rejects.toThrow(/loopback|no public address/);
    expect(receiver.of(url.pathname)).toEqual([]);
    await post(['127.0.0.1']);
    receiver.react(url.pathname, status(307, { location: url.href }));
    expect(await post(['127.0.0.1'])).toBe(307);
  },
);

test('a page offers mail only while its channel exists', async () => {
  const body = {
    id: 'post',
    type: 'email',
    host: '127.0.0.1',
    from: 'status@example.com',
    to: ['ops@example.com'],
  };
  const addChannel = async () =>
    expect((await api.call('PUT', '/v1/channels/post', { body })).status).toBeLessThan(300);
  const form = async () => (await visit('mailing/subscribe')).text();
  await addChannel();
  await put('mailing', { updates: { channel: 'post', webhooks: true } });
  expect(await form()).toContain('name="email"');

  await api.call('DELETE', '/v1/channels/post');
  expect(await form()).not.toContain('name="email"');
  expect(await form()).toContain('name="webhook"');
  expect((await submit('mailing/subscribe', { email: 'ada@example.com' })).status).toBe(400);

  await addChannel();
  expect(await form()).toContain('name="email"');
  await api.call('DELETE', '/v1/channels/post');
});

test('incidents of a deleted monitor stay on the pages that showed it', async () => {
  await put('before', { showBlips: true });
  const past = await outageOf('legacy');
  expect((await api.call('DELETE', '/v1/monitors/legacy')).status).toBe(204);
  await put('after');
  const text = async (path: string) => (await visit(path)).text();
  expect(await text('before/')).toContain(past);
  expect(await text('before/history.html')).toContain(past);
  expect(await text('before/api/v2/components.json')).not.toContain('legacy');
  expect(await text('after/history.html')).not.toContain(past);
});

test.each(['confirm', 'unsubscribe'])('a mangled %s link is a client error', async (action) => {
  await put('mangled');
  expect((await submit(`mangled/${action}/a%00`)).status).toBe(422);
});

test('the listed sites may frame a page, but not its forms; `status` is still an address', async () => {
  await put('status', { embedOrigins: ['https://shop.example', 'https://*.shop.example'] });
  const readAncestors = async (path: string) =>
    (await visit(path)).headers.get('content-security-policy')?.split('frame-ancestors ')[1];
  expect(await readAncestors('status/')).toBe('https://shop.example https://*.shop.example');
  expect(await readAncestors('status/subscribe')).toBe("'none'");
});
