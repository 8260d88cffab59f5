/** A plan names what an apply changes in channels, routing and maintenance windows. */
import type { CreatedToken, PlanResult } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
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
