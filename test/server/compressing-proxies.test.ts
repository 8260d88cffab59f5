/** The console, live events and an agent behind each proxy of the manual, with compression and otherwise its defaults. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { MonitorResource, SignInCode } from '@trustmonitor/protocol';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { isLongRun } from '../support/long-run.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import {
  lacksProxies,
  startCaddy,
  startNginx,
  startTraefik,
  type RunningProxy,
} from '../support/proxies.ts';
import { startReceiver } from '../support/receiver.ts';
import { startStack } from '../support/stack.ts';
import { ON_TRIGGER, TriggeredOutages } from '../support/triggered-outages.ts';

const chromium = findChromium();
const port = await freePort();
const url = `http://127.0.0.1:${port}`;
const { url: databaseUrl } = await createTestDatabase();
const settings = {
  DATABASE_URL: databaseUrl,
  TM_PUBLIC_URL: url,
  TM_TRUSTED_PROXIES: '127.0.0.1',
  TM_NATS_ADVERTISE: 'websocket',
};
const stack = await startStack('proxies', CLI, settings, ['--no-demo']);
const pager = await startReceiver();
/** They are witnesses, so they stay, and connect again through the next proxy. */
const agents: TestProcess[] = [];
afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.end('SIGTERM')));
  await Promise.all([stack.end(), pager.close()]);
});
const token = (await readFile(stack.at('stack/admin.token'), 'utf8')).trim();
const api = new ApiClient(stack.url, token);
const outages = new TriggeredOutages({ api, rootFile: stack.at('stack/root.json'), databaseUrl });

const manual = await readFile(new URL('../../docs/proxies.md', import.meta.url), 'utf8');
const example = (language: string): string =>
  manual
    .split(`\`\`\`${language}\n`)[1]!
    .split('```')[0]!
    .replace('127.0.0.1:7070', new URL(stack.url).host)
    .replace('monitor.example', '127.0.0.1');
const caddySite = /\{([^]*)\}/.exec(example('caddyfile'))![1]!;

const PROXIES = {
  nginx: (folder: string) =>
    startNginx(
      folder,
      port,
      `server { listen 127.0.0.1:${port}; ${example('nginx').replace('application/json', '*')} }`,
    ),
  caddy: (folder: string) => startCaddy(folder, port, caddySite),
  'current-caddy': (folder: string) => startCaddy(folder, port, caddySite, 'current-caddy'),
  traefik: (folder: string) =>
    startTraefik(folder, port, example('yaml').replace(/^ *tls:.*$/m, '')),
};
/** Enough of them make an answer larger than the least that any of the proxies compresses. */
const ASSERTIONS = Array.from({ length: 10 }, (_, i) => `body contains "${String(i).repeat(100)}"`);

function send(path: string, headers = {}, more: RequestInit = {}): Promise<Response> {
  const usual = { authorization: `Bearer ${token}`, 'accept-encoding': 'gzip' };
  return fetch(url + path, { headers: { ...usual, ...headers }, ...more });
}

/** `readUntil` rejects if the stream ends first. */
async function listen(headers = {}) {
  const response = await send('/v1/events', headers);
  expect(response.headers.get('content-encoding')).toBe('identity');
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  onTestFinished(() => reader.cancel());
  let text = '';
  async function readUntil(part: string, times = 1): Promise<void> {
    while (text.split(part).length <= times) {
      const { done, value } = await reader.read();
      if (done) throw new Error(`the stream ended before ${part}: ${text}`);
      text += value;
    }
  }
  return { readUntil, findFirstId: () => /^id: (.+)/m.exec(text)![1] };
}

async function run(...args: string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], TM_DATA_DIR: stack.at('stack') };
  return (await promisify(execFile)(process.execPath, [CLI, ...args], { env })).stdout;
}

const CADDIES = isLongRun ? (['caddy', 'current-caddy'] as const) : (['current-caddy'] as const);

for (const name of ['nginx', ...CADDIES, 'traefik'] as const) {
  const isMissing = chromium === null || lacksProxies(name);

  describe.skipIf(because(`it needs chromium and ${name}`, isMissing))(`behind ${name}`, () => {
    const local = { ...ON_TRIGGER, url: `${stack.url}/healthz`, regions: ['local'] };
    let proxy: RunningProxy | undefined;
    let agent: TestProcess | undefined;

    beforeAll(async () => {
      proxy = await PROXIES[name](stack.at(name));
      await until('its route', async () => (await send('/v1/routing')).ok);
    });
    afterAll(() => proxy?.stop());

    test('what was read can be saved once', async () => {
      const path = `/v1/monitors/${name}-large`;
      await api.call('POST', '/v1/monitors', {
        ...local,
        enabled: false,
        id: `${name}-large`,
        assertions: ASSERTIONS,
      });
      const read = await send(path);
      expect([read.status, read.headers.get('content-encoding')]).toEqual([200, 'gzip']);
      const { spec } = (await read.json()) as MonitorResource;
      const headers = { 'if-match': read.headers.get('etag'), 'content-type': 'application/json' };
      const save = async (interval: string) =>
        (await send(path, headers, { method: 'PUT', body: JSON.stringify({ ...spec, interval }) }))
          .status;
      expect([await save('12h'), await save('6h')]).toEqual([200, 412]);
    });

    test('events arrive one by one, also after many that were missed', async () => {
      const live = await listen();
      const create = (i: number) =>
        api.call('POST', '/v1/monitors', { ...local, id: `${name}-${i}` });
      for (let i = 0; i < 5; i++) {
        await create(i);
        await live.readUntil(`"${name}-${i}"`);
      }
      const resumed = await listen({ 'last-event-id': live.findFirstId() });
      await resumed.readUntil(`"${name}-4"`);
      await create(5);
      await resumed.readUntil(`"${name}-5"`);
    });

    test('an agent joins', async () => {
      const invitation = await run('regions', 'add', name, '--voting-group', name, '--json');
      await writeFile(stack.at('token'), (JSON.parse(invitation) as { token: string }).token);
      const data = ['--data', stack.at(name, 'agent')];
      await run('agent', 'join', '--name', name, '--token-file', stack.at('token'), ...data);
      const joined = await readFile(stack.at(name, 'agent/agent.json'), 'utf8');
      expect(joined).toContain(`ws://127.0.0.1:${port}/v1/broker`);
      agent = new TestProcess(name, CLI, { TM_ALLOW_TARGETS: '127.0.0.0/8' }, ['agent', ...data]);
      agents.push(agent);
      await until('the agent', async () =>
        (await api.agents()).data.some((one) => one.agent === name && one.state === 'alive'),
      );
    });

    test('the console saves, runs a test, and follows an outage that the agent finds', async () => {
      const browser = await startChromium(chromium!);
      onTestFinished(() => browser.close());
      const page = await browser.newPage({ baseURL: url });
      const press = (text: string | RegExp) =>
        page.getByRole('button', { name: text, exact: true }).first().click();
      await api.call('PUT', '/v1/channels/pager', { id: 'pager', type: 'webhook', url: pager.url });
      const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
      await page.goto(`/notifications#sign-in=${body.code}`);
      const channel = page.getByRole('region', { name: 'pager' });
      await channel.getByRole('button', { name: 'pager' }).click();
      await channel.getByRole('button', { name: 'Edit' }).click();
      await press('Save');
      await channel.getByRole('button', { name: 'Edit' }).waitFor();

      await using shop = await outages.watch(name, { regions: [name] });
      await outages.verdictOf(name, 'up');
      await page.goto(`/monitors/${name}/edit`);
      await page.getByLabel('Name', { exact: true }).fill('Shop');
      await press(/^Run test/);
      await page.locator(`[data-checked="${name}"].tone-up`).waitFor();
      await press('Save changes');
      await page.waitForURL(`**/monitors/${name}`);

      shop.fail('all');
      const { id } = await outages.incidentOf(name, 'open');
      await page.getByText('HTTP 503').first().waitFor();
      await page.goto(`/incidents/${id}`);
      await press('Acknowledge');
      await page.getByRole('button', { name: 'Unacknowledge' }).waitFor();
      shop.fail([]);
      await outages.incidentOf(name, 'resolved');
      await page.getByRole('button', { name: 'Unacknowledge' }).waitFor({ state: 'detached' });
      await page.goto(`/incidents/${id}/evidence`);
      await page.getByText('The file is intact').waitFor();
    });

    // Thirteen keepalives take 195 s. The longest default is Traefik's 180 s.
    test('a quiet stream and the agent outlast its timeouts', { tags: 'long' }, async () => {
      await (await listen()).readUntil(': still here', 13);
      expect(agent!.log).not.toContain('disconnected from the broker');
    });
  });
}
