// @module-tag scenario
/** Runs the commands of docs/tutorials. With `TM_SCREENSHOTS=docs/images` it also takes their pictures. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { DATABASE } from '../../packages/cli/test/support/kuma-samples.ts';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, SCREENSHOTS, startChromium } from '../support/chromium.ts';
import { Outages } from '../support/outages.ts';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';
import { startStack, type Stack } from '../support/stack.ts';
import { filesIn, follow, pageOf, shell, type Reader } from './tutorial.ts';

/** Stands for ntfy, for Slack, and for a healthy site. */
const messages: string[] = [];
const outside = createServer((request, response) => {
  void request.toArray().then((chunks) => {
    if (request.method === 'POST') messages.push(Buffer.concat(chunks as Buffer[]).toString());
    response.end('ok');
  });
}).listen(0, '127.0.0.1');
await once(outside, 'listening');
const OUTSIDE = `http://127.0.0.1:${(outside.address() as AddressInfo).port}`;
const OWN_VALUES = {
  NTFY_URL: OUTSIDE,
  NTFY_TOPIC: 'topic',
  TEAM_CHAT_URL: `${OUTSIDE}/slack`,
  TM_RDAP_BOOTSTRAP_URL: 'off',
};
afterAll(() => {
  outside.closeAllConnections();
  outside.close();
});

const linkIn = (output: string): string => /https?:\/\/\S+/.exec(output)![0];

/** Opens the first address, and then the path, if any. */
async function photograph(name: string, url: string, path?: string): Promise<void> {
  const program = SCREENSHOTS === '' ? null : findChromium();
  if (program === null) return;
  const browser = await startChromium(program);
  try {
    const page = await browser.newPage({
      viewport: { width: 1_440, height: 900 },
      ignoreHTTPSErrors: true,
    });
    await page.goto(url);
    await page.locator('h1:visible').first().waitFor();
    if (path !== undefined) await page.goto(new URL(path, url).href);
    await page
      .getByText(/eu-west/)
      .first()
      .waitFor({ state: 'attached' });
    await page.waitForFunction('document.querySelector("[aria-busy=true]") === null');
    await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) });
  } finally {
    await browser.close();
  }
}

describe('on one machine', () => {
  let stack: Stack;
  let reader: Reader;

  beforeAll(async () => {
    stack = await startStack('tutorials', CLI, OWN_VALUES);
    await mkdir(stack.at('bin'));
    await symlink(CLI, stack.at('bin/trustmonitor'));
    const env = {
      ...OWN_VALUES,
      PATH: `${stack.at('bin')}:${process.env['PATH']}`,
      TM_DATA_DIR: stack.at('stack'),
      KUMA_DATA: stack.at('kuma'),
      SHOP_URL: '',
    };
    reader = { folder: stack.at(), env };
    env.SHOP_URL = linkIn((await shell('trustmonitor demo status', reader)).output);
  });
  afterAll(() => stack.end());

  test('your first monitor and alert', async () => {
    const running = () =>
      until('the tour', () => stack.process.log.includes('is running.') || null).then(
        () => stack.process.log,
      );
    const alerted = (pattern: RegExp) =>
      until(`a message with ${pattern}`, () => messages.some((one) => pattern.test(one)) || null);
    const api = new ApiClient(
      stack.url,
      (await readFile(stack.at('stack/admin.token'), 'utf8')).trim(),
    );
    const outages = new Outages({ api, rootFile: '' });
    const before: Reader['before'] = (line) => {
      if (line === 'trustmonitor monitors') return outages.verdictOf('my-shop', 'up');
      if (!/^trustmonitor incidents( --open)?$/.test(line)) return undefined;
      return outages.incidentOf('my-shop', line.endsWith('--open') ? 'open' : 'resolved');
    };
    const after: Reader['after'] = async (line) => {
      // The demo's monitors are in the same group, whose one page names the first that failed.
      if (line === 'trustmonitor incidents --open') await alerted(/(My shop|demo).*503/is);
    };
    const instead = (line: string) => (line === 'trustmonitor up' ? running() : undefined);

    expect(await follow('first-monitor', { ...reader, instead, before, after })).toBeGreaterThan(9);
    await alerted(/(My shop|demo).*(recovered|is up|resolved)/is);
  });

  test('proving an outage to a customer', async () => {
    const after: Reader['after'] = (line, output) =>
      line.endsWith('share my-shop') ? photograph('proof', linkIn(output)) : undefined;
    expect(await follow('prove-an-outage', { ...reader, after })).toBeGreaterThan(7);
    expect(await readFile(stack.at('incident.pdf'), 'latin1')).toMatch(/^%PDF/);
  });

  test('moving from Uptime Kuma', { tags: 'scenario' }, async ({ skip }) => {
    if (!(await shell('command -v sqlite3', reader)).ok) skip('sqlite3 is missing');
    await mkdir(stack.at('kuma'));
    const input = `${DATABASE.slice(0, DATABASE.indexOf('insert into'))}
      insert into monitor (id, name, type, active, url, interval, maxretries, accepted_statuscodes_json)
        values (1, 'Website', 'http', 1, '${OUTSIDE}/', 20, 0, '["200-299"]');
      insert into notification values (1, 'Team chat', '{"type":"slack","slackwebhookURL":"${OUTSIDE}/old"}');
      insert into monitor_notification values (1, 1);`;
    execFileSync('sqlite3', [stack.at('kuma/kuma.db')], { input });

    expect(await follow('from-uptime-kuma', reader)).toBeGreaterThan(7);
    expect(messages.at(-1)).toContain('team-chat');
  });
});

// Folders stand for the four machines. test/systemd-install installs on real ones.
test('from one machine to three regions', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-tutorial-'));
  reapAtExit(folder);
  await chmod(folder, 0o755);
  const [api, tls, postgres] = await Promise.all(Array.from({ length: 3 }, freePort));
  const regions = ['eu-west', 'us-east', 'ap-south'];
  const PATH = `${folder}/server/usr/local/bin:${process.env['PATH']}`;
  const env = {
    ...OWN_VALUES,
    PATH,
    SHOP_URL: OUTSIDE,
    TM_HTTP_ADDR: `127.0.0.1:${api}`,
    TM_NATS_SERVER: await testNatsBinary(),
  };
  const reader = { folder, env };
  const on = (region: string, line: string) =>
    shell(line, { folder, env: { PATH, TM_ROOT: join(folder, region), TM_AGENT: `${region}-1` } });
  onTestFinished(async () => {
    await Promise.all(
      regions.map((region) => on(region, `${region}/usr/local/bin/trustmonitor-agent stop`)),
    );
    await shell('trustmonitor server stop --root server', reader);
    await rm(folder, { recursive: true, force: true });
  });
  const install = async (line: string): Promise<string> => {
    const here = line
      .replace('trustmonitor', `node ${CLI}`)
      .replace('monitor.example', `127.0.0.1:${tls}`);
    const { output } = await shell(`${here} --root server --postgres-port ${postgres}`, reader);
    for (const region of regions) {
      const settings = join(folder, region, 'etc/trustmonitor/agent.env');
      await mkdir(dirname(settings), { recursive: true });
      await writeFile(
        settings,
        `TM_ALLOW_TARGETS=127.0.0.0/8\nTM_CANARIES=tcp://127.0.0.1:${tls}\n`,
      );
      const command = new RegExp(`# ${region}\n(.*)sudo sh\n`).exec(output)?.[1];
      expect((await on(region, `${command}sh`)).output, output).toContain(`${region} votes`);
    }
    return output;
  };
  for (const [name, text] of filesIn(pageOf('first-monitor')))
    await writeFile(join(folder, name), text);
  const instead = (line: string) => (line.includes('server install') ? install(line) : undefined);

  expect(await follow('three-regions', { ...reader, instead })).toBeGreaterThan(4);
  await photograph(
    'regions',
    linkIn((await shell('trustmonitor console', reader)).output),
    '/regions',
  );
});
