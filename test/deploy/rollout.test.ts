/** The example of docs/rollouts.md: real users through real nginx to two versions, and what the console then shows. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { GatePreview } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { lacksProxies } from '../support/proxies.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { DEPLOY } from './support/compose.ts';

const chromium = findChromium();
const isMissing = chromium === null || lacksProxies('nginx');
const SCRIPT = join(DEPLOY, 'rollout/deploy');

describe.skipIf(because('it needs chromium and nginx', isMissing))(
  'the nginx example',
  async () => {
    if (isMissing) return;
    const folder = await mkdtemp(join(tmpdir(), 'tm-rollout-'));
    await chmod(folder, 0o755);
    const env: NodeJS.ProcessEnv = { PATH: process.env['PATH'], SHOP_DIR: folder };
    for (const name of ['SHOP_PORT', 'STABLE_PORT', 'CANARY_PORT'])
      env[name] = String(await freePort());
    const shop = `http://127.0.0.1:${env['SHOP_PORT']}`;
    const run = (program: string, ...args: string[]) =>
      new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
        execFile(program, args, { env }, (error, stdout, stderr) =>
          resolve({ code: error?.code ?? 0, stdout, stderr }),
        );
      });
    const tm = (...args: string[]) => run(process.execPath, CLI, ...args);

    const leaving = new AbortController();
    afterAll(async () => {
      leaving.abort();
      await run(SCRIPT, 'stop');
      await rm(folder, { recursive: true, force: true, maxRetries: 3 });
    });
    expect(await run(SCRIPT, 'start')).toMatchObject({ code: 0 });
    // A starved machine must not break a limit of latency.
    const stages = { canary: { maxP99Ms: null }, production: { maxP99Ms: null } };
    await writeFile(join(folder, 'gate.json'), JSON.stringify({ stages }));
    const { api, adminTokenFile } = await startNetwork({
      members: [{ region: 'eu', group: 'eu' }],
      env: (name): Record<string, string> =>
        name === 'eu'
          ? { TM_TRAFFIC_FILE: join(folder, 'traffic.yaml') }
          : {
              TM_GATE_FILE: join(folder, 'gate.json'),
              TM_TRACE_URL_TEMPLATE: 'https://traces.example/{traceId}',
              TM_LOGS_URL_TEMPLATE: 'https://logs.example/{service}/{traceId}',
            },
    });
    Object.assign(env, { TM_URL: api.url, TM_TOKEN_FILE: adminTokenFile });

    const failedTraces: string[] = [];
    const visit = async (): Promise<string> => {
      const id = randomBytes(16).toString('hex');
      const response = await fetch(shop, {
        headers: { traceparent: `00-${id}-${id.slice(16)}-01`, connection: 'close' },
      });
      if (!response.ok) failedTraces.push(id);
      return (await response.text()).trim();
    };
    let requestEveryMs = 20;
    const browse = async (): Promise<void> => {
      while (!leaving.signal.aborted) await Promise.allSettled([visit(), sleep(requestEveryMs)]);
    };
    const listServing = async () => [
      ...new Set(await Promise.all(Array.from({ length: 10 }, visit))),
    ];
    const rollOut = (version: string, times = '--min-time 10s --timeout 4m') =>
      tm(
        ...`deployments run --service shop --release ${version} ${times}`.split(' '),
        `--canary='${SCRIPT}' canary ${version}`,
        `--promote='${SCRIPT}' all`,
        `--rollback='${SCRIPT}' back`,
      );

    const untilFit = () =>
      until('the last canary to be forgotten', async () => {
        const { body } = await api.call<GatePreview>('POST', '/v1/gate/preview', {
          service: 'shop',
        });
        return body.outcome === 'allowed';
      });

    test('a healthy version is promoted', async () => {
      void browse();
      const monitors = await readFile(join(DEPLOY, 'rollout/monitors.yaml'), 'utf8');
      await writeFile(
        join(folder, 'monitors.yaml'),
        monitors.replaceAll('http://127.0.0.1:8700', shop),
      );
      expect(await tm('apply', join(folder, 'monitors.yaml'))).toMatchObject({ code: 0 });
      await until(
        'the first report',
        async () => (await api.call<unknown[]>('GET', '/v1/traffic')).body.length,
      );
      const { code, stderr } = await rollOut('v2');
      expect(code, stderr).toBe(0);
      expect(await listServing()).toEqual(['v2']);
    });

    test('a version that passes its health check and fails its users is rolled back', async () => {
      const { code, stderr } = await rollOut('broken');
      expect(code, stderr).toBe(1);
      expect(stderr).toMatch(/traffic\.errors +failed[^]*Rolling back: the gate refused/);
      expect(await listServing()).toEqual(['v2']);
    });

    test('each is one deployment in the audit, and the refused canary has failed none in DORA', async () => {
      const { body } = await api.call('GET', '/v1/dora?service=shop');
      expect(body).toMatchObject({ changeFailureRate: { value: null, n: 0 }, failures: [] });
      const { stdout } = await tm('gate', 'decisions');
      expect(stdout).toContain('| v2 | production allowed; canary allowed | succeeded |');
      expect(stdout).toContain('| broken | production allowed; canary refused | rolled back |');
    });

    test('a version with the wrong price is rolled back, although its log is clean', async () => {
      env['STABLE_WEIGHT'] = '9';
      await untilFit();
      const { code, stderr } = await rollOut('free', '--timeout 4m');
      expect(code, stderr).toBe(1);
      expect(stderr).toMatch(/monitoring\.current +failed .*expected json\(\$\.price\) == 42/);
      expect(await listServing()).toEqual(['v2']);
    });

    test(
      'a tenth of 20 requests a second promotes a version that warms up',
      { tags: 'long' },
      async () => {
        requestEveryMs = 50;
        await untilFit();
        const { code, stderr } = await rollOut('cold', '--timeout 10m');
        expect(code, stderr).toBe(0);
        expect(stderr.split('\n').length, stderr).toBeLessThanOrEqual(24);
        expect(await listServing()).toEqual(['cold']);
      },
    );

    test('the spike of errors is marked, and leads to the trace of a request that failed', async () => {
      const browser = await startChromium(chromium);
      onTestFinished(() => browser.close());
      const page = await (
        await browser.newContext({ baseURL: api.url, viewport: DESKTOP })
      ).newPage();
      await page.goto(/http\S+/.exec((await tm('console')).stdout)![0]);
      await page.getByRole('link', { name: 'Alerts' }).first().waitFor();
      await page.goto('/traffic?service=shop');
      const errors = page.getByRole('img', { name: /^Errors/ });
      await errors.getByTitle('broken, rolled back').waitFor({ state: 'attached' });
      const failed = page.locator('.exemplars tr:has(.lost)');
      const trace = await failed.getByRole('link').first().getAttribute('href');
      expect(failedTraces.map((id) => `https://traces.example/${id}`)).toContain(trace);
      await review(page, 'rollout-traffic');
      await errors.locator('.u-over').click({ position: { x: 2, y: 80 } });
      await expect.poll(() => failed.count()).toBe(0);
      await page.getByRole('button', { name: 'Show whole period' }).click();
      await failed.first().waitFor();

      await tm('gate', '--service', 'wiki', '--override', 'a typo in the footer');
      await page.goto('/deployments');
      await page.getByText('Overridden by admin: a typo in the footer').waitFor();
      await page
        .locator('.releases > li', { hasText: /broken.*Rolled back.*Gate refused canary/ })
        .waitFor();
      await review(page, 'rollout-deployments');

      await run(SCRIPT, 'stop');
      const { id } = await until(
        'the outage',
        async () =>
          (await api.call<{ data: { id: string }[] }>('GET', '/v1/incidents')).body.data[0],
      );
      await page.goto(`/incidents/${id}`);
      await page.getByRole('link', { name: 'Logs', exact: true }).waitFor();
      await review(page, 'rollout-incident');
    });
  },
);
