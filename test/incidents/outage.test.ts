/** The main flow with real processes: a target fails, regions agree, and the evidence verifies. */
import { readFile, stat } from 'node:fs/promises';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { WELL } from '../../packages/supervisor/src/demo-target/modes.ts';
import { DEMO_LOGIN } from '../../packages/supervisor/src/demo-target/orders.ts';
import { openShop } from '../../packages/supervisor/src/demo-target/shop.ts';
import { demoMonitors } from '../../packages/supervisor/src/stack/demo.ts';
import { startReceiver } from '../support/receiver.ts';
import { sharedNetwork } from '../support/shared.ts';
import { ON_TRIGGER, TriggeredOutages } from '../support/triggered-outages.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];

const network = await sharedNetwork();
const { api } = network;
const outages = new TriggeredOutages(network);
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());

const channel = { id: 'outage', type: 'webhook', url: receiver.url };
expect((await api.call('PUT', '/v1/channels/outage', channel)).status).toBe(200);

const announced = (monitor: string, type: string) =>
  until(`${type} of ${monitor}`, () =>
    receiver.notifications.find((body) => body.monitor?.id === monitor && body.type === type),
  );

describe('a healthy target', () => {
  test('is checked from all regions at first, then from one region at a time', async () => {
    await using target = await outages.watch('healthy');
    await outages.verdictOf('healthy', 'up');
    // On a busy machine, agents can abstain.
    const listDecided = async () =>
      (await api.rounds('healthy')).data.filter(({ verdict }) => verdict !== 'unknown');
    const first = (await listDecided()).at(-1);
    expect(first?.members.map(({ region }) => region).toSorted()).toEqual(REGIONS);
    // Two of three decide; the third vote may come after the round was closed.
    expect(first?.votes.length).toBeGreaterThanOrEqual(2);

    const turns = await outages.until('healthy', 'to be checked by each region alone', async () => {
      const rotating = (await listDecided()).filter(({ votes }) => votes.length === 1);
      const regions = new Set(rotating.map(({ votes }) => votes[0]?.region));
      return rotating.length >= 4 && regions.size === REGIONS.length && rotating;
    });
    expect(turns.every(({ verdict }) => verdict === 'up')).toBe(true);
    expect((await api.incidents('healthy')).data).toEqual([]);
    expect([...target.requests.keys()].toSorted()).toEqual(REGIONS);
  });
});

describe('a target that is down for all regions', () => {
  test('becomes one incident, announced, proven offline, and resolved when it is back', async () => {
    await using target = await outages.watch('hard-down');
    await outages.verdictOf('hard-down', 'up');
    target.fail('all');
    const incident = await outages.incidentOf('hard-down', 'open');
    // Two of three decide; the third vote may come after the round was closed.
    expect(incident.regionsDown.length).toBeGreaterThanOrEqual(2);
    expect(incident.regions).toEqual(REGIONS);
    expect(incident.reason).toBe('HTTP 503 Service Unavailable');

    const opened = await announced('hard-down', 'incident.opened');
    expect(opened.links.evidence).toBe(`${api.url}/incidents/${incident.id}/evidence`);
    expect(opened.summary).toMatch(/[23] of 3 regions agree/);
    expect(await outages.verify(await api.evidence(incident.id))).toMatchObject({ code: 0 });

    target.fail([]);
    const resolved = await outages.incidentOf('hard-down', 'resolved');
    expect(resolved.id).toBe(incident.id);
    await announced('hard-down', 'incident.resolved');
    const detail = await api.incident(incident.id);
    expect(detail.records.map(({ step }) => step)).toEqual(['open', 'resolve']);
    const bundle = await api.evidence(incident.id);
    const passed = await outages.verify(bundle);
    expect(passed.stderr).toContain('PASSED');
    expect(passed.stderr).toMatch(/ok +log\.inclusion +leaf \d+ of \d+/);
    expect(passed.stderr).toMatch(/ok +witness\.policy +[23] witness cosignatures/);
    expect(passed.stderr).toMatch(/ok +time\.bracket +between 2/);
    expect(passed.code).toBe(0);

    const sigstore = await api.call<{ mediaType: string }>(
      'GET',
      `/v1/incidents/${incident.id}/evidence?format=sigstore`,
    );
    expect(sigstore.body.mediaType).toContain('sigstore.bundle.v0.3');

    const tampered = new TextDecoder().decode(bundle).replace('"retries"', '"retrieS"');
    const failed = await outages.verify(new TextEncoder().encode(tampered));
    expect(failed.code).not.toBe(0);
    expect(failed.stderr).toContain('FAILED');
  });
});

describe('a target that is down for one region only', () => {
  test('is partial, is shown, and opens no incident by default', async () => {
    await using target = await outages.watch('one-region', { mode: 'all' });
    await outages.verdictOf('one-region', 'up');
    target.fail(['eu-west']);
    await outages.verdictOf('one-region', 'partial');
    const { data } = await api.rounds('one-region');
    const partial = data.find(({ verdict }) => verdict === 'partial');
    const votes = new Map(partial?.votes.map(({ region, vote }) => [region, vote]));
    expect(votes.get('eu-west')).toBe('down');
    expect((await api.incidents('one-region')).data).toEqual([]);
  });

  test('opens an incident if the monitor is configured to', async () => {
    await using target = await outages.watch('one-region-paged', {
      mode: 'all',
      partial: 'incident',
    });
    await outages.verdictOf('one-region-paged', 'up');
    target.fail(['us-east']);
    const incident = await outages.incidentOf('one-region-paged', 'open');
    expect(incident).toMatchObject({ kind: 'partial', regionsDown: ['us-east'] });
    expect(await outages.verify(await api.evidence(incident.id))).toMatchObject({ code: 0 });
  });
});

test('an incident names the part that fails, and the deployment before it', async () => {
  await using target = closing(await startHttpTarget());
  target.handler = (_request, response) =>
    void response.writeHead(503, { 'content-type': 'application/json' }).end('{"db":"timeout"}');
  const id = 'explained';
  const deployment = {
    service: id,
    version: '2',
    deployedAt: new Date(Date.now() - 1_000).toISOString(),
  };
  expect((await api.call('POST', '/v1/deployments', deployment)).status).toBe(201);
  const monitor = {
    id,
    name: id,
    url: `${target.url}/health`,
    labels: { service: id },
    ...ON_TRIGGER,
  };
  expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
  const { cause } = await outages.incidentOf(id, 'open');
  await api.call('DELETE', `/v1/monitors/${id}`);
  expect(cause).toMatch(
    /^Likely the database: \/health says "db: timeout" in .+ since the deployment of \d\d:\d\d UTC$/,
  );
});

describe('a shop that loses orders, for all regions but one', () => {
  test('has a working front page, but a journey fails and names the step', async () => {
    await using shop = closing(await openShop(0, WELL));
    for (const monitor of demoMonitors({ url: `http://127.0.0.1:${shop.port}/` })) {
      expect((await api.call('POST', '/v1/monitors', { ...monitor, ...ON_TRIGGER })).status).toBe(
        201,
      );
    }
    for (const id of ['demo-order', 'demo-shop']) await outages.verdictOf(id, 'up');
    await shop.setState({ mode: 'wrong', regions: ['eu-west', 'us-east'] });
    const incident = await outages.incidentOf('demo-order', 'open');
    expect(incident.regionsDown.toSorted()).toEqual(['eu-west', 'us-east']);
    expect(incident.reason).toBe(
      'Look at the order: expected json($.status) == "confirmed", but $.status was "lost"',
    );
    expect((await api.monitor('demo-shop')).verdict).toBe('up');
    expect((await api.incidents('demo-shop')).data).toEqual([]);

    const bundle = await api.evidence(incident.id);
    expect(await outages.verify(bundle)).toMatchObject({ code: 0 });
    const text = new TextDecoder().decode(bundle);
    expect(text).toContain('Look at the order');
    // The new media type makes older verifiers report that they are too old.
    expect(text).toContain('evidence.v3+json');
    expect(text).not.toContain(DEMO_LOGIN.password);
    await shop.setState(WELL);
    await outages.incidentOf('demo-order', 'resolved');
    for (const id of ['demo-order', 'demo-shop']) await api.call('DELETE', `/v1/monitors/${id}`);
  });
});

describe('a monitor that is edited during its incident', () => {
  test('keeps the incident, and its evidence holds both definitions', async () => {
    await using target = await outages.watch('edited');
    await outages.verdictOf('edited', 'up');
    target.fail('all');
    const incident = await outages.incidentOf('edited', 'open');
    const edited = {
      name: 'edited',
      url: target.url,
      ...ON_TRIGGER,
      timeout: '50s',
    };
    expect((await api.call('PUT', '/v1/monitors/edited', edited)).status).toBe(200);
    target.fail([]);
    expect((await outages.incidentOf('edited', 'resolved')).id).toBe(incident.id);
    const bundle = await api.evidence(incident.id);
    const { definitions } = JSON.parse(new TextDecoder().decode(bundle)) as {
      definitions: { timeoutMs: number }[];
    };
    expect(definitions.map(({ timeoutMs }) => timeoutMs)).toEqual([60_000, 50_000]);
    expect(await outages.verify(bundle)).toMatchObject({ code: 0 });
  });
});

test('the admin token is readable by its owner only', async () => {
  expect((await stat(network.adminTokenFile)).mode & 0o777).toBe(0o600);
  expect(await readFile(network.adminTokenFile, 'utf8')).toMatch(/^tm_/);
});

/** Lets `await using` close a target at the end of its test. */
function closing<T extends { close(): Promise<void> }>(thing: T): T & AsyncDisposable {
  return Object.assign(thing, { [Symbol.asyncDispose]: () => thing.close() });
}
