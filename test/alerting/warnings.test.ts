/** Warnings with real processes: each opens once and resolves once, and costs no uptime. */
// @module-tag scenario
// @module-tag timed
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import {
  DAY_MS,
  type SignInCode,
  type UptimeOverview,
  type WarningResource,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { makeAuthority, makeCertificate, startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { startDnsServer } from '../../packages/probes/test/support/dns-server.ts';
import { makeRevokingAuthority } from '../../packages/probes/test/support/revoking-authority.ts';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { violationsIn } from '../support/axe.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { showLogsOnFailure, startNetwork, tellSoon } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';

const run = promisify(execFile);

/** An RDAP registry for `.com` (RFC 9224 and 9083). */
let registeredDays = 10;
const registry = await startHttpTarget(({ url = '' }, response) => {
  const services = [[['com'], [new URL('/rdap/', registry.url).href]]];
  const eventDate = new Date(Date.now() + registeredDays * DAY_MS).toISOString();
  const events = [{ eventAction: 'expiration', eventDate }];
  const domain = { objectClassName: 'domain', ldhName: url.split('/').at(-1), events };
  response.end(JSON.stringify(url.startsWith('/rdap/') ? domain : { version: '1.0', services }));
});

const REGIONS = ['ap-south', 'eu-west', 'us-east'];
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: region })),
  env: (name) => (name === 'coordinator' ? { TM_RDAP_BOOTSTRAP_URL: registry.url } : {}),
});
const { api } = network;
await tellSoon(api);
const receiver = await startReceiver();
beforeEach(() => showLogsOnFailure(network, REGIONS));

const created: string[] = [];
const closers: (() => Promise<unknown>)[] = [() => receiver.close(), () => registry.close()];
afterAll(async () => {
  for (const close of closers) await close();
});
const channel = { id: 'warned', type: 'webhook', url: receiver.url };
expect((await api.call('PUT', '/v1/channels/warned', channel)).status).toBe(200);

const WELL: RequestListener = (_request, response) => response.end('{"stock": 50}');

async function serve(handler = WELL) {
  const target = await startHttpTarget(handler);
  closers.push(() => target.close());
  return target;
}

const authority = makeAuthority();

type Identity = { cert: string | Buffer; key: string | Buffer };

/** A TLS server whose certificate can be replaced. */
async function serveWith(first: Identity, renewed: () => Identity, ca: string, host = '127.0.0.1') {
  const server = createServer(first, WELL).listen(0, '127.0.0.1');
  await once(server, 'listening');
  closers.push(() => once(server.close(), 'close'));
  const url = `https://${host}:${(server.address() as AddressInfo).port}/`;
  return {
    settings: { url, http: { tls: { ca } } },
    renew: () => server.setSecureContext(renewed()),
  };
}

function serveTls(lifeDays: number, leftDays: number) {
  const issue = (life: number, left: number): Identity => {
    const days = { validFromDays: left - life, validForDays: left };
    const names = { commonName: 'shop.example', names: ['127.0.0.1'] };
    const { certificate, key } = makeCertificate({ ...names, ...days, issuer: authority });
    return { cert: certificate, key };
  };
  return serveWith(issue(lifeDays, leftDays), () => issue(90, 89), authority.certificate);
}

/** A short timeout may pass on a busy machine, which is a warning of its own. */
const CALM = { interval: '10s', timeout: '10s', mode: 'all' };
const QUICK = { interval: '1s', timeout: '1s', mode: 'rotate' };

async function watch(id: string, settings: object): Promise<void> {
  const warnings = { slow: '2s', moved: '0s', warn: '0s', region: '0s' };
  const answer = await api.call('POST', '/v1/monitors', {
    id,
    name: id,
    ...CALM,
    alerts: [{ notify: 'warned' }],
    warnings,
    ...settings,
  });
  expect(answer.body).toMatchObject({ id });
  created.push(id);
  await until(`${id} to be up`, async () => (await api.monitor(id)).verdict === 'up' || null);
}

/** Ends the rounds of a monitor whose test is over, and keeps its uptime. */
async function pause(id: string): Promise<void> {
  const path = `/v1/monitors/${id}`;
  expect((await api.call('PATCH', path, { enabled: false }, { 'if-match': '*' })).status).toBe(200);
}

const messagesOf = (...ids: string[]) =>
  receiver.notifications.filter(({ monitor }) => ids.includes(monitor?.id ?? ''));
const notified = (type: string, ...ids: string[]) =>
  until(`${type} of ${ids.join()}`, () => messagesOf(...ids).find((one) => one.type === type));

async function warningsOf(id: string): Promise<WarningResource[]> {
  return (await api.call<{ data: WarningResource[] }>('GET', `/v1/warnings?monitor=${id}`)).body
    .data;
}

/** Only the verdict `down` costs uptime. */
async function expectNoDowntime(id: string): Promise<void> {
  expect((await api.incidents(id)).data).toEqual([]);
  expect((await api.rounds(id)).data.map(({ verdict }) => verdict)).not.toContain('down');
}

async function expectOneWarning(id: string, kind: string): Promise<void> {
  await notified('warning.resolved', id);
  expect(
    messagesOf(id).map((one) => ({ type: one.type, kind: 'kind' in one && one.kind })),
  ).toEqual([
    { type: 'warning.opened', kind },
    { type: 'warning.resolved', kind },
  ]);
  expect(await warningsOf(id)).toMatchObject([{ kind, state: 'resolved', monitors: [id] }]);
  await expectNoDowntime(id);
  await pause(id);
}

async function tm(...args: string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], TM_URL: api.url, TM_TOKEN: api.token };
  return (await run(process.execPath, [CLI, 'warnings', ...args], { env })).stdout;
}

/** What curl sees, as a judge that is not ours. */
async function curl(url: string, format: string): Promise<string> {
  const options = [
    '-sL',
    '-A',
    'curl in region eu-west',
    '--noproxy',
    '*',
    '-o',
    '/dev/null',
    '-w',
    format,
  ];
  return (await run('curl', [...options, url])).stdout;
}

// These stay silent through all tests below. Their certificates are due for renewal, and no more.
await watch('warned-healthy', { url: (await serve()).url });
await watch('warned-45-days', (await serveTls(45, 15)).settings);
await watch('warned-6-days', (await serveTls(6, 2)).settings);

const elsewhere = (await serve()).url.replace('127.0.0.1', 'localhost');

interface Case {
  readonly kind: string;
  /** Default: the kind. */
  readonly name?: string;
  readonly settings?: object;
  readonly problem: RequestListener;
  readonly summary: RegExp;
  readonly judged: readonly [format: string, seen: RegExp];
}

const CHALLENGE: RequestListener = (_request, response) =>
  response.writeHead(403, { 'cf-mitigated': 'challenge' }).end();

const inEurope =
  (problem: RequestListener): RequestListener =>
  (request, response) =>
    (request.headers['user-agent']?.includes('region eu-west') ? problem : WELL)(request, response);

const CASES: readonly Case[] = [
  {
    kind: 'slow',
    settings: { interval: '3s', timeout: '3s', degradedAfter: '1s' },
    problem: (request, response) => void setTimeout(() => WELL(request, response), 1_050),
    summary: /is slow$/,
    judged: ['%{http_code} %{time_total}', /^200 [1-9]/],
  },
  {
    kind: 'moved',
    problem: (_request, response) =>
      response.writeHead(302, { location: `${elsewhere}/sign-in` }).end(),
    summary: /now ends on another site: localhost$/,
    judged: ['%{http_code} %{url_effective}', /^200 http:\/\/localhost:/],
  },
  {
    kind: 'blocked',
    problem: CHALLENGE,
    summary: /answers checks with a bot challenge/,
    judged: ['%{http_code} %header{cf-mitigated}', /^403 challenge$/],
  },
  {
    kind: 'rateLimited',
    problem: (_request, response) => response.writeHead(429, { 'retry-after': '1' }).end(),
    summary: /with 429/,
    judged: ['%{http_code}', /^429$/],
  },
  {
    kind: 'warn',
    settings: { warn: ['json($.stock) > 10'] },
    problem: (_request, response) => response.end('{"stock": 3}'),
    summary: /has a warning: expected json\(\$\.stock\) > 10$/,
    judged: ['%{http_code} %{size_download}', /^200 12$/],
  },
  {
    kind: 'region',
    problem: inEurope((_request, response) => response.writeHead(403).end()),
    summary: /fails from eu-west$/,
    judged: ['%{http_code}', /^403$/],
  },
  {
    kind: 'blocked',
    name: 'blocked-region',
    problem: inEurope(CHALLENGE),
    summary: /answers checks from eu-west with a bot challenge/,
    judged: ['%{http_code} %header{cf-mitigated}', /^403 challenge$/],
  },
];

test.concurrent.each(CASES)('$kind: $summary', { tags: 'long' }, async (one) => {
  const { kind, name = kind, settings, problem, summary, judged } = one;
  const id = `warned-${name.toLowerCase()}`;
  const target = await serve();
  await watch(id, { url: target.url, ...QUICK, ...settings });
  target.handler = problem;
  expect(await curl(target.url, judged[0])).toMatch(judged[1]);
  const opened = await notified('warning.opened', id);
  expect(opened).toMatchObject({ kind, severity: 'warning' });
  expect(opened.summary).toMatch(summary);

  target.handler = WELL;
  await expectOneWarning(id, kind);
});

test.concurrent('a revoked certificate', async () => {
  const lists = await serve();
  const { openssl, read, close } = await makeRevokingAuthority(lists.url);
  closers.push(close);
  const list = await read('ca.der');
  lists.handler = (_request, response) => response.end(list);
  const identity = async (name: string) => ({
    cert: await read(`${name}.pem`),
    key: await read(`${name}.key`),
  });
  const [revoked, good] = [await identity('revoked'), await identity('good')];
  const ca = (await read('ca.pem')).toString();
  const { settings, renew } = await serveWith(revoked, () => good, ca, 'localhost');
  await expect(
    openssl('verify -crl_check -CAfile ca.pem -CRLfile ca.crl revoked.pem'),
  ).rejects.toThrow('revoked');

  await watch('warned-revoked', settings);
  expect((await notified('warning.opened', 'warned-revoked')).summary).toMatch(/is revoked$/);
  renew();
  await expectOneWarning('warned-revoked', 'certificate');
});

test.concurrent('a certificate that two monitors see is one warning, which can be acknowledged', async () => {
  const ids = ['warned-shop', 'warned-cart'] as const;
  const { settings, renew } = await serveTls(90, 9.5);
  for (const id of ids) await watch(id, settings);
  const opened = await notified('warning.opened', ...ids);
  expect(opened.summary).toBe('The certificate of shop.example expires in 9 days');
  const [warning] = await until('both monitors to see it', async () => {
    const found = await warningsOf(ids[1]);
    return found[0]?.monitorCount === 2 ? found : null;
  });

  await tm('ack', warning!.id, '--note', 'ordered');
  expect(await tm('--monitor', ids[0])).toMatch(
    /certificate +acknowledged +warned-cart, warned-shop/,
  );
  expect(await tm('show', warning!.id)).toMatch(/Renew it[^]*warned/);
  const metrics = await fetch(`${api.url}/metrics`, {
    headers: { authorization: `Bearer ${api.token}` },
  });
  expect(await metrics.text()).toMatch(/^trustmonitor_warnings_open\{kind="certificate"\} [1-9]/m);

  renew();
  await notified('warning.resolved', ...ids);
  expect(messagesOf(...ids).map(({ type }) => type)).toEqual([
    'warning.opened',
    'warning.acknowledged',
    'warning.resolved',
  ]);
  for (const id of ids) await expectNoDowntime(id);
  for (const id of ids) await pause(id);
});

test('a domain that ends, beside one whose registry has no RDAP', async () => {
  const names = await startDnsServer(({ name }) => ({
    answers: [{ type: 'A', name, data: '127.0.0.1' }],
  }));
  closers.push(() => names.close());
  const settings = { type: 'dns', dns: { server: names.address }, interval: '1h', timeout: '60s' };
  await watch('warned-domain', { ...settings, host: 'www.warned-shop.com' });
  await watch('warned-no-rdap', { ...settings, host: 'warned-shop.de' });
  // A coordinator looks up what is due when it starts.
  const restart = async (): Promise<void> => {
    await network.coordinator.end('SIGTERM');
    await network.startCoordinator();
  };
  await restart();
  const opened = await notified('warning.opened', 'warned-domain');
  expect(opened.summary).toMatch(/^The domain warned-shop.com expires on 20/);
  expect(await tm('domains')).toMatch(
    /warned-shop.com .* ends on 20.*\nwarned-shop.de .* offers no RDAP/,
  );

  registeredDays = 375;
  const sql = new Sql(network.databaseUrl);
  await sql.rows('update domain_registration set due_at = now()');
  await sql.close();
  await restart();
  await expectOneWarning('warned-domain', 'domain');
});

const chromium = findChromium();

test.skipIf(because('there is no chromium here', chromium === null))(
  'the console leads from a monitor to its warning, and acknowledges it',
  async () => {
    await watch('warned-shown', (await serveTls(90, 2.5)).settings);
    await notified('warning.opened', 'warned-shown');
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`${api.url}/monitors/warned-shown#sign-in=${body.code}`);
    await page
      .getByRole('link', { name: 'The certificate of shop.example expires in 2 days' })
      .click();
    await page.getByText('Renew it').waitFor();
    // Messages link to this page, so it must also load by its address.
    await page.reload();
    await page.getByRole('button', { name: 'Acknowledge alert' }).click();
    await notified('warning.acknowledged', 'warned-shown');
    await page.getByText('Acknowledged', { exact: true }).waitFor();
    expect(await violationsIn(page)).toEqual([]);

    await page.goto(`${api.url}/warnings`);
    await page.getByRole('row', { name: /warned-shop.de.*offers no RDAP/ }).waitFor();
    await page.getByRole('link', { name: /expires in 2 days/ }).waitFor();
    expect(await page.getByRole('link', { name: /is revoked/ }).count()).toBe(0);
    expect(await violationsIn(page)).toEqual([]);
  },
);

test('healthy monitors stayed silent', async () => {
  for (const id of ['warned-healthy', 'warned-45-days', 'warned-6-days', 'warned-no-rdap']) {
    expect([id, messagesOf(id), await warningsOf(id)]).toEqual([id, [], []]);
  }
});

test('uptime stayed at 100 %', async () => {
  const all = (await api.call<UptimeOverview>('GET', '/v1/uptime')).body.data;
  const uptimes = created.map((id) => [id, all.find(({ monitor }) => monitor === id)?.uptime]);
  expect(uptimes).toEqual(created.map((id) => [id, 1]));
});
