/**
 * Tests the API against its OpenAPI document: a valid call of every route, the documented response,
 * and its replay under the same idempotency key. Invalid calls are in api-contract.test.ts.
 */
import type { CreatedToken, MonitorResource, SilenceResource } from '@trustmonitor/protocol';
import { Compile } from 'typebox/compile';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { beforeAll, describe, expect, test } from 'vitest';
import { quick, type List } from '../../support/api-client.ts';
import { MAINTENANCE_SAMPLES } from '../../support/maintenance-samples.ts';
import { deploymentSamples } from '../../support/deployment-samples.ts';
import { banSamples } from '../../support/ban-samples.ts';
import { channelSamples } from '../../support/channel-samples.ts';
import { pageSamples } from '../../support/page-samples.ts';
import { REPORT_SAMPLES } from '../../support/report-samples.ts';
import { peopleSamples, PERSONAL, sessionSamples } from '../../support/session-samples.ts';
import { warningSamples } from '../../support/warning-samples.ts';
import { testNetwork } from '../../support/network.ts';
import { listResources, readDocument } from '../../support/openapi-document.ts';
import { ELSEWHERE } from '../../support/routes-tested-elsewhere.ts';
import { expectKept } from '../../support/replayed.ts';
import { expectVerified } from '../../support/verify.ts';
import { sourceSamples } from '../../support/sources.ts';
import { endingSamples } from '../../support/incident-samples.ts';

const CLOSED_PORT = await closedPort();

const VIENNA = { latitude: 48.2, longitude: 16.4 };
const network = await testNetwork();
await network.start();
const { api } = network;
const document = await readDocument(api);
const operations = Object.entries(document.paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, operation]) => ({
    name: `${method.toUpperCase()} ${path}`,
    path,
    operation,
  })),
);

const proofLink = () => `/v1/incidents/${incident}/proof-link`;
let incident = '';
let stuck = '';
let round = '';
let pingPath = '';
let token = '';
let decision = '';
let silence = '';
const quiet = { match: {}, all: true, until: '2999-01-01T00:00:00.000Z', reason: 'sample' };
beforeAll(async () => {
  network.voteAll('shown', 'up');
  await api.create('shown');
  await api.verdict('shown', 'up');
  network.voteAll('shown', 'down');
  incident = (await api.incidentOf('shown', 'open')).id;
  round = (await api.rounds('shown')).data[0]!.id;
  network.voteAll('retired', 'down');
  await api.create('retired');
  stuck = (await api.incidentOf('retired', 'open')).id;
  // No more votes, so it stays open.
  network.vote('retired', {});
  const disposable = { name: 'disposable', scopes: ['read'] };
  token = (await api.call<CreatedToken>('POST', '/v1/tokens', { body: disposable })).body.id;
  const asked = { body: { service: 'shop' } };
  decision = (await api.call<{ id: string }>('POST', '/v1/gate', asked)).body.id;
  silence = (await api.call<SilenceResource>('POST', '/v1/silences', { body: quiet })).body.id;
  const job = { name: 'pinged', group: 'Leaving', type: 'heartbeat', heartbeat: { period: '1h' } };
  const { body } = await api.call<MonitorResource>('PUT', '/v1/monitors/pinged', { body: job });
  pingPath = new URL(body.pingUrl ?? '').pathname;
});

const channel = { id: 'sample', type: 'webhook', url: `http://127.0.0.1:${CLOSED_PORT}/` };

/** One call for each route, in this order; each succeeds with the status given. */
interface Sample {
  readonly path: string;
  readonly status: number;
  readonly body?: unknown;
  readonly headers?: Record<string, string>;
}

/** A call that does not depend on earlier ones. */
const at =
  (path: string, status = 200, body?: unknown) =>
  (): Sample => ({ path, status, body });

const SAMPLES: Readonly<Record<string, () => Sample>> = {
  'GET /healthz': () => ({ path: '/healthz', status: 200 }),
  'GET /readyz': () => ({ path: '/readyz', status: 200 }),
  'GET /v1/keys/root': () => ({ path: '/v1/keys/root', status: 200 }),
  'GET /.well-known/trustmonitor/keyring.json': at('/.well-known/trustmonitor/keyring.json'),
  'POST /v1/monitors': () => ({ path: '/v1/monitors', status: 201, body: quick('sample') }),
  'GET /v1/monitors': () => ({ path: '/v1/monitors?limit=5', status: 200 }),
  'GET /v1/monitors/{id}': () => ({ path: '/v1/monitors/shown', status: 200 }),
  'POST /v1/bulk': at('/v1/bulk', 200, { match: { monitors: ['shown'] }, action: 'resume' }),
  'POST /v1/client-removals': at('/v1/client-removals', 200, { group: 'Leaving', dryRun: true }),
  'GET /v1/region-comparison': at('/v1/region-comparison'),
  'GET /v1/uptime': at('/v1/uptime'),
  'GET /v1/traffic': at('/v1/traffic'),
  'GET /v1/traffic/{service}': at('/v1/traffic/shop'),
  'GET /v1/traffic/{service}/exemplars': at('/v1/traffic/shop/exemplars'),
  'GET /v1/traffic/{service}/floods': at('/v1/traffic/shop/floods'),
  'GET /v1/monitors/{id}/revisions': at('/v1/monitors/shown/revisions'),
  'GET /v1/monitors/{id}/revisions/{revision}': at('/v1/monitors/shown/revisions/1'),
  'DELETE /v1/monitors/{id}': () => ({ path: '/v1/monitors/sample', status: 204 }),
  'GET /v1/deleted-monitors': at('/v1/deleted-monitors?total=true'),
  'GET /v1/deleted-monitors/{id}': at('/v1/deleted-monitors/sample'),
  'POST /v1/deleted-monitors/restore': at('/v1/deleted-monitors/restore', 200, { ids: ['shown'] }),
  'POST /v1/plan': () => ({ path: '/v1/plan', status: 200, body: { monitors: [quick('p')] } }),
  'POST /v1/apply': () => ({ path: '/v1/apply', status: 200, body: { monitors: [quick('p')] } }),
  'GET /v1/monitors/{id}/rounds': at('/v1/monitors/shown/rounds?from=2020-01-01T00:00:00Z'),
  'GET /v1/log/checkpoints': at('/v1/log/checkpoints'),
  'GET /v1/monitors/{id}/history': () => ({ path: '/v1/monitors/shown/history', status: 200 }),
  'POST /v1/monitors/{id}/check': () => ({ path: '/v1/monitors/shown/check', status: 202 }),
  'GET /v1/monitors/{id}/members': at('/v1/monitors/shown/members'),
  'GET /v1/monitors/{id}/pings': at('/v1/monitors/pinged/pings'),
  'GET /v1/monitors/{id}/baseline': () => ({ path: '/v1/monitors/shown/baseline', status: 200 }),
  'GET /v1/monitors/{id}/schedule': () => ({ path: '/v1/monitors/shown/schedule', status: 200 }),
  'PUT /v1/monitors/{id}/imported-history': at('/v1/monitors/shown/imported-history', 200, {
    source: 'Uptime Kuma',
    days: [{ day: '2020-01-31', up: 9, down: 1 }],
  }),
  'GET /v1/monitors/{id}/imported-history': at('/v1/monitors/shown/imported-history'),
  'GET /v1/monitors/{id}/uptime': at('/v1/monitors/shown/uptime?window=90d'),
  'GET /v1/rounds/{id}': () => ({ path: `/v1/rounds/${round}`, status: 200 }),
  'GET /v1/incidents': () => ({ path: '/v1/incidents?state=open', status: 200 }),
  'GET /v1/incidents/{id}': () => ({ path: `/v1/incidents/${incident}`, status: 200 }),
  ...REPORT_SAMPLES,
  'GET /v1/incidents/{id}/evidence': () => at(`/v1/incidents/${incident}/evidence`)(),
  'GET /v1/incidents/{id}/write-up': () => at(`/v1/incidents/${incident}/write-up`)(),
  'PUT /v1/incidents/{id}/proof-link': () => ({ path: proofLink(), status: 200 }),
  'DELETE /v1/incidents/{id}/proof-link': () => ({ path: proofLink(), status: 204 }),
  'POST /v1/incidents/{id}/ack': () => ({
    path: `/v1/incidents/${incident}/ack`,
    status: 200,
    body: {},
  }),
  'DELETE /v1/incidents/{id}/ack': () => ({ path: `/v1/incidents/${incident}/ack`, status: 204 }),
  'POST /v1/incidents/{id}/merge': () =>
    at(`/v1/incidents/${incident}/merge`, 200, { incidents: [stuck] })(),
  'GET /v1/incidents/{id}/group': () => ({ path: `/v1/incidents/${incident}/group`, status: 200 }),
  'POST /v1/incidents/{id}/split': () => ({ path: `/v1/incidents/${stuck}/split`, status: 200 }),
  'POST /v1/incidents/{id}/notes': () => ({
    path: `/v1/incidents/${incident}/notes`,
    status: 201,
    body: { note: 'seen' },
  }),
  ...endingSamples(() => stuck),
  ...channelSamples(channel),
  ...(await pageSamples(network)),
  'GET /v1/join-regions': at('/v1/join-regions'),
  ...(await deploymentSamples(api)),
  'GET /v1/gate/decisions/{id}': () => ({ path: `/v1/gate/decisions/${decision}`, status: 200 }),
  'GET /v1/web-push/key': at('/v1/web-push/key'),
  'PUT /v1/routing': at('/v1/routing', 200, { remindEvery: '1h' }),
  'GET /v1/gaps': at('/v1/gaps'),
  'GET /v1/routing': at('/v1/routing'),
  'POST /v1/silences/preview': at('/v1/silences/preview', 200, { match: { monitors: ['shown'] } }),
  'POST /v1/routing/preview': at('/v1/routing/preview', 200, { monitor: 'shown' }),
  'POST /v1/silences': at('/v1/silences', 201, quiet),
  'GET /v1/silences': at('/v1/silences?state=open'),
  'GET /v1/silences/{id}': () => ({ path: `/v1/silences/${silence}`, status: 200 }),
  'DELETE /v1/silences/{id}': () => ({ path: `/v1/silences/${silence}`, status: 204 }),
  ...MAINTENANCE_SAMPLES,
  ...(await warningSamples(api)),
  ...(await sourceSamples(api)),
  'GET /v1/tokens': () => ({ path: '/v1/tokens', status: 200 }),
  'POST /v1/tokens': at('/v1/tokens', 201, { name: 'sample', scopes: ['read'] }),
  'GET /v1/tokens/{id}': () => ({ path: `/v1/tokens/${token}`, status: 200 }),
  ...sessionSamples(await network.token()),
  ...(await peopleSamples(api)),
  'DELETE /v1/tokens/{id}': () => ({ path: `/v1/tokens/${token}`, status: 204 }),
  'GET /v1/status': () => ({ path: '/v1/status', status: 200 }),
  'GET /v1/system/settings': at('/v1/system/settings'),
  'GET /v1/system': at('/v1/system'),
  'GET /v1/downloads': at('/v1/downloads'),
  ...(await banSamples(network.sql)),
  'GET /v1/audit': () => ({ path: '/v1/audit', status: 200 }),
  'GET /v1/agents': () => ({ path: '/v1/agents', status: 200 }),
  'GET /v1/agents/{agent}': () => ({ path: '/v1/agents/eu-1', status: 200 }),
  ...Object.fromEntries(
    ['', '/fail', '/start', '/log', '/{exitCode}'].flatMap((end) =>
      ['GET', 'POST'].map((method) => [
        `${method} /ping/{monitor}/{secret}${end}`,
        () => ({ path: `${pingPath}${end.replace('{exitCode}', '3')}`, status: 200 }),
      ]),
    ),
  ),
  'PUT /v1/regions/{region}/location': at('/v1/regions/eu/location', 200, VIENNA),
  'DELETE /v1/regions/{region}/location': at('/v1/regions/eu/location', 204),
  'PUT /v1/regions/{region}/drain': at('/v1/regions/eu/drain', 200, { force: true }),
  'DELETE /v1/regions/{region}/drain': at('/v1/regions/eu/drain', 204),
  'PUT /v1/agents/{agent}/drain': at('/v1/agents/eu-1/drain', 200, { reason: 'reboot' }),
  'DELETE /v1/agents/{agent}/drain': at('/v1/agents/eu-1/drain', 204),
  'POST /v1/agent-upgrade': at('/v1/agent-upgrade', 200, {}),
  'GET /v1/agent-upgrade': at('/v1/agent-upgrade'),
  'DELETE /v1/agent-upgrade': at('/v1/agent-upgrade', 204),
  'POST /v1/agents/join-tokens': at('/v1/agents/join-tokens', 201, { region: 'eu' }),
  'POST /v1/join-tokens': at('/v1/join-tokens', 201, { region: 'eu' }),
  'GET /v1/join-tokens': at('/v1/join-tokens'),
  'GET /v1/agents/join-tokens': at('/v1/agents/join-tokens'),
  'POST /v1/agents/awaited-joins': at('/v1/agents/awaited-joins', 200, { tokens: ['3fa9c2d1'] }),
  'GET /v1/sharing': at('/v1/sharing'),
  'GET /v1/log/witnesses': at('/v1/log/witnesses'),
  'GET /v1/slos': () => ({ path: '/v1/slos', status: 200 }),
  'POST /v1/slos': at('/v1/slos', 201, { id: 'all', name: 'All', selector: {}, target: 99.9 }),
  'GET /v1/slos/{id}': () => ({ path: '/v1/slos/all', status: 200 }),
  'GET /v1/slos/{id}/budget': at('/v1/slos/all/budget'),
  'DELETE /v1/slos/{id}': () => ({ path: '/v1/slos/all', status: 204 }),
  'GET /v1/notices': () => ({ path: '/v1/notices', status: 200 }),
  'GET /v1/regions': () => ({ path: '/v1/regions', status: 200 }),
  'GET /v1/regions/{region}': () => ({ path: '/v1/regions/eu', status: 200 }),
};

/** Routes of the transparency log answer only where a log is kept, and are tested there. */
const here = operations.filter(
  ({ path, name }) =>
    !path.startsWith('/log/') &&
    !ELSEWHERE.some((one) => one === path || one === name) &&
    !PERSONAL.test(path),
);

describe('the document', () => {
  test('is OpenAPI 3.1, and every route is described', () => {
    expect(document.openapi).toMatch(/^3\.1\./);
    expect(document.info.title).not.toBe('');
    expect(operations.length).toBeGreaterThan(15);
    const ids = operations.map(({ operation }) => operation.operationId);
    expect(ids.filter((id, i) => ids.indexOf(id) !== i)).toEqual([]);
    for (const { name, path, operation } of operations) {
      expect([name, operation.summary ?? '']).not.toEqual([name, '']);
      expect([name, operation.tags?.length]).toEqual([name, 1]);
      const inPath = [...path.matchAll(/\{([^}]+)\}/g)].map(([, param]) => param);
      const declared = operation.parameters?.filter((parameter) => parameter.in === 'path') ?? [];
      expect([name, declared.map((parameter) => parameter.name)]).toEqual([name, inPath]);
      for (const [status, response] of Object.entries(operation.responses)) {
        expect(status).toMatch(/^[1-5]\d\d$|^default$/);
        expect(response.description).toBeTypeOf('string');
      }
      expect(Object.keys(operation.responses['default']?.content ?? {})).toEqual([
        'application/problem+json',
      ]);
    }
  });

  test('has request and response schemas that compile', () => {
    const schemas = new Set<object>();
    for (const { operation } of operations) {
      const contents = [operation.requestBody, ...Object.values(operation.responses)].flatMap(
        (part) => Object.values(part?.content ?? {}),
      );
      for (const { schema } of [...contents, ...(operation.parameters ?? [])]) schemas.add(schema);
    }
    for (const schema of schemas) Compile(schema);
  });

  test('marks the routes that need no token', async () => {
    for (const { name, path, operation } of operations) {
      if (!name.startsWith('GET ')) continue;
      const status = (await api.as(null).call('GET', path.replace('{path}', 'x'))).status;
      expect([name, operation.security?.length === 0]).toEqual([name, status !== 401]);
    }
  });

  test('has no route that is not exercised here', () => {
    // resource-contract.test.ts walks those of resources.
    const walked = listResources(document).flatMap(({ list, one }) => [list, one]);
    const rest = here.filter(({ name, path }) => name in SAMPLES || !walked.includes(path));
    expect(rest.map(({ name }) => name).toSorted()).toEqual(Object.keys(SAMPLES).toSorted());
  });

  test.each(Object.keys(SAMPLES))('%s responds as documented', async (name) => {
    const { path, status, body, headers = {} } = SAMPLES[name]!();
    const [method = ''] = name.split(' ');
    const { operation } = operations.find((candidate) => candidate.name === name)!;
    const call = { headers: { ...headers, 'idempotency-key': name.replace(' ', ':') }, body };
    const answer = await api.call<unknown>(method, path, call);
    expect([answer.status, answer.status === status ? '' : answer.text]).toEqual([status, '']);
    if (method === 'POST' && operation.security?.length !== 0) {
      const schema = operation.requestBody?.content['application/json']?.schema;
      await expectKept(api, { path, call, schema }, answer);
    }
    const described = operation.responses[String(status)];
    expect(described).toBeDefined();
    if (status === 204) {
      expect(answer.text).toBe('');
      return;
    }
    const [type = ''] = answer.type.split(';');
    expect(Object.keys(described?.content ?? {})).toContain(type);
    expect([...Compile(described!.content![type]!.schema).Errors(answer.body)]).toEqual([]);
  });
});

describe('lists', () => {
  /** Reads every page of a list, and runs `between` after each. */
  async function walk(path: string, between: () => Promise<unknown>): Promise<string[]> {
    const ids: string[] = [];
    let cursor: string | null = null;
    do {
      const query: string = cursor === null ? '' : `&cursor=${cursor}`;
      const page: List<{ id: string }> = await api.get(`${path}${query}`);
      ids.push(...page.data.map(({ id }) => id));
      expect(page.data.length).toBeLessThanOrEqual(3);
      cursor = page.nextCursor;
      await between();
    } while (cursor !== null);
    return ids;
  }

  test('of monitors return each exactly once while others are added', async () => {
    const first = Array.from({ length: 10 }, (_, i) => `page-${i}x`);
    const asleep = { enabled: false };
    for (const id of first) await api.create(id, asleep);
    let added = 0;
    const ids = await walk('/v1/monitors?limit=3', async () => {
      added += 1;
      // Both before and after the cursor.
      await api.create(`page-${added % 10}`, asleep);
      await api.create(`page-${added % 10}z`, asleep);
    });
    expect(new Set(ids).size).toBe(ids.length);
    expect(first.filter((id) => !ids.includes(id))).toEqual([]);
  });

  test('of rounds return each exactly once while new ones are added', async () => {
    const before = await until('some rounds', async () => {
      const { data } = await api.rounds('shown');
      return data.length >= 4 ? data.map(({ id }) => id) : null;
    });
    const ids = await walk('/v1/monitors/shown/rounds?limit=3', () =>
      until('another round', async () => (await api.rounds('shown')).data.length > before.length),
    );
    expect(new Set(ids).size).toBe(ids.length);
    expect(before.filter((id) => !ids.includes(id))).toEqual([]);
    expect(ids).toEqual(ids.toSorted().toReversed());
  });

  test('of incidents can be filtered by state and monitor', async () => {
    const list = (query: string) => api.get<List<{ id: string }>>(`/v1/incidents?${query}`);
    expect((await list('monitor=shown&state=open')).data).toMatchObject([{ id: incident }]);
    expect((await list('monitor=shown&state=resolved')).data).toEqual([]);
    expect((await list('monitor=nobody')).data).toEqual([]);
  });
});

test('downloaded evidence verifies, and is identical each time', async () => {
  await expectVerified(network, incident);
  const answer = await api.call('GET', `/v1/incidents/${incident}/evidence`);
  expect(answer.headers.get('content-disposition')).toContain(`incident-${incident}.json`);
  const again = await api.call('GET', `/v1/incidents/${incident}/evidence`);
  expect(again.text).toBe(answer.text);
});

test('agents and regions come from the key ring, and their state from keepalives', async () => {
  await network.agent('eu-1').beat({ version: '9.9.9', spooledBatches: 3 });
  const agents = (await api.agents()).data;
  expect(agents.map(({ agent, state }) => [agent, state])).toEqual([
    ['ap-1', 'never_seen'],
    ['eu-1', 'alive'],
    ['us-1', 'never_seen'],
  ]);
  expect(agents[1]).toMatchObject({ version: '9.9.9', spooledBatches: 3, group: 'group-eu' });
  const regions = await api.get<List<{ region: string; alive: number }>>('/v1/regions');
  expect(regions.data.find(({ region }) => region === 'eu')).toMatchObject({ alive: 1 });
  expect(await api.get('/v1/regions/eu')).toMatchObject({ region: 'eu', alive: 1 });
  expect(await api.get('/v1/agents/eu-1')).toMatchObject({ agent: 'eu-1', version: '9.9.9' });
  for (const path of ['/v1/agents/nobody', '/v1/regions/mars']) {
    expect((await api.call('GET', path)).body).toMatchObject({ status: 404, code: 'not_found' });
  }
});
