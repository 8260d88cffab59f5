import type { ApiClient } from './api-client.ts';

const PATH = '/v1/rotations/sample';
const person = 'on-call@example.com';
const rotation = { id: 'sample', timezone: 'UTC', people: [person], start: '2026-01-05T09:00' };
const channel = { id: 'phone', type: 'webhook', url: 'http://127.0.0.1:9/' };
const override = { person, from: '2999-01-01T09:00', until: '2999-01-02T09:00' };

/** One call for each route of rotations. */
export async function onCallSamples(api: ApiClient) {
  await api.call('POST', '/v1/users', {
    body: { email: person, roles: [{ role: 'viewer' }], mail: false },
  });
  await api.call('PUT', PATH, { body: rotation });
  const made = await api.call<{ id: string }>('POST', `${PATH}/overrides`, { body: override });
  const personalChannels = [{ id: 'sample', person, by: 'channel', channel }];
  await api.call('POST', '/v1/apply', { body: { monitors: [], personalChannels } });
  return {
    'PUT /v1/rotations/{id}': () => ({ path: PATH, status: 200, body: rotation }),
    'GET /v1/rotations': () => ({ path: '/v1/rotations', status: 200 }),
    'GET /v1/rotations/{id}': () => ({ path: PATH, status: 200 }),
    'GET /v1/rotations/{id}/conversion': () => ({ path: `${PATH}/conversion`, status: 200 }),
    'POST /v1/rotations/{id}/overrides': () => ({
      path: `${PATH}/overrides`,
      status: 201,
      body: override,
    }),
    'GET /v1/escalations': () => ({ path: '/v1/escalations', status: 200 }),
    'GET /v1/on-call': () => ({ path: '/v1/on-call', status: 200 }),
    'GET /v1/personal-channels': () => ({ path: '/v1/personal-channels', status: 200 }),
    'DELETE /v1/personal-channels/{id}': () => ({
      path: '/v1/personal-channels/sample',
      status: 204,
    }),
    'DELETE /v1/rotations/{id}/overrides/{override}': () => ({
      path: `${PATH}/overrides/${made.body.id}`,
      status: 204,
    }),
    'DELETE /v1/rotations/{id}': () => ({ path: PATH, status: 204 }),
  };
}
