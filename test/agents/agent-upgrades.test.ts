/** docs/agents.md on two machines without a service manager. Each test continues the one before it. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { cp, mkdir, readFile, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import type { JoinTokenResource, SignInCode } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { trustmonitor } from '../support/installed.ts';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';
import { PHONE, review } from '../support/review-page.ts';
import { startStack } from '../support/stack.ts';
import { startTarget } from '../support/target.ts';

const stack = await startStack('agent-upgrades', CLI, {}, ['--no-demo']);
reapAtExit(stack.at());
const api = new ApiClient(
  stack.url,
  (await readFile(stack.at('stack/admin.token'), 'utf8')).trim(),
);
const erp = await startTarget();
const SITES = ['corp', 'depot'];
const OLD = '0.11.0';

/** Both give the exit code, and then what was said. */
async function onServer(...words: string[]): Promise<string> {
  const { code, said } = await trustmonitor([...words, '--data', stack.at('stack')]);
  return `${String(code)} ${said}`;
}
function on(site: string, line: string): Promise<string> {
  const PATH = `${stack.at(site, 'usr/local/bin')}:${process.env['PATH']}`;
  const env = { PATH, TM_ROOT: stack.at(site), TM_AGENT: `${site}-1` };
  return new Promise((done) => {
    execFile('sh', ['-c', line], { env }, (error, out, err) =>
      done(`${error?.code ?? 0} ${err}${out}`),
    );
  });
}
const manage = (site: string, words: string) => on(site, `trustmonitor-agent ${words}`);
const plan = async () =>
  JSON.stringify((await api.call('POST', '/v1/agent-upgrade', { dryRun: true })).body);

afterAll(async () => {
  await Promise.all(SITES.map((site) => manage(site, 'stop')));
  await Promise.all([stack.end(), erp.close()]);
});

/** The machine then runs an older release, and its copy of the server's is broken or gone. */
async function makeOld(site: string, isNextBroken: boolean): Promise<void> {
  const at = (...names: string[]) => stack.at(site, 'opt/trustmonitor-agent', ...names);
  const [served, old] = [await readlink(at('current')), `releases/${OLD}+0`];
  await cp(at(served), at(old), { recursive: true });
  await writeFile(
    at(old, 'packages/agent/package.json'),
    JSON.stringify({ version: OLD, type: 'module' }),
  );
  await rm(at('current'));
  await symlink(old, at('current'));
  expect(await manage(site, 'restart')).toMatch(/^0 /);
  if (isNextBroken) await writeFile(at(served, 'packages/agent/dist/main.js'), 'process.exit(1)');
  else await rm(at(served), { recursive: true });
}

test('a site without its canaries says so, and its outage is an incident', async () => {
  for (const region of SITES) {
    expect(await onServer('regions', 'add', region, '--private')).toMatch(/^0 /);
  }
  for (const region of SITES) {
    const { body } = await api.call<JoinTokenResource>('POST', '/v1/agents/join-tokens', {
      region,
    });
    await mkdir(stack.at(region, 'etc/trustmonitor'), { recursive: true });
    await writeFile(
      stack.at(region, 'etc/trustmonitor/agent.env'),
      `TM_CANARIES=tcp://127.0.0.1:${await closedPort()}\n`,
    );
    expect(
      await on(region, `(curl -fsS ${stack.url}/install && echo join ${body.token}) | sh`),
    ).toMatch(/^0 /);
  }
  erp.fail('all');
  await api.call('POST', '/v1/monitors', {
    id: 'erp',
    url: erp.url,
    interval: '10s',
    regions: ['corp'],
  });
  await until('the incident', async () => (await api.incidents('erp')).data[0]);
  expect(await onServer('agents', 'show', 'corp-1')).toMatch(
    /state +alive[^]*auto-upgrade +off[^]*Uplink +failed: tcp:[^]*TM_CANARIES/,
  );
  expect(await manage('corp', 'rollback')).toMatch(/^1 .*no release to go back to/);
});

test('an upgrade needs consent, and halts at a release that does not start', async () => {
  await Promise.all([makeOld('corp', true), makeOld('depot', false)]);
  expect(await onServer('agents', 'upgrade', 'corp-1')).toMatch(/^1 [^]*auto-upgrade is off/);
  for (const site of SITES) await manage(site, 'auto-upgrade on');
  await expect.poll(plan).not.toContain('skipped');
  expect(await onServer('agents', 'upgrade')).toMatch(
    /^1 [^]*Halted at corp-1[^]*depot-1 .* waiting/,
  );
  await expect
    .poll(() => manage('corp', 'status'), { interval: 1_000 })
    .toMatch(/^0 [^]*release +0\.11\.0[^]*did not get ready/);
});

test('the Regions page shows the halt and the self-tests, and fits a phone', async ({ skip }) => {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/regions#sign-in=${body.code}`);
  await page.getByText('has halted at corp-1').waitFor();
  await page.getByRole('button', { name: 'Details of corp-1' }).click();
  await page.getByRole('group', { name: 'corp-1' }).getByText('TM_CANARIES').waitFor();
  await review(page, 'agent-details');
  await page.setViewportSize(PHONE);
  const hidden = `[...document.querySelectorAll('.region-table, .comparison')].map(({ parentElement: frame }) => frame.scrollWidth - frame.clientWidth)`;
  await expect.poll(() => page.evaluate(hidden)).toEqual([0, 0]);
});

test('a second run upgrades both, and a rollback stays until its owner ends it', async () => {
  expect(await onServer('agents', 'upgrade')).toMatch(/^0 [^]*Upgraded 2 of 2 agents/);
  expect(await manage('corp', 'upgrade 0.7.0')).toMatch(/^1 .*no release 0\.7\.0.* 0\.11\.0/);
  const back: unknown = expect.stringMatching(/^0 Rolled back from \S+ to 0\.11\.0\+0\. \w+ votes/);
  expect(
    await Promise.all([manage('corp', 'rollback'), manage('depot', `upgrade ${OLD}`)]),
  ).toEqual([back, back]);
  expect(await manage('corp', 'rollback')).toMatch(/^1 .*rolled back already/);
  await expect.poll(plan).toMatch(/rolled back.*rolled back/);
  expect(await manage('corp', 'upgrade')).toMatch(/^0 Upgraded from 0\.11\.0/);
  expect(await manage('corp', 'logs 200')).toContain('the server asks for an upgrade');
  await manage('corp', 'stop');
  expect(await manage('corp', 'status')).toMatch(/^1 [^]*stopped/);
});

test('two signatures of the root at once both succeed, and a removal is told in plain words', async () => {
  const both = await Promise.all([onServer('keys', 'vouch'), onServer('keys', 'vouch')]);
  for (const said of both) expect(said).toMatch(/^0 /);
  expect(await onServer('regions', 'delete', 'depot', '--yes')).toMatch(
    /revoked: depot-1\.\nRemoved depot\.\n$/,
  );
});
