/** The previous release judges the corpus, is upgraded, and judges it again. Every difference is listed here, with its reason. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { closedPort, startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import type { ApiClient } from '../support/api-client.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { AGENT, CLI, COORDINATOR } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { CHANNELS, PINGS, ROUTED, ROUTING, SETTINGS, listTargets, servePages } from './corpus.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';

/** By their reason, as in `target stream: up -> down`. */
const DIFFERENCES: Readonly<Record<string, readonly string[]>> = {
  'Only a known success is a success': ['ping ?status=maybe: ok -> fail'],
  'These judgements are always on': [
    'target lenient-http2: up -> down',
    'target lenient-header: up -> down',
  ],
};

const folder = await mkdtemp(join(tmpdir(), 'tm-behaviour-'));
const [site, elsewhere] = [await startHttpTarget(), await startHttpTarget()];
site.handler = elsewhere.handler = servePages(elsewhere.url);
const targets = listTargets(new URL(site.url), await closedPort());
const channels = await Promise.all(
  CHANNELS.map(async (id) => ({ id, receiver: await startReceiver() })),
);
afterAll(async () => {
  await Promise.all(
    [site, elsewhere, ...channels.map(({ receiver }) => receiver)].map((one) => one.close()),
  );
  await rm(folder, { recursive: true });
});

const FILE = join(folder, 'monitors.yaml');
const HEARTBEAT = { type: 'heartbeat', heartbeat: { period: '1d' } };
await writeFile(
  FILE,
  JSON.stringify({
    apiVersion: 'trustmonitor/v1',
    defaults: { interval: '4s', confirm: { rounds: 1, after: '0s' }, recover: { rounds: 1 } },
    channels: channels.map(({ id, receiver: { url } }) => ({
      id,
      type: 'webhook',
      url,
      secrets: [`whsec_${'C'.repeat(40)}`],
    })),
    routing: ROUTING,
    monitors: [
      ...Object.entries(targets).map(([name, fields]) => ({ name, ...fields })),
      ...Object.entries({ ...ROUTED, pinged: {} }).map(([name, fields]) => ({
        name,
        ...HEARTBEAT,
        ...fields,
      })),
    ],
  }),
);

/** The verdict of two rounds in a row that open from now on, so that a moment of full cores decides nothing. */
function judgeTarget(api: ApiClient, id: string): Promise<string> {
  const since = new Date().toISOString();
  const look = async () => {
    const [round, before] = (await api.rounds(id)).data.filter((one) => one.openedAt >= since);
    if (round === undefined || round.verdict !== before?.verdict) return null;
    if (round.verdict !== 'unknown') return round.verdict;
    return /HTTP 429|bot challenge/.test(JSON.stringify(await api.round(round.id)))
      ? 'unknown'
      : null;
  };
  return until(`a verdict on ${id}`, look, undefined, 1_000);
}

async function ping(api: ApiClient, id: string, rest: string): Promise<string> {
  const { pathname } = new URL((await api.monitor(id)).pingUrl!);
  const { status, body } = await until(`an answer to the ping of ${id}`, async () => {
    const answer = await api.call<{ recorded?: string }>('GET', pathname + rest);
    // A busy server tells a job to retry.
    return answer.status !== 503 && answer;
  });
  return body.recorded ?? String(status);
}

async function untilAllIsSent(): Promise<void> {
  const sql = new Sql(network!.databaseUrl);
  const waiting = 'delivered_at is null and given_up_at is null';
  await until('an empty outbox', async () => (await sql.count('outbox', waiting)) === 0);
  await sql.close();
}

/** The channels that are notified of an outage. */
async function route(api: ApiClient, monitor: string): Promise<string> {
  await ping(api, monitor, '/fail');
  const { id } = await until(`an outage of ${monitor}`, async () =>
    (await api.incidents(monitor)).data.find(({ state }) => state === 'open'),
  );
  const listNotified = (step: string) =>
    channels
      .filter(({ receiver }) =>
        receiver.notifications.some(({ type, incident }) => type === step && incident === id),
      )
      .map((channel) => channel.id);
  await until(`the alert of ${monitor}`, () => listNotified('incident.opened')[0]);
  await ping(api, monitor, '');
  await until(`the recovery of ${monitor}`, () => listNotified('incident.resolved')[0]);
  await untilAllIsSent();
  return listNotified('incident.opened').join();
}

async function judgeCorpus(api: ApiClient): Promise<Record<string, string>> {
  const judgeEach = (kind: string, names: string[], judge: (name: string) => Promise<unknown>) =>
    names.map(async (name) => [`${kind} ${name}`, String(await judge(name))] as const);
  const entries = await Promise.all([
    ...judgeEach('target', Object.keys(targets), (id) => judgeTarget(api, id)),
    ...judgeEach('ping', PINGS, (rest) => ping(api, 'pinged', rest)),
    ...judgeEach('route', Object.keys(ROUTED), (id) => route(api, id)),
    ...judgeEach('setting', Object.keys(SETTINGS), (name) =>
      until(`the effect of ${name}`, () => SETTINGS[name]!.observe(api.url)),
    ),
  ]);
  return Object.fromEntries(entries);
}

const released = releasedProgram();
const coordinatorScript = join(folder, 'coordinator.mjs');
const install = (main = '') =>
  writeFile(coordinatorScript, `import ${JSON.stringify(pathToFileURL(main))};`);
await install(released?.coordinator);
let agentScript = released?.agent ?? '';
const settings = Object.fromEntries(
  Object.entries(SETTINGS).map(([name, { value }]) => [name, value]),
);
const network =
  released &&
  (await startNetwork({
    members: [{ region: 'eu', group: 'provider' }],
    databaseUrl: (await createTestDatabase()).url,
    coordinatorScript,
    agentScript: () => agentScript,
    env: (name) => (name === 'coordinator' ? settings : {}),
  }));
const isSkipped = because(NOT_BUILT, network === null);
const command = async (cli: string, ...args: string[]) => {
  const env = { TM_URL: network!.api.url, TM_TOKEN: network!.api.token };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [cli, ...args], { env });
  return stdout + stderr;
};

test.skipIf(isSkipped)('an upgrade changes only what is listed', async () => {
  const { api } = network!;
  showLogsOnFailure(network!, ['eu']);
  expect(await command(released!.cli, 'apply', FILE)).toContain('created');
  const before = await judgeCorpus(api);
  expect(before).toMatchObject({
    'target healthy': 'up',
    'target broken': 'down',
    'route both': 'pager,staging',
    'setting TM_METRICS_PUBLIC': '200',
    'setting TM_CORS_ORIGINS': SETTINGS['TM_CORS_ORIGINS']?.value,
  });

  await network!.coordinator.end('SIGTERM');
  await install(COORDINATOR);
  await network!.startCoordinator();
  // The agent of the release is still asked.
  expect(await judgeTarget(api, 'plain-http2')).toBe(before['target plain-http2']);
  await network!.agent('eu').end('SIGTERM');
  agentScript = AGENT;
  network!.startAgent('eu');
  const applied = await command(CLI, 'apply', FILE);
  expect(applied).toContain('unchanged');
  expect(applied).not.toMatch(/created|updated/);

  const differences = Object.entries(await judgeCorpus(api)).flatMap(([name, now]) =>
    now === before[name] ? [] : `${name}: ${before[name]} -> ${now}`,
  );
  expect(differences.toSorted(), differences.join('; ')).toEqual(
    Object.values(DIFFERENCES).flat().toSorted(),
  );
});
