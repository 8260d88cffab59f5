/** Runs the jobs of both workflows in docs/tutorials/pipeline.md, step by step, against real processes. */
// @module-tag scenario
import { spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { sharedNetwork } from '../support/shared.ts';
import { filesIn, follow, pageOf, shell } from './tutorial.ts';

const PAGE = pageOf('pipeline');
const FILES = Object.fromEntries(filesIn(PAGE));

interface Workflow {
  readonly jobs: Record<string, { env: { TM_TOKEN: string }; steps: { run?: string }[] }>;
}
type GitLab = Record<string, { variables: { TM_TOKEN: string }; script: string[] }> & {
  default: { before_script: string[] };
};
const github = parse(FILES['checks.yml']!) as Workflow;
const gitlab = parse(FILES['.gitlab-ci.yml']!) as GitLab;

const network = await sharedNetwork();
const { api } = network;
beforeEach(() => network.showLogsOnFailure());

const shop: RequestListener = (_request, response) => response.end('Your cart');
const [live, preview] = await Promise.all([startHttpTarget(shop), startHttpTarget(shop)]);
const folder = await mkdtemp(join(tmpdir(), 'tm-pipeline-'));
afterAll(async () => {
  for (const id of ['home', 'cart']) await api.call('DELETE', `/v1/monitors/${id}`);
  await Promise.all([live.close(), preview.close(), rm(folder, { recursive: true })]);
});

const env = {
  PATH: `${join(folder, 'bin')}:/usr/bin:/bin`,
  HOME: folder,
  TM_BIN: join(folder, 'bin'),
  TM_URL: api.url,
  PREVIEW_URL: preview.url,
  GITHUB_STEP_SUMMARY: join(folder, 'summary.md'),
};
const read = (name: string) => readFile(join(folder, name), 'utf8');
const ran = new Set<string>();

/** Stops at the first step that fails, as CI does. The command line is installed once. */
async function runJob(secret: string, steps: readonly string[]) {
  const token = await read(`${/TM_(\w+)_TOKEN/.exec(secret)![1]!.toLowerCase()}.token`);
  let last = { ok: true, output: '' };
  for (const step of steps.filter((one) => !ran.has(one))) {
    last = await shell(step, { folder, env: { ...env, TM_TOKEN: token.trim() } });
    if (!last.ok) break;
  }
  return last;
}
const runOnGitHub = (name: string) => {
  const { env: own, steps } = github.jobs[name]!;
  return runJob(
    own.TM_TOKEN,
    steps.flatMap(({ run }) => run ?? []),
  );
};
const runOnGitLab = (name: string) =>
  runJob(gitlab[name]!.variables.TM_TOKEN, [
    ...gitlab.default.before_script,
    ...gitlab[name]!.script,
  ]);

test('the reader installs the command line, applies the monitors and creates the tokens', async () => {
  const [install] = gitlab.default.before_script as [string];
  expect(await shell(install, { folder, env })).toMatchObject({ ok: true });
  ran.add(install);
  await mkdir(join(folder, 'monitors'));
  const monitors = FILES['shop.yaml']!.replaceAll('https://shop.example.com', live.url);
  await writeFile(join(folder, 'monitors/shop.yaml'), monitors);
  for (const name of ['preview', 'deploy'])
    await writeFile(join(folder, `${name}.sh`), `echo done >> ${name}.log\n`, { mode: 0o755 });
  const admin = { ...env, TM_TOKEN_FILE: network.adminTokenFile };
  expect(await follow('pipeline', { folder, env: admin })).toBe(3);
});

test('actionlint accepts the workflow', ({ skip }) => {
  const linted = spawnSync('actionlint', ['-'], { input: FILES['checks.yml'], encoding: 'utf8' });
  if (linted.error !== undefined) skip('actionlint is not installed (conda-forge: actionlint)');
  expect([linted.status, linted.stdout]).toEqual([0, '']);
});

test('a pull request whose preview starts late passes on GitLab', async () => {
  let starting = 6;
  preview.handler = (request, response) =>
    (starting -= 1) >= 0 ? response.writeHead(502).end() : shop(request, response);
  const { ok, output } = await runOnGitLab('review');
  expect([ok, output]).toEqual([true, expect.stringContaining('2 of 2 passed')]);
  expect(await read('checks.xml')).toContain('tests="2" failures="0" errors="0"');
});

test('a pull request that breaks the cart fails on GitHub, and production knows nothing of it', async () => {
  preview.handler = (_request, response) => response.end('Oops');
  const { ok, output } = await runOnGitHub('review');
  expect(ok).toBe(false);
  const shown = /```text\n(.*?)```/s.exec(PAGE)![1]!.replace(/https:.*?\.com/, preview.url);
  // The third region's vote may be late.
  for (const line of shown.split('\n'))
    expect(output).toContain(line.replace(/^.*us-east|\.\.\.$/g, ''));
  expect(output).toContain('::error file=monitors/shop.yaml,line=8,');
  expect(await read('summary.md')).toContain('1 of 2 failed: cart');
  expect((await api.call<{ data: [] }>('GET', '/v1/incidents?monitor=cart')).body.data).toEqual([]);
});

test('a merge passes the gate, deploys and applies', async () => {
  await until('the gate to allow', async () => {
    const { body } = await api.call<{ outcome: string }>('POST', '/v1/gate', { service: 'shop' });
    return body.outcome === 'allowed';
  });
  const monitors = await read('monitors/shop.yaml');
  await writeFile(join(folder, 'monitors/shop.yaml'), monitors.replace(/ {2}- name: Cart[^]*/, ''));
  expect(await runOnGitHub('release')).toMatchObject({ ok: true });
  expect(await read('deploy.log')).toBe('done\n');
  expect((await api.call('GET', '/v1/monitors/cart')).status).toBe(404);
  const { steps } = github.jobs['release']!;
  const onGitLab = [...gitlab.default.before_script, ...gitlab['release']!.script];
  expect(onGitLab).toEqual(steps.flatMap(({ run }) => run ?? []));
});
