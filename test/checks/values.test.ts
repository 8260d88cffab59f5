/** Values with three real regions: each real change is one message, and there is no other. */
// @module-tag scenario
// @module-tag soak
import type { RequestListener } from 'node:http';
import {
  readTextValues,
  showValues,
  type SignInCode,
  type WarningResource,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { startDnsServer } from '../../packages/probes/test/support/dns-server.ts';
import { startNames, whyNoOwnNames } from '../faults/support/names.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { isLongRun } from '../support/long-run.ts';
import { startNetwork, tellSoon } from '../support/network.ts';
import { startReceiver, type Notification } from '../support/receiver.ts';
import { review } from '../support/review-page.ts';
import { untilReported } from '../support/values.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];
const ROLLING_MS = isLongRun ? 60_000 : 16_000;

const names = whyNoOwnNames() === null ? await startNames(REGIONS) : null;
const { api, databaseUrl } = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: region })),
  wrapper: (name) => names?.wrapper(name) ?? [],
});
await tellSoon(api);
const receiver = await startReceiver();
const channel = { id: 'ops', type: 'webhook', url: receiver.url };
expect((await api.call('PUT', '/v1/channels/ops', channel)).status).toBe(200);

const closers: (() => Promise<unknown>)[] = [() => receiver.close()];
afterAll(async () => {
  for (const close of closers) await close();
});

async function serve(handler: RequestListener): Promise<string> {
  const target = await startHttpTarget(handler);
  closers.push(() => target.close());
  return target.url;
}

const watched = (from: string) => ({ from, changes: 'warn' });

/** `lasting` replaces the five minutes after which a value counts as differing or volatile. */
async function watch(id: string, settings: object, lasting = 'on'): Promise<void> {
  // A starved machine may cause these.
  const quiet = { intermittent: 'off', region: 'off', unconfirmed: 'off', slow: 'off' };
  const confirm = { rounds: 2, after: '1s' };
  const quick = {
    interval: '2s',
    timeout: '2s',
    mode: 'all',
    confirm,
    alerts: [{ notify: 'ops' }],
  };
  const input = { id, name: id, ...quick, warnings: { ...quiet, values: lasting }, ...settings };
  expect((await api.call('POST', '/v1/monitors', input)).body).toMatchObject({ id });
}

/** Until every region has read this text in more checks than a change needs. */
const untilSteady = (id: string, text: string) =>
  untilReported(api, id, (reports) => {
    const agreeing = reports.filter((one) => readTextValues(one).some((v) => v.text === text));
    return REGIONS.every((name) => agreeing.filter(({ region }) => region === name).length >= 4);
  });

const listMessages = (id: string): string[] =>
  (receiver.notifications as readonly (Notification & { reason: string })[])
    .filter(({ monitor }) => monitor?.id === id)
    .map(({ summary, reason }) => `${summary}: ${reason}`);

/** Ends the rounds of a monitor whose test is over. */
async function pause(id: string): Promise<void> {
  const path = `/v1/monitors/${id}`;
  expect((await api.call('PATCH', path, { enabled: false }, { 'if-match': '*' })).status).toBe(200);
}

const untilNotified = (id: string, count: number) =>
  until(`message ${count} of ${id}`, () => listMessages(id).length >= count);

/** The stored warnings show one that is not sent yet. */
async function expectOnly(id: string, kinds: string[], messages: unknown[]): Promise<void> {
  await untilNotified(id, messages.length);
  const { body } = await api.call<{ data: WarningResource[] }>('GET', `/v1/warnings?monitor=${id}`);
  expect(body.data.map(({ kind }) => kind).toSorted()).toEqual(kinds);
  expect(listMessages(id)).toEqual(messages);
  expect((await api.incidents(id)).data).toEqual([]);
}

test.concurrent('a rolling deployment that serves two versions is one message', async () => {
  let [startMs, requests] = [Infinity, 0];
  // A balancer takes seven servers in turn, which are replaced one after the other.
  const url = await serve((_request, response) => {
    requests += 1;
    const isReplaced = (Date.now() - startMs) / ROLLING_MS > (((requests * 3) % 7) + 1) / 7;
    const queue = { depth: 40 + (requests % 5) };
    response.end(
      JSON.stringify({ build: isReplaced ? '2.0' : '1.9', queue, disk: '4.182185984e+10' }),
    );
  });
  const values = {
    build: watched('json($.build)'),
    depth: 'json($.queue.depth)',
    disk: { from: 'json($.disk)', unit: 'bytes', below: 50e9 },
  };
  await watch('shop', { url, values, labels: { service: 'shop' } });
  await untilSteady('shop', '1.9');
  await api.call('POST', '/v1/deployments', { service: 'shop', version: 'release-2' });
  startMs = Date.now();
  await until('the last server to be replaced', () => Date.now() > startMs + ROLLING_MS);
  await untilSteady('shop', '2.0');
  await expectOnly('shop', ['change'], ['build of shop changed: "1.9" → "2.0"']);

  const headers = { authorization: `Bearer ${api.token}` };
  const metric = /^trustmonitor_value\{monitor="shop".*region="eu-west".*name="depth".*\} 4[0-4]$/m;
  const scrape = async () => (await fetch(`${api.url}/metrics`, { headers })).text();
  await until('the metric', async () => metric.test(await scrape()));
});

test.concurrent('a notice that appears is a change, a limit warns, and so does a misspelt path', async () => {
  let banner = '';
  const url = await serve((_request, response) => {
    response.setHeader('content-type', 'text/html; charset=utf-8');
    response.end(`<h1>Router</h1> <b>1.015 €</b> ${banner}`);
  });
  const values = {
    notice: { ...watched('css(.banner)'), optional: true },
    price: { from: 'css(b)', decimal: ',', unit: '€', below: 999.5 },
    typo: 'css(h2)',
  };
  const warnings = {
    intermittent: 'off',
    region: 'off',
    unconfirmed: 'off',
    slow: 'off',
    warn: '1s',
  };
  await watch('vendor', { url, values, warnings });
  await untilNotified('vendor', 2);
  await untilReported(api, 'vendor', ({ length }) => length >= 12);
  banner = '<p class="banner">API v1 ends</p>';
  await untilNotified('vendor', 3);
  expect(listMessages('vendor').toSorted()).toEqual([
    'notice of vendor changed: nothing → "API v1 ends"',
    'price of vendor is beyond its limit: expected price below 999.5 €, but it was 1015 €',
    'typo of vendor is not read: css(h2) finds nothing in "Router 1.015 €"',
  ]);
  await pause('vendor');
});

test.concurrent('round-robin DNS is no change, but another address is', async () => {
  let pool = ['192.0.2.1', '192.0.2.2'];
  const server = await startDnsServer(({ name }) => {
    pool = pool.toReversed();
    return { answers: pool.map((data) => ({ type: 'A', name, data })) };
  });
  closers.push(() => server.close());
  const check = { type: 'dns', host: 'pool.test', dns: { server: server.address } };
  await watch('pool', { ...check, values: { records: watched('dns.answers') } });
  await untilSteady('pool', '192.0.2.1, 192.0.2.2');
  pool = ['192.0.2.1', '192.0.2.3'];
  await untilSteady('pool', '192.0.2.1, 192.0.2.3');
  const message = 'records of pool changed: "192.0.2.1, 192.0.2.2" → "192.0.2.1, 192.0.2.3"';
  await expectOnly('pool', ['change'], [message]);
  await pause('pool');
});

test.concurrent('a page with a clock is reported once, and its heading is still watched', async () => {
  let heading = 'Open';
  const url = await serve((_request, response) => {
    response.setHeader('content-type', 'text/html');
    response.end(`<h1>${heading}</h1><p>It is ${new Date().toISOString()}</p>`);
  });
  const values = { heading: watched('css(h1)'), page: watched('text') };
  await watch('clock', { url, values }, '8s');
  await untilNotified('clock', 1);
  await untilSteady('clock', 'Open');
  heading = 'Closed';
  await untilSteady('clock', 'Closed');
  await expectOnly(
    'clock',
    ['change', 'values'],
    [
      expect.stringMatching(/^page of clock keeps changing: /),
      'heading of clock changed: "Open" → "Closed"',
    ],
  );
  await pause('clock');
});

test
  .skipIf(because('needs namespaces and name servers', names === null))
  .concurrent(
    'a name that is poisoned in one region is no change, but a warning that says which sees what',
    async () => {
      const values = { address: watched('dns.answers') };
      await watch('bank', { type: 'dns', host: 'bank.test', values }, '3s');
      await untilSteady('bank', '127.0.0.1');
      names!.set('eu-west', ['127.0.0.66']);
      await untilNotified('bank', 1);
      names!.set('eu-west', ['127.0.0.1']);
      const message =
        'Regions see different values for address of bank: eu-west sees "127.0.0.66"; ap-south, us-east see "127.0.0.1"';
      await expectOnly('bank', ['values'], [message, expect.stringMatching(/^Resolved: Regions/)]);
      await pause('bank');
    },
  );

test("a query's result is a number", async () => {
  const check = { url: databaseUrl, postgres: { query: 'select 6 * 7' }, timeout: '10s' };
  await watch('orders', { ...check, interval: '10s', values: { unsent: 'json($.value)' } });
  const [report] = await untilReported(api, 'orders', ({ length }) => length > 0);
  expect(showValues(report!, ['unsent'])).toEqual([{ name: 'unsent', text: '42' }]);
  await pause('orders');
});

const chromium = findChromium();

test.skipIf(because('there is no chromium here', chromium === null))(
  'the console makes a field a value, lists a change beside its deployment, and charts a number',
  async () => {
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    const url = await serve((_request, response) =>
      response.end('{"jobs": 3, "commit": "ab12", "ok": true}'),
    );
    await api.call('POST', '/v1/monitors', { id: 'worker', name: 'Worker', url });
    await page.goto(`${api.url}/monitors/worker/edit#sign-in=${body.code}`);
    await page.getByRole('button', { name: /^Run test from/ }).click();
    await page.getByRole('button', { name: 'json($.jobs) 3' }).click();
    await page.getByRole('button', { name: 'json($.commit) ab12' }).click();
    await page.getByRole('button', { name: 'json($.ok) true' }).click();
    await page.getByRole('group', { name: 'Value jobs' }).getByLabel('Must stay below').fill('2.5');
    await review(page, 'forms-values');
    await page.getByRole('button', { name: 'Save changes' }).click();
    await page.waitForURL('**/monitors/worker');
    expect((await api.monitor('worker')).values).toEqual([
      { name: 'commit', from: 'json($.commit)', changes: 'warn' },
      { name: 'jobs', from: 'json($.jobs)' },
    ]);

    expect((await api.monitor('worker')).valueRules).toEqual([{ name: 'jobs', below: 2.5 }]);
    expect((await api.monitor('worker')).spec.assertions).toContain('json($.ok) == true');

    // Last, because the chart waits for the rollup of the first minute.
    await page.goto(`${api.url}/monitors/shop?tab=values`);
    await page.getByRole('row', { name: /build of shop changed.*"1\.9" → "2\.0"/ }).waitFor();
    await page.getByRole('row', { name: /Deployed.*release-2/ }).waitFor();
    await page.getByLabel(/^depth by region over time/).waitFor({ timeout: 180_000 });
    await page.getByRole('heading', { name: 'disk' }).waitFor();
    await page.getByText(/^disk: 41.8 GB from/).waitFor();
    await page.locator('.chart-mark.limit').getByText('must stay below 50 GB').waitFor();
    await review(page, 'monitor-values');
  },
);
