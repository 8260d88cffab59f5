/** A GET response can be written back: whole, as its `spec`, or as a patch. */
import type {
  MaintenanceResource,
  MonitorResource,
  RoutingResource,
  SloResource,
} from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startSmtp } from '../../support/smtp.ts';

const CLOSED_PORT = await closedPort();

const smtp = await startSmtp();
afterAll(smtp.close);
const network = await testNetwork();
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const SHOP = {
  name: 'Shop',
  url: 'https://shop.example/',
  enabled: false,
  interval: '1m',
  group: 'Shop',
  labels: { team: 'pay' },
  runbook: 'https://wiki.example/shop',
  http: { headers: { authorization: { secret: 'Bearer s3cret' } }, method: 'POST' },
  assertions: ['status == 200', 'latency < 300ms'],
  alerts: [{ notify: 'ops', after: '5m' }],
  slo: { target: 99.9, latency: { threshold: '300ms', target: 95 } },
};
const job = { name: 'Job', type: 'heartbeat', heartbeat: { period: '1d' }, enabled: false };
const channel = {
  id: 'ops',
  type: 'webhook',
  url: `http://127.0.0.1:${CLOSED_PORT}/`,
  secrets: [`whsec_${'A'.repeat(44)}`],
};
const page = { id: 'public', title: 'Shop', groups: [{ name: 'All', select: {} }] };
const slo = {
  name: 'All',
  selector: { groups: ['Shop'] },
  target: '99.5%',
  window: '7d',
  alerts: [],
};
const night = { cron: '0 3 * * 0', duration: '1h', timezone: 'Europe/Berlin' };
const maintenance = { id: 'night', selector: {}, reason: 'updates', ...night };
const routing = { remindEvery: '1h', routes: [{ match: { groups: ['Shop'] }, groupWait: '10s' }] };

/** The initial body of every resource that PUT writes. */
const RESOURCES: Readonly<Record<string, unknown>> = {
  '/v1/channels/ops': channel,
  '/v1/channels/mail': smtp.channel,
  '/v1/digest': { channel: 'mail', to: ['team@example.com'] },
  '/v1/monitors/shop': SHOP,
  '/v1/monitors/shop/sla': { credits: [{ below: 99.9, credit: 10 }] },
  '/v1/monitors/shop/imported-history': {
    source: 'Uptime Kuma',
    days: [{ day: '2025-01-31', up: 1_400, down: 40 }],
  },
  '/v1/monitors/job': job,
  '/v1/status-pages/public': page,
  '/v1/slos/all': slo,
  '/v1/slas/all': { name: 'All', selector: {}, email: { channel: 'mail', to: ['a@example.com'] } },
  '/v1/clients/bakery': { name: 'Bakery', selector: { groups: ['Bakery'] } },
  '/v1/operator': { name: 'Northwind Web' },
  '/v1/routing': routing,
  '/v1/sources/infra': { id: 'infra', type: 'alertmanager', labels: { site: 'a' } },
  '/v1/rotations/primary': {
    id: 'primary',
    timezone: 'UTC',
    people: ['ada@example.com'],
    start: '2026-01-05T09:00',
  },
  '/v1/regions/eu/location': { latitude: 48.2, longitude: 16.4 },
  '/v1/regions/us/drain': { reason: 'new switches', force: true },
  '/v1/agents/ap-1/drain': { reason: 'reboot', force: true },
};

/** These have no GET of their own, and so no response to write back. */
const WRITE_ONLY = [
  '/v1/account/password',
  '/v1/account/totp',
  '/v1/functions/{agent}',
  '/v1/globalping',
  '/v1/on-call/me/order',
  '/v1/on-call/me/paging',
  '/v1/on-call/me/preferences',
  '/v1/users/{id}/roles',
];

beforeAll(async () => {
  await joined(api, 'ada@example.com', { role: 'responder' });
  for (const [path, body] of Object.entries(RESOURCES)) {
    const { status, text } = await api.call('PUT', path, { body });
    expect([path, status, text]).toEqual([path, 200, text]);
  }
  const made = await api.call('POST', '/v1/maintenance', { body: maintenance });
  expect([made.status, made.text]).toEqual([201, made.text]);
});

/** Reads a resource. Locations and drains are fields of their region or agent. */
async function read(path: string): Promise<Record<string, unknown>> {
  const [, place, part] = /^(\/v1\/(?:regions|agents)\/[\w-]+)\/(\w+)$/.exec(path) ?? [];
  const shown = await api.get<Record<string, unknown>>(place ?? path);
  return part === undefined ? shown : (shown[part] as Record<string, unknown>);
}

const changes = () => sql.count('audit', "actor <> 'system'");

describe('a PUT of a GET response changes nothing', () => {
  test.each([...Object.keys(RESOURCES), '/v1/maintenance/night'])('%s', async (path) => {
    const before = await read(path);
    const written = await changes();
    const bodies = 'spec' in before ? [before, before['spec']] : [before];
    for (const body of bodies) {
      const { status, text } = await api.call('PUT', path, { body });
      expect([status, text]).toEqual([200, text]);
    }
    // An SLO's indicators end now.
    expect({ ...(await read(path)), indicators: null }).toEqual({ ...before, indicators: null });
    expect(await changes()).toBe(written);
  });

  test('is tested for every resource that PUT writes', async () => {
    const { paths } = await api.get<{ paths: Record<string, { get?: object; put?: object }> }>(
      '/openapi.json',
    );
    // One without a body is a switch: there is nothing to write back.
    const writable = Object.keys(paths).filter((path) => 'requestBody' in (paths[path]!.put ?? {}));
    // resource-contract.test.ts writes these back, and regions.test.ts a region, which takes a root key.
    const walked = ['/v1/teams/any', '/v1/personal-channels/any', '/v1/regions/any'];
    const here = [...Object.keys(RESOURCES), '/v1/maintenance/night', ...walked];
    const isHere = (path: string) =>
      here.some((one) => new RegExp(`^${path.replace(/\{\w+\}/g, '[^/]+')}$`).test(one));
    expect(writable.filter((path) => !isHere(path)).toSorted()).toEqual(WRITE_ONLY);
    expect(WRITE_ONLY.filter((path) => paths[path]?.get !== undefined)).toEqual([]);
  });
});

test('a PUT of a whole response uses the form that was changed', async () => {
  const shop = await api.monitor('shop');
  const put = (body: unknown) => api.call<MonitorResource>('PUT', '/v1/monitors/shop', { body });
  const renamed = await put({ ...shop, name: 'Renamed', intervalMs: 90_000 });
  expect(renamed.body).toMatchObject({
    name: 'Renamed',
    intervalMs: 90_000,
    labels: { team: 'pay' },
  });
  const slower = await put({ ...renamed.body, spec: { ...renamed.body.spec, interval: '2m' } });
  expect(slower.body).toMatchObject({ name: 'Renamed', intervalMs: 120_000 });
  const both = { ...slower.body, name: 'One', spec: { ...slower.body.spec, name: 'Other' } };
  const refused = await api.call('PUT', '/v1/monitors/shop', { body: both });
  expect([refused.status, refused.body.errors[0]?.pointer]).toEqual([422, '/name']);
  expect((await put(shop)).body).toMatchObject({ name: 'Shop', intervalMs: 60_000 });
});

describe('PATCH', () => {
  const patch = async (body: unknown, headers: Record<string, string> = { 'if-match': '*' }) =>
    api.call<MonitorResource>('PATCH', '/v1/monitors/shop', { body, headers });

  test('changes any field, and leaves the others and the secrets', async () => {
    const before = await api.monitor('shop');
    const type = { 'if-match': '*', 'content-type': 'application/merge-patch+json' };
    const { status, body } = await patch(
      {
        interval: '30s',
        labels: { team: null, tier: 'gold' },
        runbook: null,
        http: { method: 'PUT' },
      },
      type,
    );
    expect(status).toBe(200);
    expect(body).toMatchObject({ intervalMs: 30_000, labels: { tier: 'gold' }, runbook: null });
    expect(body.spec.http).toEqual({ ...before.spec.http, method: 'PUT' });
    expect(body.alerts).toEqual(before.alerts);
  });

  test('replaces the expected status, and keeps the other assertions', async () => {
    await patch({ assertions: ['status == 200', 'status < 400', 'status != 429', 'size > 0'] });
    await patch({ expected_status: 401 });
    const { body } = await patch({ expected_status: 401 });
    expect(body.spec.assertions).toEqual(['status == 401', 'status != 429', 'size > 0']);
  });

  test('reports invalid fields', async () => {
    const answer = await api.call('PATCH', '/v1/monitors/shop', {
      body: { interval: '1h', retries: 'two', nonsense: 1 },
      headers: { 'if-match': '*' },
    });
    expect(answer.status).toBe(422);
    expect(answer.body.errors.map(({ pointer }) => pointer)).toEqual(['/nonsense', '/retries']);
    expect((await patch({ id: 'other' })).status).toBe(422);
    expect((await patch({ enabled: true }, {})).status).toBe(428);
  });
});

test('`spec` is the shortest input form', async () => {
  expect((await api.get<SloResource>('/v1/slos/all')).spec).toEqual({
    id: 'all',
    name: 'All',
    selector: { groups: ['Shop'] },
    target: 99.5,
    window: '7d',
    alerts: [],
  });
  expect((await api.get<RoutingResource>('/v1/routing')).spec).toEqual(routing);
  const window = await api.get<MaintenanceResource>('/v1/maintenance/night');
  expect(window.spec).toEqual(maintenance);
});
