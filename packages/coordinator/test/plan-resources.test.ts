/** A plan names what an apply changes in channels, routing and maintenance windows. */
import type { CreatedToken, PlanResult } from '@trustmonitor/protocol';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { List } from './support/api-client.ts';
import { testNetwork } from './support/network.ts';

const network = await testNetwork();
await network.start();
const { api } = network;

const file = (secret: string, notify: string, maintenance: object[]) => ({
  owner: 'shop',
  prune: true,
  monitors: [],
  channels: [
    { id: 'ops', type: 'webhook', url: `http://127.0.0.1:9/${secret}` },
    { id: 'spare', type: 'webhook', url: 'http://127.0.0.1:9/' },
  ],
  routing: { notify: [notify] },
  maintenance,
});
const NIGHTS = {
  id: 'nights',
  selector: {},
  cron: '0 0 * * *',
  duration: '8h',
  timezone: 'UTC',
  reason: 'work',
};

async function changed(path: string, body: object, client = api) {
  const answer = await client.call<PlanResult>('POST', `/v1/${path}?include=resources`, { body });
  expect(answer.status, answer.text).toBe(200);
  expect(answer.text).not.toContain('hush');
  return answer.body.resources?.filter(({ action }) => action !== 'unchanged');
}

test('plan and apply name the same changes, and the next plan is empty', async () => {
  await changed('apply', file('hush1', 'ops', []));
  const next = file('hush2', 'spare', [NIGHTS]);
  const planned = await changed('plan', next);
  expect(planned).toMatchObject([
    { kind: 'channel', id: 'ops', action: 'update', fields: [{ field: 'url', hidden: true }] },
    { kind: 'routing', fields: [{ field: 'notify', before: ['ops'], after: ['spare'] }] },
    { kind: 'maintenance', id: 'nights', action: 'create' },
  ]);
  expect(await changed('apply', next)).toEqual(planned);
  expect(await changed('plan', next)).toEqual([]);
  expect(await changed('plan', { ...next, maintenance: [] })).toEqual([
    { kind: 'maintenance', id: 'nights', action: 'delete', fields: [] },
  ]);
});

test('a reader cannot confirm a guess of what is stored', async () => {
  const body = file('hush3', 'ops', []);
  await changed('apply', body);
  const created = await api.call<CreatedToken>('POST', '/v1/tokens', {
    body: { name: 'reader', scopes: ['monitors:read'] },
  });
  expect(await changed('plan', body, api.as(created.body.token))).toEqual([
    { kind: 'channel', id: 'ops', action: 'update', fields: [] },
    { kind: 'channel', id: 'spare', action: 'update', fields: [] },
    { kind: 'routing', id: 'routing', action: 'update', fields: [] },
  ]);
});

test('a client that does not ask gets only the fields that it knows', async () => {
  const answer = await api.call<PlanResult>('POST', '/v1/plan', { body: file('a', 'ops', []) });
  expect(answer.body).toEqual({ owner: 'shop', changes: [] });
});

/** What the API shows of the three sections, by kind and id. */
async function shown(): Promise<Map<string, string>> {
  const routing = await api.call<unknown>('GET', '/v1/routing');
  const all = new Map([['routing routing', routing.text]]);
  for (const [kind, path] of Object.entries({ channel: 'channels', maintenance: 'maintenance' })) {
    const { body } = await api.call<List<{ id: string }>>('GET', `/v1/${path}`);
    for (const item of body.data) all.set(`${kind} ${item.id}`, JSON.stringify(item));
  }
  return all;
}

test('any plan names exactly what its apply changes, and is empty afterwards', async () => {
  const window = fc.record({
    reason: fc.constantFrom('work', 'backup'),
    duration: fc.constantFrom('1h', '60m', '2h'),
  });
  const files = fc
    .tuple(
      fc.constantFrom('a', 'b'),
      fc.constantFrom('ops', 'spare'),
      fc.option(window, { freq: 3 }),
    )
    .map(([path, notify, own]) => file(path, notify, own === null ? [] : [{ ...NIGHTS, ...own }]));
  const holds = fc.asyncProperty(files, async (body) => {
    const before = await shown();
    const planned = (await changed('plan', body))?.map(({ kind, id }) => `${kind} ${id}`);
    await changed('apply', body);
    const after = await shown();
    const names = [...new Set([...before.keys(), ...after.keys()])];
    const differing = names.filter((name) => before.get(name) !== after.get(name));
    expect(planned?.toSorted()).toEqual(differing.toSorted());
    expect(await changed('plan', body)).toEqual([]);
  });
  await fc.assert(holds, { numRuns: 25 });
});
