/** Every surface gives the same downtime: during an outage, after it, around a short window, and after a restore. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { verifyReport } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  DAY_MS,
  formatSpan,
  formatTimestamp,
  PPM,
  type CreatedToken,
  type DoraMetrics,
  type GateDecision,
  type History,
  type RootFile,
  type SloDetail,
  type Uptime,
  type UptimeOverview,
} from '@trustmonitor/protocol';
import { testPostgres } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { startTarget } from '../support/target.ts';

const network = await startNetwork({
  members: ['ap', 'eu', 'us'].map((region) => ({ region, group: region })),
});
const { api } = network;
const target = await startTarget();
afterAll(() => target.close());
const receiver = await startReceiver();
afterAll(() => receiver.close());
const assistant = new Client({ name: 'test', version: '1' });
afterAll(() => assistant.close());
await assistant.connect(
  new StdioClientTransport({
    command: process.execPath,
    args: [CLI, 'mcp'],
    env: { TM_URL: api.url, TM_TOKEN: api.token },
  }),
);
const DATABASE = new URL(network.databaseUrl).pathname.slice(1);
const ROOT_KEY = join(dirname(network.rootFile), 'root.pem');
const FROM = formatTimestamp(Date.now());
/** Up to nine polls run at once, and wait for a cosignature or for a cache to expire. */
const POLL_MS = 2_000;
const SLO = '/v1/slos/monitor:shop';

async function call<T>(path: string, body?: object, method = body ? 'POST' : 'GET'): Promise<T> {
  const answer = await api.call<T>(method, path, body);
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300);
  return answer.body;
}

const request = (path: string) =>
  fetch(api.url + path, { headers: { authorization: `Bearer ${api.token}` } });

async function tm(args: readonly string[], token = api.token): Promise<string> {
  const env = {
    PATH: process.env['PATH'],
    TM_DATA_DIR: dirname(network.rootFile),
    TM_TOKEN: token,
  };
  return (await promisify(execFile)(process.execPath, [CLI, ...args, '--url', api.url], { env }))
    .stdout;
}

async function readOverview(to = formatTimestamp(Date.now())) {
  return (await call<UptimeOverview>(`/v1/uptime?from=${FROM}&to=${to}`)).data[0]!;
}

/** The verified figure of the signed report that ends then. */
async function readReport(to: string) {
  const bytes = await until(
    'a cosigned report',
    async () => {
      const response = await request(`/v1/monitors/shop/report?from=${FROM}&to=${to}`);
      const body = new Uint8Array(await response.arrayBuffer());
      return response.ok ? body : null;
    },
    undefined,
    POLL_MS,
  );
  const root = JSON.parse(await readFile(network.rootFile, 'utf8')) as RootFile;
  const { statement, checks, uncountedMs } = verifyReport(bytes, root, { verifier: nodeVerifier });
  expect([checks.filter(({ ok }) => !ok), uncountedMs]).toEqual([[], 0]);
  return statement!.predicate.figure;
}

const readSlo = ({ indicators: [one] }: SloDetail) => ({
  to: one!.to,
  downMs: one!.budget.spentMs,
});

/** These say up to when they count. */
const DATED: Record<string, () => Promise<{ to: string; downMs: number }>> = {
  overview: async () => {
    const { to, data } = await call<UptimeOverview>('/v1/uptime');
    return { to, downMs: data[0]!.downMs };
  },
  monitor: async () => {
    const { to, quorum } = await call<Uptime>('/v1/monitors/shop/uptime?window=90d');
    return { to, downMs: quorum!.timeMs.down };
  },
  bars: async () => {
    const { to, buckets } = await call<History>(`/v1/monitors/shop/history?from=${FROM}`);
    return { to, downMs: buckets.reduce((sum, { quorum }) => sum + (quorum?.timeMs.down ?? 0), 0) };
  },
  mcp: async () => {
    const { content } = await assistant.callTool({
      name: 'get_history',
      arguments: { id: 'shop' },
    });
    const text = content.map((part) => (part.type === 'text' ? part.text : '')).join();
    const { to, quorum } = JSON.parse(/^\{.*\}$/m.exec(text)![0]) as Uptime;
    return { to, downMs: quorum!.timeMs.down };
  },
  slo: async () => readSlo(await call(SLO)),
  'command line': async () =>
    readSlo(JSON.parse(await tm(['slos', 'show', 'monitor:shop', '--json'])) as SloDetail),
};

/** These are cached, and give a share: its path, its pattern, and what stands for all. */
const CACHED = [
  ['/metrics', /^trustmonitor_slo_indicator_ratio\{slo="monitor:shop".*\} (\S+)$/m, 1],
  ['/kuma/metrics', /^monitor_uptime_ratio\{.*window="1d"\} (\S+)$/m, 1],
  ['/status/shop/', /([\d.]+) %<\/b> uptime/, 100],
] as const;

/** The gate gives what is left of the budget, rounded down to a millionth, which is 26 ms. */
async function expectGateFigure(): Promise<void> {
  const budgetMs = 0.01 * 30 * DAY_MS;
  const before = await readOverview();
  const { facts } = await call<GateDecision>('/v1/gate', { service: 'shop' });
  const after = await readOverview();
  const downMs = Math.round((1 - facts.objectives[0]!.budgetLeftPpm! / PPM) * budgetMs);
  expect(downMs).toBeGreaterThanOrEqual(before.downMs);
  expect(downMs).toBeLessThanOrEqual(after.downMs + Math.ceil(budgetMs / PPM));
}

/** Returns the downtime. */
async function expectOneFigure(): Promise<number> {
  const dated = Object.entries(DATED).map(async ([name, read]) => {
    const askedMs = Date.now();
    const { to, downMs } = await read();
    expect(Date.parse(to), name).toBeGreaterThan(askedMs - 1_000);
    expect(downMs, name).toBe((await readReport(to)).downMs);
  });
  // A fresh share lies between those of the moments before and after it.
  const cached = CACHED.map(([path, pattern, whole]) =>
    until(
      `the figure of ${path}`,
      async () => {
        const before = (await readOverview()).uptime!;
        const shown = Number(pattern.exec(await (await request(path)).text())?.[1]) / whole;
        const after = (await readOverview()).uptime!;
        return (
          (shown >= Math.min(before, after) - 1e-5 && shown <= Math.max(before, after) + 1e-5) ||
          null
        );
      },
      undefined,
      POLL_MS,
    ),
  );
  await Promise.all([...dated, ...cached, expectGateFigure()]);
  return (await readOverview()).downMs;
}

async function turn(state: 'open' | 'resolved') {
  target.fail(state === 'open' ? 'all' : []);
  return until(`an incident that is ${state}`, async () => {
    const [newest] = (await api.incidents('shop')).data;
    return newest?.state === state && newest.kind === 'down' ? newest : null;
  });
}

async function restartWithCopy(from: string, to: string): Promise<void> {
  await network.coordinator.end('SIGTERM');
  const server = new Sql(testPostgres().url);
  await server.rows(`drop database if exists ${to} with (force)`);
  await server.rows(`create database ${to} template ${from}`);
  await server.close();
  await network.startCoordinator();
}

test('during an outage, across a crash, and just after it', async () => {
  const monitor = {
    id: 'shop',
    url: target.url,
    interval: '6s',
    confirm: { rounds: 2, after: '1s' },
  };
  await call('/v1/channels', { id: 'ops', type: 'webhook', url: receiver.url });
  await call('/v1/monitors', { ...monitor, labels: { service: 'shop' }, slo: { target: 99 } });
  await call(
    '/v1/status-pages/shop',
    { id: 'shop', title: 'Shop', groups: [{ name: 'All', select: { monitors: ['shop'] } }] },
    'PUT',
  );
  await tm(['keys', 'vouch', '--root-key', ROOT_KEY]);
  await until('a check', async () => (await api.monitor('shop')).verdict === 'up' || null);
  const { openedAt } = await turn('open');
  await network.coordinator.end('SIGKILL');
  await network.startCoordinator();
  const openMs = Date.now() - Date.parse(openedAt);
  expect(await expectOneFigure()).toBeGreaterThan(openMs);

  const { id, outageMs } = await turn('resolved');
  const downMs = await expectOneFigure();
  const { quorum } = await call<Uptime>('/v1/monitors/shop/uptime?window=1h');
  // The target may change while a round asks its regions.
  expect(outageMs).toBeGreaterThanOrEqual(downMs);
  expect(outageMs).toBeLessThanOrEqual(downMs + quorum!.timeMs.partial);
  expect((await call<DoraMetrics>('/v1/dora?service=shop')).timeToRestore.value).toBe(outageMs);
  expect(await tm(['incidents', 'show', id])).toContain(`an outage of ${formatSpan(outageMs!)}`);
  const recovery = await until(
    'the recovery message',
    () =>
      receiver.notifications.find(
        (one) => one.incident === id && one.type === 'incident.resolved',
      ) ?? null,
  );
  expect(recovery).toMatchObject({ outageMs });
});

test('around a window of a few seconds', async () => {
  const before = await readOverview();
  const schedule = {
    from: formatTimestamp(Date.now()),
    until: formatTimestamp(Date.now() + 3_600_000),
  };
  await call('/v1/maintenance', {
    id: 'short',
    selector: { monitors: ['shop'] },
    reason: 'New disks',
    uptime: 'excluded',
    ...schedule,
  });
  const announcedMs = Date.now();
  await until(
    'a check in the window',
    async () => Date.parse((await api.rounds('shop')).data[0]!.openedAt) > announcedMs || null,
  );
  await turn('open');
  await turn('resolved');
  await tm(['maintenance', 'end', 'short']);
  expect(await expectOneFigure()).toBe(before.downMs);
});

test('after a restore that lost an outage', async () => {
  await restartWithCopy(DATABASE, `${DATABASE}_backup`);
  // Records do not show an undecided round between two failures, which a start may have.
  const startedAt = formatTimestamp(Date.now());
  await until('a check', async () =>
    (await api.rounds('shop')).data.find(
      ({ openedAt, verdict }) => verdict === 'up' && openedAt > startedAt,
    ),
  );
  await turn('open');
  const { id } = await turn('resolved');
  await api.evidence(id);
  const to = formatTimestamp(Date.now());
  const { downMs } = await readOverview(to);
  // The witnesses get their copies of the records before they cosign what follows.
  await readReport(to);
  await restartWithCopy(`${DATABASE}_backup`, DATABASE);
  expect((await readOverview(to)).downMs).toBeLessThan(downMs);

  await until('the lost incident', async () => {
    await tm(['log', 'continue', '--root-key', ROOT_KEY]);
    return api.incident(id);
  });
  const restoredMs = await expectOneFigure();
  expect((await readOverview(to)).downMs).toBe(downMs);
  const failed = (await api.rounds('shop')).data.filter(
    ({ openedAt, verdict }) => verdict === 'down' && openedAt > to,
  );
  expect(restoredMs, `rounds that failed since: ${JSON.stringify(failed)}`).toBe(downMs);
  const { token } = await call<CreatedToken>('/v1/tokens', {
    name: 'customer',
    scopes: ['evidence:shop:read'],
  });
  const audit = await tm(['log', 'audit', '--monitor', 'shop', '--root', network.rootFile], token);
  expect(audit).toContain(`incident ${id} of shop`);
  expect(audit).toMatch(/Incidents as of \S+: 3/);
});
