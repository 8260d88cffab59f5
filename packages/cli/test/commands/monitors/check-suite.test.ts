/** `check --file` as a test suite, against real sites on this machine. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { closedPort } from '@trustmonitor/testkit/targets';
import { describe, expect, onTestFinished, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { fakeApi } from '../../support/fake-api.ts';
import { scratchFolder, tm } from '../../support/harness.ts';
import { openSite, writeMonitors } from '../../support/suite.ts';

const check = (file: string, ...args: string[]) => tm(['check', '-f', file, '--local', ...args]);
const lastLine = (text: string) => text.trimEnd().split('\n').at(-1);
const readLines = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { type: string; monitor: string; verdict?: string });

async function writeShop() {
  const { url } = await openSite();
  return writeMonitors([
    { id: 'checkout', name: 'Check out', url: `${url}/500`, retries: 0, group: 'shop' },
    { id: 'search', url, labels: { tier: 'web' } },
    { id: 'admin', url, http: { auth: { bearer: { secret: '${UNSET}' } } }, enabled: false },
    { name: 'Backup', type: 'heartbeat', heartbeat: { period: '1h' } },
  ]);
}

describe('a suite', () => {
  test('ends with what failed, where, what was expected and what came', async () => {
    const file = await writeShop();
    const { code, stdout, stderr } = await check(file);
    expect(code).toBe(EXIT.failed);
    expect(stdout).toContain(`down: checkout (Check out) at ${file}:3`);
    expect(stdout).toMatch(/local: expected status < 400, but .*500/);
    expect(lastLine(stdout)).toMatch(/^1 of 2 failed: checkout; 1 passed; 2 skipped \(/);
    expect(stderr).toContain('Skipped, as paused: admin\nSkipped, as not probed: backup');
  });

  test('names the monitor in each line of JSON', async () => {
    const lines = readLines((await check(await writeShop(), '--json')).stdout);
    const ends = Object.fromEntries(lines.map(({ monitor, verdict }) => [monitor, verdict]));
    expect(ends).toEqual({ checkout: 'down', search: 'up' });
  });

  test.each([
    [['--label', 'tier=web'], EXIT.ok, '1 of 1 passed'],
    [['--group', 'shop'], EXIT.failed, '1 of 1 failed: checkout'],
    [['search', 'Check out'], EXIT.failed, '1 of 2 failed: checkout'],
    [['--label', 'tier=wbe'], EXIT.usage, 'matches the selection'],
    [['search', 'chekout'], EXIT.usage, 'did you mean checkout'],
    [['--monitor', 'search', '--monitor', 'chekout'], EXIT.usage, 'did you mean checkout?'],
    [['--group', 'shop', '--group', 'blog'], EXIT.usage, 'matches --group blog'],
    [['--label', 'teir!=web'], EXIT.usage, 'did you mean tier?'],
    [['--label', 'preview!=skip', 'search'], EXIT.ok, '1 of 1 passed'],
    [['backup'], EXIT.usage, 'paused or not probed: backup'],
    [['admin'], EXIT.usage, 'the environment has no UNSET'],
    [['--report', 'html'], EXIT.usage, 'write junit, markdown or github'],
    [['--report', 'junit', '--json'], EXIT.usage, 'two outputs would go to standard output'],
    [['--base-url', ''], EXIT.usage, 'is not a base URL'],
    [['--base-url', 'http://127.0.0.1:1=http://127.0.0.1:2'], EXIT.usage, 'no selected monitor'],
  ])('with %j exits with %i', async (args, exit, text) => {
    const { code, stdout, stderr } = await check(await writeShop(), ...args);
    expect([code, stdout + stderr]).toEqual([exit, expect.stringContaining(text)]);
  });

  test('says that a secret is empty, as a CI job gets one that it may not read', async () => {
    const args = ['check', '-f', await writeShop(), '--local', 'admin'];
    expect((await tm(args, { env: { UNSET: '' } })).stderr).toContain('UNSET is empty');
  });

  test('runs its checks at the same time', async () => {
    const waiting: (() => void)[] = [];
    const { url } = await openSite((_request, response) => {
      if (waiting.push(() => response.end()) === 8) for (const answer of waiting) answer();
    });
    const monitors = Array.from({ length: 8 }, (_, i) => ({ id: `m${i}`, url, retries: 0 }));
    expect((await check(await writeMonitors(monitors))).code).toBe(EXIT.ok);
  });

  test('slows down for a rate limit, and still reports a page that is unavailable', async () => {
    let served = 0;
    // The limit is met by the second and third request, however fast they come.
    const { url } = await openSite((request, response) => {
      served += 1;
      const isLimited = served === 2 || served === 3;
      response.writeHead(request.url === '/gone' ? 503 : isLimited ? 429 : 200).end();
    });
    const monitors = ['a', 'b', 'c', 'gone'].map((id) => ({ id, url: `${url}/${id}`, retries: 0 }));
    const { stdout } = await check(await writeMonitors(monitors));
    expect(lastLine(stdout)).toMatch(/^1 of 4 failed: gone; 3 passed/);
  });

  test('does not exit with 1 if the server fails, and reports what was not run', async () => {
    const api = await fakeApi(() => ({ status: 500, body: '' }));
    const args = ['check', '--file', await writeShop(), '--json'];
    const { code, stdout, stderr } = await tm(args, { env: { TM_URL: api.url, TM_TOKEN: 't' } });
    expect(code).toBe(EXIT.unreachable);
    expect(readLines(stdout).map(({ type }) => type)).toEqual(['check.error', 'check.error']);
    expect(lastLine(stderr)).toContain('2 of 2 not run: checkout, search');
  });
});

describe('--base-url', () => {
  const journey = (...urls: string[]) => ({
    name: 'Order',
    type: 'journey',
    steps: urls.map((url, i) => ({ name: `step ${i}`, request: { url } })),
  });

  test('moves a site’s checks and what they expect, and leaves other hosts', async () => {
    const [live, preview, login] = await Promise.all([openSite(), openSite(), openSite()]);
    const file = await writeMonitors([
      {
        id: 'home',
        url: `${live.url}/home?a=1`,
        http: { headers: { origin: live.url, host: new URL(live.url).host } },
        assertions: [`body contains "${live.url}/home"`],
      },
      journey(`${login.url}/token`, `${live.url}/cart`),
    ]);
    const { code, stdout } = await check(file, '--base-url', `${preview.url}/pr-42/`);
    expect(code, stdout).toBe(EXIT.ok);
    const paths = [live, preview, login].map(({ seen }) => seen.map(({ url }) => url).toSorted());
    expect(paths).toEqual([[], ['/pr-42/cart', '/pr-42/home?a=1'], ['/token']]);
  });

  test('asks which of a journey’s origins is meant', async () => {
    const [live, preview, login] = await Promise.all([openSite(), openSite(), openSite()]);
    const file = await writeMonitors([journey(login.url, live.url)]);
    const unclear = await check(file, '--base-url', preview.url);
    expect([unclear.code, login.seen]).toEqual([EXIT.usage, []]);
    expect((await check(file, '--base-url', `${live.url}=${preview.url}`)).code).toBe(EXIT.ok);
    expect([live, preview, login].map(({ seen }) => seen.length)).toEqual([0, 1, 1]);
  });

  test.each([
    ['a marked secret', (url: string) => ({ url, http: { headers: { a: { secret: 'hush' } } } })],
    ['a credential', (url: string) => ({ url, http: { headers: { cookie: 'a=hush' } } })],
    ['a login in the URL', (url: string) => ({ url: url.replace('//', '//ada:hush@') })],
    ['a token in a step', (url: string) => journey(url, `${url}/?api_key=hush`)],
  ])('sends %s only with --send-secrets', async (_what, monitorAt) => {
    const [live, preview] = await Promise.all([openSite(), openSite()]);
    const file = await writeMonitors([{ ...monitorAt(live.url), id: 'account' }]);
    const refused = await check(file, '--base-url', preview.url);
    expect([refused.code, preview.seen]).toEqual([EXIT.usage, []]);
    expect(refused.stderr).toContain('secrets to the base URL: account');
    const sent = await check(file, '--base-url', preview.url, '--send-secrets');
    expect([sent.code, live.seen]).toEqual([EXIT.ok, []]);
    expect(sent.stdout + sent.stderr).not.toContain('hush');
  });
});

describe('a preview', () => {
  const redirectTo =
    (origin: string): RequestListener =>
    ({ url }, response) =>
      response.writeHead(307, { location: `${origin}${url}` }).end();

  test('that redirects to production does not pass, and nothing is written there', async () => {
    const live = await openSite();
    const preview = await openSite(redirectTo(live.url));
    const request = { method: 'PUT', url: `${live.url}/cart` };
    const file = await writeMonitors([
      { id: 'home', url: live.url },
      { name: 'Order', type: 'journey', steps: [{ name: 'Fill', request }] },
    ]);
    const { code, stdout, stderr } = await check(file, '--base-url', preview.url);
    expect([code, lastLine(stdout)], stderr).toEqual([
      EXIT.usage,
      expect.stringMatching(/^2 of 2 not run/),
    ]);
    expect(stdout).toContain(`the preview redirects to ${live.url}`);
    expect(live.seen.map(({ method }) => method)).toEqual(['GET', 'GET']);
  });

  test('may redirect to another site', async () => {
    const [live, login] = await Promise.all([openSite(), openSite()]);
    const preview = await openSite(redirectTo(login.url));
    const file = await writeMonitors([{ id: 'home', url: live.url }]);
    expect((await check(file, '--base-url', preview.url)).code).toBe(EXIT.ok);
  });

  test('is waited for while it redirects to production', async () => {
    const live = await openSite();
    const starting = [redirectTo(live.url)];
    const preview = await openSite((request, response) =>
      starting.length > 0 ? starting.pop()?.(request, response) : response.end(),
    );
    const file = await writeMonitors([{ id: 'home', url: live.url }]);
    const { code, stderr } = await check(file, '--base-url', preview.url, '--wait', '5m');
    expect([code, stderr]).toEqual([EXIT.ok, expect.stringContaining('(the preview redirects to')]);
  });

  test.each(['KEY', 'KEY_FILE'])('gets the %s of --env-file, not that of the job', async (name) => {
    const keys: unknown[] = [];
    const preview = await openSite(({ headers }, response) => {
      keys.push(headers['key']);
      response.end();
    });
    const { url } = await openSite();
    const http = { headers: { key: { secret: '${KEY}' } } };
    const file = await writeMonitors([{ id: 'api', url, http }]);
    await writeFile(`${file}.key`, 'for-previews');
    await writeFile(`${file}.env`, `${name}=${name === 'KEY' ? 'for-previews' : `${file}.key`}`);
    const args = ['--base-url', preview.url, '--send-secrets', '--env-file', `${file}.env`];
    await tm(['check', '-f', file, '--local', ...args], { env: { KEY: 'for-production' } });
    expect(keys).toEqual(['for-previews']);
  });
});

test('a run that is stopped reports what it has found', async () => {
  const { url } = await openSite((request, response) => {
    if (request.url !== '/hang') response.writeHead(500).end();
  });
  const file = await writeMonitors([
    { id: 'broken', url, retries: 0 },
    { id: 'slow', url: `${url}/hang`, interval: '5m', timeout: '1m' },
  ]);
  const main = join(import.meta.dirname, '../../../src/main.ts');
  const args = ['check', '-f', file, '--local', '--report', `junit=${file}.xml`];
  const child = spawn(process.execPath, [main, ...args], { env: {} });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child.stdout, 'data');
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([143, null]);
  expect(await readFile(`${file}.xml`, 'utf8')).toContain('tests="2" failures="1" errors="1"');
}, 60_000);

describe('--wait', () => {
  test('outlasts a preview that starts, and changes nothing there meanwhile', async () => {
    const starting = [404, 502];
    const handler: RequestListener = (_request, response) =>
      response.writeHead(starting.shift() ?? 200).end();
    const { url, seen } = await openSite(handler);
    const file = await writeMonitors([{ id: 'order', url, http: { method: 'POST' } }]);
    expect((await check(file, '--wait', '5m')).code).toBe(EXIT.ok);
    expect(seen.filter(({ method }) => method === 'POST')).toHaveLength(1);
  });

  test('runs the checks after all if their first page may be unknown to a GET', async () => {
    const { url } = await openSite(({ method }, response) =>
      response.writeHead(method === 'POST' ? 200 : 404).end(),
    );
    const file = await writeMonitors([{ id: 'order', url, http: { method: 'POST' } }]);
    expect((await check(file, '--wait', '1ms')).code).toBe(EXIT.ok);
  });

  test('tells a preview that never comes up from a failed check', async () => {
    const url = `http://127.0.0.1:${await closedPort()}`;
    const args = ['--base-url', url, '--wait', '1ms', '--report', 'markdown'];
    const { code, stdout } = await check(await writeShop(), ...args);
    expect(code).toBe(EXIT.unreachable);
    expect(stdout).toMatch(/^### Checks: 2 of 2 not run[^]*did not come up within 1ms/);
  });
});

test('GitHub gets an annotation at the monitor’s line, and a summary where names stay text', async () => {
  const { url } = await openSite();
  const name = '100%, a::b `@team` <b>';
  const file = await writeMonitors([
    { id: 'fine', url },
    { id: 'odd', name, url: `${url}/500`, retries: 0 },
  ]);
  const summary = join(await scratchFolder(), 'summary');
  await writeFile(summary, 'the plan\n');
  const env = { GITHUB_WORKSPACE: join(file, '..'), GITHUB_STEP_SUMMARY: summary };
  const { stdout } = await tm(['check', '-f', file, '--local', '--report', 'github'], { env });
  expect(stdout.match(/^\s*::.*?::/gm)).toEqual([
    '::error file=monitors.yaml,line=4,title=100%25%2C a%3A%3Ab `@team` <b>%3A down::',
  ]);
  const markdown = await readFile(summary, 'utf8');
  expect(markdown).toMatch(/^the plan\n### Checks: 1 of 2 failed: odd/);
  expect(markdown).toContain(`**down**: \`\` ${name} \`\``);
});
