/** The generated TypeScript client, against a running coordinator. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeEach, expect, test } from 'vitest';
import { GROUP, TEST } from '../../coordinator/test/support/messages.ts';
import { testNetwork } from '../../coordinator/test/support/network.ts';
import {
  createClient,
  readWebhook,
  route,
  StreamRefused,
  type StreamedEvent,
} from '../src/index.ts';

const GENERATOR = join(import.meta.dirname, '../../../scripts/build/api-types.ts');

const network = await testNetwork();
await network.start();
const { url } = network.api;
const client = createClient({ url, token: await network.token() });
beforeEach(() => network.showLogsOnFailure());

test('the types are built from the document that a server serves', async () => {
  const response = await fetch(`${url}/openapi.json`);
  const { stdout: built } = await promisify(execFile)(process.execPath, [GENERATOR, '--print'], {
    maxBuffer: Infinity,
  });
  expect(JSON.parse(built)).toEqual(await response.json());
});

test('a value stays one segment or parameter of an address', () => {
  expect(route('/v1/monitors/{id}/rounds', { id: 'a/b?c', limit: 5, cursor: undefined })).toBe(
    '/v1/monitors/a%2Fb%3Fc/rounds?limit=5',
  );
  expect(route('/v1/slos', { monitor: 'a&b=c' })).toBe('/v1/slos?monitor=a%26b%3Dc');
});

/** The first event of a type after the given id. */
async function next(type: StreamedEvent['type'], after = ''): Promise<StreamedEvent> {
  for await (const event of client.events({ monitor: 'shop', after })) {
    if (event.type === type) return event;
  }
  throw new Error('the stream has ended');
}

test('creates a monitor, waits for a verdict, acknowledges, and resumes events', async () => {
  network.voteAll('shop', 'up');
  const { data: made, error } = await client.POST('/v1/monitors', {
    body: {
      id: 'shop',
      name: 'Shop',
      url: 'https://shop.example/',
      interval: '1s',
      timeout: '1s',
      mode: 'all',
      retries: 0,
      confirm: { rounds: 1, after: '0s' },
    },
  });
  expect([made?.spec.name, error]).toEqual(['Shop', undefined]);
  const { id: before } = await next('vote.cast');

  network.voteAll('shop', 'down');
  const opened = await next('incident.opened', before);
  if (opened.type !== 'incident.opened') throw new Error(opened.type);
  const path = { id: opened.incident };
  const acked = await client.POST('/v1/incidents/{id}/ack', { params: { path }, body: {} });
  expect(acked.data?.actor).toBe('admin');
  expect(await next('incident.updated', opened.id)).toMatchObject({
    change: 'acknowledged',
    by: 'admin',
  });

  network.voteAll('shop', 'up');
  await next('incident.resolved', opened.id);
  const { data: shown } = await client.GET('/v1/incidents/{id}', { params: { path } });
  expect(shown?.state).toBe('resolved');
});

test('reports errors and refused streams', async () => {
  const { error } = await client.GET('/v1/monitors/{id}', { params: { path: { id: 'none' } } });
  expect(error?.code).toBe('not_found');
  const stranger = createClient({ url, token: 'tm_wrong' });
  await expect(stranger.events().next()).rejects.toThrow(StreamRefused);
});

test('reads all pages of a list', async () => {
  const agents = await Array.fromAsync(client.list('/v1/agents', { limit: 1 }));
  expect(agents.map(({ id }) => id).toSorted()).toEqual(['ap-1', 'eu-1', 'us-1']);
  const missing = client.list(route('/v1/monitors/{id}/rounds', { id: 'none' }));
  await expect(missing.next()).rejects.toMatchObject({ problem: { code: 'not_found' } });
});

test('unwraps the groups of a webhook', () => {
  expect([GROUP, TEST].map((one) => readWebhook(JSON.stringify(one)))).toEqual([
    GROUP.alerts,
    [TEST],
  ]);
});

test('the document marks its core, and has the webhooks', async () => {
  type Operations = Record<string, Record<string, { 'x-audience': string }>>;
  const { paths, webhooks } = await network.api.get<Record<string, Operations>>('/openapi.json');
  const marked = ['/v1/monitors/{id}', '/v1/dora', '/v1/demo'].map(
    (path) => paths![path]!['get']!['x-audience'],
  );
  expect(marked).toEqual(['core', 'extended', 'internal']);
  expect(Object.keys(webhooks!)).toEqual(['notification', 'subscription']);
});
