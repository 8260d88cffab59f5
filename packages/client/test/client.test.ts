/** The generated TypeScript client, against a running coordinator. */
import openapiTS, { astToString, type OpenAPI3 } from 'openapi-typescript';
import { beforeEach, expect, test } from 'vitest';
import { testNetwork } from '../../coordinator/test/support/network.ts';
import { createClient, StreamRefused, type StreamedEvent } from '../src/index.ts';

const network = await testNetwork();
await network.start();
const { url } = network.api;
const client = createClient({ url, token: await network.token() });
beforeEach(() => network.showLogsOnFailure());

test('the types match the OpenAPI document', async () => {
  const response = await fetch(`${url}/openapi.json`);
  const types = astToString(await openapiTS((await response.json()) as OpenAPI3));
  // After a change of the API: npx vitest run packages/client -u
  await expect(
    `/* Generated from /openapi.json by openapi-typescript. */\n${types}`,
  ).toMatchFileSnapshot('../src/openapi.ts');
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
