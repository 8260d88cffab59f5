/** Warnings with real processes: each opens once and resolves once, and costs no uptime. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import type { SignInCode, UptimeOverview, WarningResource } from '@trustmonitor/protocol';
import { because, LONG_ONLY } from '@trustmonitor/testkit';
import { makeAuthority, makeCertificate, startHttpTarget } from '@trustmonitor/testkit/targets';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { violationsIn } from '../support/axe.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { sharedNetwork } from '../support/shared.ts';
import { until } from '../support/until.ts';

const run = promisify(execFile);
const network = await sharedNetwork();
const { api } = network;
const receiver = await startReceiver();
beforeEach(() => network.showLogsOnFailure());

const created: string[] = [];
const closers = [() => receiver.close()];
afterAll(async () => {
  for (const id of created) await api.call('DELETE', `/v1/monitors/${id}`);
  await api.call('DELETE', '/v1/channels/warned');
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

/** A TLS server whose certificate can be replaced. */
async function serveTls(lifeDays: number, leftDays: number) {
  const contextOf = (life: number, left: number) => {
    const days = { validFromDays: left - life, validForDays: left };
    const names = { commonName: 'shop.example', names: ['127.0.0.1'] };
    const { certificate, key } = makeCertificate({ ...names, ...days, issuer: authority });
    return { cert: certificate, key };
  };
  const server = createServer(contextOf(lifeDays, leftDays), WELL).listen(0, '127.0.0.1');
  await once(server, 'listening');
  closers.push(async () => {
    await once(server.close(), 'close');
  });
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return {
    settings: { url, http: { tls: { ca: authority.certificate } } },
    renew: () => server.setSecureContext(contextOf(90, 89)),
  };
}

async function watch(id: string, settings: object): Promise<void> {
  const quick = { interval: '1s', timeout: '1s', alerts: [{ notify: 'warned' }] };
  const warnings = { slow: '2s', moved: '0s', warn: '0s' };
  const answer = await api.call('POST', '/v1/monitors', {
    id,
    name: id,
    ...quick,
    warnings,
    ...settings,
  });
  expect(answer.body).toMatchObject({ id });
  created.push(id);
  await until(`${id} to be up`, async () => (await api.monitor(id)).verdict === 'up' || null);
}

const messagesOf = (...ids: string[]) =>
  receiver.notifications.filter(({ monitor }) => ids.includes(monitor?.id ?? ''));
const notified = (type: string, ...ids: string[]) =>
  until(`${type} of ${ids.join()}`, () => messagesOf(...ids).find((one) => one.type === type));

async function warningsOf(id: string): Promise<WarningResource[]> {
  return (await api.call<{ data: WarningResource[] }>('GET', `/v1/warnings?monitor=${id}`)).body
    .data;
}

async function expectNoDowntime(id: string): Promise<void> {
  expect((await api.incidents(id)).data).toEqual([]);
  const verdicts = (await api.rounds(id)).data.map(({ verdict }) => verdict);
  expect(verdicts.filter((verdict) => verdict === 'down' || verdict === 'partial')).toEqual([]);
}

/** What curl sees, as a judge that is not ours. */
async function curl(url: string, format: string): Promise<string> {
  const options = ['-sL', '--noproxy', '*', '-o', '/dev/null', '-w', format];
  return (await run('curl', [...options, url])).stdout;
}

// These stay silent through all tests below. Their certificates are due for renewal, and no more.
await watch('warned-healthy', { url: (await serve()).url });
await watch('warned-45-days', (await serveTls(45, 15)).settings);
await watch('warned-6-days', (await serveTls(6, 2)).settings);

const elsewhere = (await serve()).url.replace('127.0.0.1', 'localhost');

interface Case {
  readonly kind: string;
  readonly settings?: object;
  readonly problem: RequestListener;
  readonly summary: RegExp;
  readonly judged: readonly [format: string, seen: RegExp];
}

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
    problem: (_request, response) => response.writeHead(403, { 'cf-mitigated': 'challenge' }).end(),
    summary: /bot challenge/,
    judged: ['%{http_code} %header{cf-mitigated}', /^403 challenge$/],
  },
  {
    kind: 'rateLimited',
    problem: (_request, response) => response.writeHead(429, { 'retry-after': '1' }).end(),
    summary: /with 429/,
    judged: ['%{http_code}', /^429$/],
  },
];

test.concurrent.each(CASES)('$kind', async ({ kind, settings, problem, summary, judged }) => {
  const id = `warned-${kind.toLowerCase()}`;
  const target = await serve();
  await watch(id, { url: target.url, ...settings });
  target.handler = problem;
  expect(await curl(target.url, judged[0])).toMatch(judged[1]);
  const opened = await notified('warning.opened', id);
  expect(opened).toMatchObject({ kind, severity: 'warning' });
  expect(opened.summary).toMatch(summary);

  target.handler = WELL;
  await notified('warning.resolved', id);
  expect(messagesOf(id).map(({ type }) => type)).toEqual(['warning.opened', 'warning.resolved']);
  expect(await warningsOf(id)).toMatchObject([{ kind, state: 'resolved', monitors: [id] }]);
  await expectNoDowntime(id);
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

  const env = { PATH: process.env['PATH'], TM_URL: api.url, TM_TOKEN: api.token };
  const tm = async (...args: string[]) =>
    (await run(process.execPath, [CLI, 'warnings', ...args], { env })).stdout;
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
});

const chromium = findChromium();

test.skipIf(because('there is no chromium here', chromium === null))(
  'the console leads from a monitor to its warning, and acknowledges it',
  async () => {
    await watch('warned-shown', (await serveTls(90, 2.5)).settings);
    await notified('warning.opened', 'warned-shown');
    const browser = await startChromium(chromium!);
    closers.push(() => browser.close());
    const page = await browser.newPage();
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`${api.url}/monitors/warned-shown#sign-in=${body.code}`);
    await page
      .getByRole('link', { name: 'The certificate of shop.example expires in 2 days' })
      .click();
    await page.getByText('Renew it').waitFor();
    // Messages link to this page, so it must also load by its address.
    await page.reload();
    await page.getByRole('button', { name: 'Acknowledge warning' }).click();
    await notified('warning.acknowledged', 'warned-shown');
    await page.getByText('Acknowledged', { exact: true }).waitFor();
    expect(await violationsIn(page)).toEqual([]);
  },
);

test('healthy monitors stayed silent', async () => {
  for (const id of ['warned-healthy', 'warned-45-days', 'warned-6-days']) {
    expect([id, messagesOf(id), await warningsOf(id)]).toEqual([id, [], []]);
  }
});

// Uptime is read from rollups, which lag by minutes.
test.skipIf(because(LONG_ONLY, process.env['TM_FAULTS'] !== 'full'))(
  'uptime stayed at 100 %',
  { timeout: 600_000 },
  async () => {
    const now = new Date().toISOString();
    const overview = async () => {
      const from = new Date(Date.parse(now) - 1_800_000).toISOString();
      const { body } = await api.call<UptimeOverview>('GET', `/v1/uptime?from=${from}`);
      return body.to >= now ? body.data : null;
    };
    const all = await until('the rollups', overview, 500_000);
    const uptimes = created.map((id) => [id, all.find(({ monitor }) => monitor === id)?.uptime]);
    expect(uptimes).toEqual(created.map((id) => [id, 1]));
  },
);
