/** A real target is slowed in each way, and real agents in three regions measure it. Afterwards, each way is named. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { MonitorPeriod, PastCheck, SignInCode } from '@trustmonitor/protocol';
import { because, testNats } from '@trustmonitor/testkit';
import { makeCertificate } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { say } from '../faults/support/scale.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { isLongRun } from '../support/long-run.ts';
import { startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { DESKTOP, PHONE, review } from '../support/review-page.ts';
import { Lab, REGIONS, SERVERS, agentOf, whyNoLab } from './support/lab.ts';
import { ROOT } from './support/site.ts';

const NAME_SERVER = '10.128.0.53';
const ALL_WAYS = {
  dns: { phases: ['resolveUs'] },
  connect: { phases: ['connectUs'] },
  tls: { phases: ['tlsUs'] },
  server: { phases: ['processingUs'] },
  body: { phases: ['transferUs'] },
  address: { phases: ['processingUs'], addresses: ['10.128.6.2'] },
  region: { phases: ['processingUs'], regions: ['us-east'] },
};
/** The command line and the console look back at these two. */
const WAYS = isLongRun ? ALL_WAYS : { server: ALL_WAYS.server, region: ALL_WAYS.region };
const IDS = [...Object.keys(WAYS), 'quiet'];
const ADDRESSES = Object.fromEntries(
  [...Object.keys(ALL_WAYS), 'quiet'].map((id, i) => [
    id,
    (id === 'address' ? [1, 2] : [1]).map((n) => `10.128.${i + 1}.${n}`),
  ]),
);
/** Of each region. With fewer before a period, the period itself would count towards the usual. */
const CHECKS = 9;
/** Half of the monitors' interval. */
const POLL_MS = 2_000;
/** If they waited for a core beside other tests, the site would be slow, and the agents would time few of their checks. */
const FAVOURED = ['nice', '-n', '-15'];

const why = whyNoLab();

async function startLab() {
  const lab = new Lab();
  afterAll(() => lab.close());
  lab.build();
  const names = ['*.slow.example'];
  const { certificate, key } = makeCertificate({ commonName: 'slow', names, issuer: ROOT });
  lab.write('slow.pem', `${certificate}\n${key}`);
  const script = join(import.meta.dirname, 'support/slow-site.mjs');
  const site = [script, NAME_SERVER, agentOf('us-east'), JSON.stringify(ADDRESSES)];
  lab.start('servers', ...FAVOURED, process.execPath, ...site);
  let brokerUrl = '';
  const network = await startNetwork({
    members: REGIONS.map((region) => ({ region, group: region })),
    async broker(config) {
      const broker = await testNats(config);
      brokerUrl = lab.admit(broker.url);
      return broker;
    },
    env: (name) =>
      name === 'coordinator' ? {} : { TM_NATS_URL: brokerUrl, TM_ALLOW_TARGETS: SERVERS },
    wrapper: (name) =>
      REGIONS.flatMap((region) =>
        region === name ? [...FAVOURED, ...lab.wrapper(region, NAME_SERVER)] : [],
      ),
  });
  return { lab, ...network };
}

const environment = why === null ? await startLab() : null;

describe.skipIf(because(why ?? '', why !== null))('looking back at a slow target', () => {
  const { lab, api, adminTokenFile } = environment ?? ({} as NonNullable<typeof environment>);
  const read = async <T>(path: string) => (await api.call<T>('GET', `/v1/monitors/${path}`)).body;
  let [from, to] = ['', ''];

  /** A busy agent leaves a time out, so only timed checks count. */
  async function awaitChecks(since: string, least = CHECKS): Promise<string> {
    for (const id of IDS) {
      const areEnough = async (): Promise<true> => {
        const { data } = await read<{ data: PastCheck[] }>(`${id}/results?limit=200&from=${since}`);
        const timed = data.filter(({ phases, reason }) => phases !== null && reason === null);
        const count = (name: string) => timed.filter(({ region }) => region === name).length;
        if (REGIONS.every((name) => count(name) >= least)) return true;
        throw new Error(`${timed.length} of ${data.length} are timed: ${JSON.stringify(data[0])}`);
      };
      await until(`checks of ${id}`, areEnough, undefined, POLL_MS);
    }
    return new Date().toISOString();
  }

  beforeAll(async () => {
    const start = new Date().toISOString();
    for (const id of IDS) {
      const { status, body } = await api.call('PUT', `/v1/monitors/${id}`, {
        name: id,
        url: `https://${id}.slow.example/`,
        http: { tls: { ca: ROOT.certificate } },
        labels: { service: id },
        interval: '4s',
        mode: 'all',
      });
      expect(status, JSON.stringify(body)).toBe(200);
    }
    await awaitChecks(start);
    await api.call('POST', '/v1/deployments', { service: 'server', version: 'v2.14' });
    // A check that began before the deployment must not be slowed.
    from = await awaitChecks(new Date().toISOString(), 1);
    lab.write('slow', '');
    // Every other attempt to connect is lost, so each region's is repeated a second later.
    for (const region of REGIONS) {
      const rule = 'tcp flags syn numgen inc mod 2 == 0 drop';
      lab.filter(`isp-${region}`, ADDRESSES['connect']![0]!, rule);
    }
    to = await awaitChecks(from);
    // All tests look back, and only the console's needs a monitor that still runs.
    for (const id of IDS.filter((one) => one !== 'server')) {
      const path = `/v1/monitors/${id}`;
      const { status } = await api.call('PATCH', path, { enabled: false }, { 'if-match': '*' });
      expect(status).toBe(200);
    }
  });

  test.each(Object.entries(WAYS))('%s', async (id, blamed) => {
    const { explanation } = await read<MonitorPeriod>(`${id}/period?from=${from}&to=${to}`);
    say(id, `${explanation.headline} ${explanation.detail}`);
    expect(explanation).toMatchObject({ regions: [], addresses: [], ...blamed });
  });

  test('nothing stands out where nothing was slowed', async () => {
    const { explanation } = await read<MonitorPeriod>(`quiet/period?from=${from}&to=${to}`);
    expect(explanation.headline).toBe('Nothing stands out.');
  });

  test('the command line lists the slow checks, and explains them', async () => {
    const connection = ['--url', api.url, '--token-file', adminTokenFile];
    const run = (...args: string[]) =>
      promisify(execFile)(process.execPath, [CLI, ...args, '--from', from, ...connection]);
    const { stdout, stderr } = await run('rounds', 'region', '--slow');
    expect(stdout).toMatch(/^TIME +REGION +RESULT +ADDRESS +DNS +CONNECT +TLS +FIRST BYTE/);
    expect(stdout).toMatch(/us-east +slow 200 +10\.128\.7\.1 /);
    expect(stderr).toContain('slower than usual in us-east');
    expect((await run('rounds', 'region', '--csv')).stdout).toMatch(/,us-east,slow,200,10\.128/);
    expect((await run('uptime', '--csv')).stdout).toContain('\r\nquiet,quiet,,100,0,');
    expect((await run('incidents', '--csv')).stdout).toMatch(/^\uFEFFbegan \(UTC\),.*\r\n$/);
    expect((await run('alerts', '--resolved', '--csv')).stdout).toContain(',who knew,');
  });

  test('the console selects a period by pointer, keyboard and touch', async ({ skip }) => {
    const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP, hasTouch: true });
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`/monitors/server#sign-in=${body.code}`);
    const deployment = page.getByTitle('Deployed v2.14');
    await deployment.waitFor({ state: 'attached' });
    await review(page, 'look-back');
    const [picker, track] = [page.getByRole('slider'), page.locator('.time-track')];
    const chosen = /[?&]from=.*&to=/;
    // Each new check draws the chart again, and a mark that is being replaced has no place.
    const { x, y, width } = await until('the track', () => track.boundingBox());
    await page.mouse.move((await until('the mark', () => deployment.boundingBox())).x, y + 80);
    await page.mouse.down();
    await page.mouse.move(x + width, y + 80);
    await page.mouse.up();
    await page.waitForURL(chosen);
    await page.getByText(/first byte of the answer took.*after v2\.14 was deployed/).waitFor();
    await page.locator('.past-checks').getByText('slow').first().waitFor();
    await review(page, 'look-back-selection');

    await page.getByRole('link', { name: 'All checks' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Export CSV' }).click();
    expect(await readFile(await (await download).path(), 'utf8')).toContain(',slow,200,');
    await review(page, 'look-back-checks');

    await page.goto('/monitors/server');
    for (const key of ['Home', 'Shift+ArrowRight', 'Shift+ArrowRight', 'Enter'])
      await picker.press(key);
    await page.waitForURL(chosen);
    await page.goBack();
    await page.getByRole('button', { name: '24 h', pressed: true }).waitFor();
    await page.setViewportSize(PHONE);
    await picker.tap();
    await page.waitForURL(chosen);
  });
});
