/** Monitors as code of several owners: adopted, guarded, taken over, pruned, all or nothing. */
import {
  Monitor,
  writtenMonitor,
  type MonitorChange,
  type MonitorResource,
  type PlanResult,
} from '@trustmonitor/protocol';
import { beforeEach, describe, expect, test } from 'vitest';
import { quick, type List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const paused = (id: string, settings = {}) => ({ ...quick(id), id, enabled: false, ...settings });

async function changes(path: 'plan' | 'apply', body: object): Promise<string[]> {
  const answer = await api.call<PlanResult>('POST', `/v1/${path}`, { body });
  if (answer.status !== 200) throw new Error(answer.text);
  return answer.body.changes.map(
    ({ id, action, previousOwner }: MonitorChange) => `${id} ${action} ${previousOwner ?? '-'}`,
  );
}

const refused = async (path: 'plan' | 'apply', body: object) =>
  (await api.call('POST', `/v1/${path}`, { body })).body;

const ownedBy = async (owner: string) =>
  (await api.get<List<{ id: string }>>(`/v1/monitors?owner=${owner}`)).data.map(({ id }) => id);

describe('pruning', () => {
  test('deletes only this owner’s omitted monitors', async () => {
    await api.create('by-hand', { enabled: false });
    await changes('apply', { owner: 'other', monitors: [paused('others')] });
    await changes('apply', { monitors: [paused('unnamed')] });
    const both = { owner: 'acme/shop', monitors: [paused('kept'), paused('dropped')] };
    expect(await changes('apply', both)).toEqual(['kept create -', 'dropped create -']);
    const one = { owner: 'acme/shop', prune: true, monitors: [paused('kept')] };
    const expected = ['kept unchanged acme/shop', 'dropped delete acme/shop'];
    expect(await changes('plan', one)).toEqual(expected);
    expect(await ownedBy('acme/shop')).toEqual(['dropped', 'kept']);
    expect(await changes('apply', { ...one, prune: false })).toEqual(expected.slice(0, 1));
    expect(await changes('apply', one)).toEqual(expected);
    expect(await changes('apply', one)).toEqual(expected.slice(0, 1));
    expect(await ownedBy('acme/shop')).toEqual(['kept']);
    for (const id of ['by-hand', 'others', 'unnamed']) expect((await api.monitor(id)).id).toBe(id);
    const audited = await sql.rows<{ action: string; detail: object }>(
      "select action, detail from audit where subject = 'dropped' order by id",
    );
    expect(audited).toMatchObject([
      { action: 'monitor.created' },
      { action: 'monitor.owner_changed', detail: { owner: 'acme/shop', previousOwner: null } },
      { action: 'monitor.deleted', detail: { prunedBy: 'acme/shop' } },
    ]);
  });

  test('requires an explicit owner, even the default one', async () => {
    const monitors = [paused('nameless')];
    await changes('apply', { monitors });
    expect((await api.monitor('nameless')).owner).toBe('default');
    for (const path of ['plan', 'apply'] as const) {
      expect(await refused(path, { prune: true, monitors })).toMatchObject({
        code: 'input.invalid',
        errors: [{ pointer: '/owner' }],
      });
    }
  });

  test('deletes a monitor that is down, and its incident ends with it', async () => {
    network.voteAll('burning', 'down');
    const burning = { ...quick('burning'), id: 'burning' };
    const owner = 'fire';
    await changes('apply', { owner, monitors: [burning, paused('ash')] });
    await api.incidentOf('burning', 'open');
    await changes('apply', { owner, prune: true, monitors: [paused('fresh')] });
    expect(await ownedBy(owner)).toEqual(['fresh']);
    await api.incidentOf('burning', 'resolved');
  });
});

describe('a dependency', () => {
  test('can be deleted only together with its dependents', async () => {
    const base = { owner: 'base', monitors: [paused('power'), paused('lamp')] };
    await changes('apply', base);
    const light = paused('light', { dependsOn: ['power'] });
    await changes('apply', { owner: 'room', monitors: [light] });
    const deleted = await api.call('DELETE', '/v1/monitors/power', {
      headers: { 'if-match': '*' },
    });
    expect([deleted.status, deleted.body.code]).toEqual([409, 'monitor.needed']);
    const rest = { owner: 'base', prune: true, monitors: [paused('lamp')] };
    for (const path of ['plan', 'apply'] as const) {
      const problem = await refused(path, rest);
      expect(problem).toMatchObject({ code: 'monitor.needed', detail: 'power is needed by light' });
      const monitors = [paused('lamp', { dependsOn: ['power'] })];
      expect(await refused(path, { ...rest, monitors })).toMatchObject({
        code: 'input.invalid',
        errors: [{ pointer: '/monitors/0/dependsOn/0' }],
      });
    }
    await changes('apply', { owner: 'base', monitors: [light], takeOver: true });
    expect(await changes('apply', rest)).toEqual([
      'lamp unchanged base',
      'light delete base',
      'power delete base',
    ]);
  });
});

describe('a monitor', () => {
  test('of another owner is refused by name, and left as it is', async () => {
    await changes('apply', { owner: 'first', monitors: [paused('contested')] });
    const monitors = [paused('mine'), paused('contested', { name: 'Mine now' })];
    for (const path of ['plan', 'apply'] as const) {
      for (const owner of [undefined, 'second']) {
        const problem = await refused(path, { monitors, ...(owner && { owner }) });
        expect(problem).toMatchObject({ status: 409, code: 'monitor.owned' });
        expect(problem.errors).toMatchObject([{ pointer: '/monitors/1/id' }]);
        expect(problem.errors[0]?.detail).toContain('"first"');
        expect(problem.hint).toContain('--take-over');
      }
    }
    expect(await api.monitor('contested')).toMatchObject({ name: 'contested', owner: 'first' });
    expect(await sql.count('monitor', "id = 'mine'")).toBe(0);

    const taking = { owner: 'second', takeOver: true, monitors };
    const expected = ['mine create -', 'contested update first'];
    expect(await changes('plan', taking)).toEqual(expected);
    expect(await changes('apply', taking)).toEqual(expected);
    expect(await ownedBy('second')).toEqual(['contested', 'mine']);
    const left = { owner: 'first', prune: true, monitors: [] };
    expect(await changes('apply', left)).toEqual([]);
  });

  test('without an owner is adopted, with no new revision', async () => {
    await api.create('found', { enabled: false });
    const body = { owner: 'finder', monitors: [paused('found')] };
    expect(await changes('plan', body)).toEqual(['found unchanged -']);
    expect(await changes('apply', body)).toEqual(['found unchanged -']);
    expect(await api.monitor('found')).toMatchObject({ owner: 'finder', revision: 1 });
    await api.create('found', { enabled: false, name: 'By hand' });
    expect(await changes('plan', body)).toEqual(['found update finder']);
  });

  test('that is recreated through the API has no owner', async () => {
    await changes('apply', { owner: 'past', monitors: [paused('reborn')] });
    await api.call('DELETE', '/v1/monitors/reborn');
    await api.create('reborn', { enabled: false });
    expect((await api.monitor('reborn')).owner).toBeNull();
    expect(await changes('apply', { owner: 'past', prune: true, monitors: [] })).toEqual([]);
  });
});

test('concurrent prunes by one owner leave exactly one file’s monitors', async () => {
  const file = (ids: readonly string[]) =>
    changes('apply', { owner: 'twins', prune: true, monitors: ids.map((id) => paused(id)) });
  await Promise.all([file(['t-a', 't-b']), file(['t-b', 't-c']), file(['t-c', 't-a'])]);
  const remaining = await ownedBy('twins');
  expect([
    ['t-a', 't-b'],
    ['t-b', 't-c'],
    ['t-a', 't-c'],
  ]).toContainEqual(remaining);
});

test('exported monitors of every type plan as unchanged', async () => {
  const inputs = [
    paused('w-http', {
      http: { auth: { bearer: 'planted' }, headers: { 'x-k': { secret: 's' } } },
    }),
    { id: 'w-tcp', name: 'T', type: 'tcp', host: 'a.example', port: 1, enabled: false },
    { id: 'w-tls', name: 'S', type: 'tls', host: 'a.example', enabled: false },
    { id: 'w-dns', name: 'D', type: 'dns', host: 'a.example', enabled: false },
    { id: 'w-icmp', name: 'I', type: 'icmp', host: 'a.example', enabled: false },
    { id: 'w-grpc', name: 'G', type: 'grpc', host: 'a.example', enabled: false },
    { id: 'w-ws', name: 'W', type: 'websocket', url: 'wss://a.example/', enabled: false },
    { id: 'w-smtp', name: 'M', type: 'smtp', host: 'a.example', enabled: false },
    { id: 'w-job', name: 'J', type: 'heartbeat', heartbeat: { period: '1d' }, enabled: false },
  ];
  await changes('apply', { owner: 'kinds', monitors: inputs });
  const { data } = await api.get<List<MonitorResource>>('/v1/monitors?owner=kinds');
  const monitors = data.map((resource) => {
    const own = Object.keys(Monitor.properties);
    const entries = Object.entries(resource).filter(([name]) => own.includes(name));
    return writtenMonitor(Object.fromEntries(entries) as Monitor);
  });
  const planned = await changes('plan', { owner: 'kinds', prune: true, monitors });
  expect(planned).toEqual(data.map(({ id }) => `${id} unchanged kinds`));
  expect(planned).toHaveLength(inputs.length);
});

test('with keepOwners, other owners’ resources are written, stay theirs and are not pruned', async () => {
  const selector = { monitors: ['theirs'] };
  const file = (name: string) => ({
    monitors: [paused('theirs', { name })],
    slos: [{ id: 'theirs', name, selector, target: 99 }],
    maintenance: [
      { id: 'theirs', selector, reason: name, cron: '0 3 * * *', duration: '1h', timezone: 'UTC' },
    ],
  });
  await changes('apply', { ...file('Before'), owner: 'them' });
  const body = { ...file('After'), owner: 'us', keepOwners: true };
  expect(await changes('apply', body)).toEqual(['theirs update them']);
  for (const list of ['monitors', 'slos', 'maintenance']) {
    expect(await api.get(`/v1/${list}/theirs`)).toMatchObject({ owner: 'them' });
  }
  expect(await changes('apply', { ...body, monitors: [], prune: true })).toEqual([]);
});

test('a plan shows a written limit of five redirects as a change from the default', async () => {
  const planned = async (http: object) => {
    const body = { monitors: [paused('hops', { http })] };
    return (await api.call<PlanResult>('POST', '/v1/apply', { body })).body.changes[0]?.fields;
  };
  await planned({});
  const field = 'http.maxRedirects';
  expect(await planned({ maxRedirects: 5 })).toEqual([{ field, before: 20, after: 5 }]);
  expect(await planned({})).toEqual([{ field, before: 5, after: 20 }]);
});

test('a plan that is validated in slices keeps its order, and its errors their positions', async () => {
  const ids = Array.from({ length: 60 }, (_, i) => `sliced-${i}`);
  const body = { owner: 'sliced', monitors: ids.map((id) => paused(id)) };
  expect(await changes('plan', body)).toEqual(ids.map((id) => `${id} create -`));
  const wrong = (id: string) => paused(id, { enabled: 'no' });
  const monitors = [wrong('first'), ...body.monitors, wrong('last')];
  expect(await refused('plan', { ...body, monitors })).toMatchObject({
    errors: [{ pointer: '/monitors/0/enabled' }, { pointer: '/monitors/61/enabled' }],
  });
  expect(await refused('plan', { ...body, prune: 'yes' })).toMatchObject({
    errors: [{ pointer: '/prune' }],
  });
});
