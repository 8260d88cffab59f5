import { RESOURCE_KINDS } from '@trustmonitor/protocol';
import type { ApiClient } from './api-client.ts';
import { onCallSamples } from './on-call-samples.ts';

/** One call for each route of sessions. */
export const sessionSamples = (token: string) => ({
  'GET /v1/session': () => ({ path: '/v1/session', status: 200 }),
  'GET /v1/session/ways': () => ({ path: '/v1/session/ways', status: 200 }),
  'POST /v1/session/codes': () => ({ path: '/v1/session/codes', status: 201 }),
  'GET /v1/session/logins/{hash}': () => ({
    path: `/v1/session/logins/${'0'.repeat(64)}`,
    status: 200,
  }),
  'PUT /v1/session/logins/{hash}': () => ({
    path: `/v1/session/logins/${'0'.repeat(64)}`,
    status: 403,
  }),
  'POST /v1/session': () => ({
    path: '/v1/session',
    status: 201,
    body: { token },
    headers: { 'x-trustmonitor-console': '1' },
  }),
  'DELETE /v1/session': () => ({ path: '/v1/session', status: 204 }),
});

const ADA = '/v1/users/ada@example.com';
const roles = [{ role: 'editor', team: 'shop' }];

/** One call for each route of people, teams and the history of changes. */
const PEOPLE_SAMPLES = {
  'PUT /v1/teams/{id}': () => ({
    path: '/v1/teams/shop',
    status: 200,
    body: { selector: { groups: ['shop'] } },
  }),
  'GET /v1/teams': () => ({ path: '/v1/teams', status: 200 }),
  'POST /v1/moves': () => ({
    path: '/v1/moves',
    status: 200,
    body: { ids: ['shown'], teams: ['shop'] },
  }),
  'POST /v1/users': () => ({
    path: '/v1/users',
    status: 201,
    body: { email: 'ada@example.com', roles, mail: false },
  }),
  'GET /v1/users': () => ({ path: '/v1/users', status: 200 }),
  'GET /v1/sessions': () => ({ path: '/v1/sessions', status: 200 }),
  'POST /v1/users/{id}/links': () => ({ path: `${ADA}/links`, status: 201 }),
  'PUT /v1/users/{id}/roles': () => ({ path: `${ADA}/roles`, status: 200, body: { roles } }),
  'DELETE /v1/users/{id}': () => ({ path: ADA, status: 204 }),
  'DELETE /v1/teams/{id}': () => ({ path: '/v1/teams/shop', status: 204 }),
  ...Object.fromEntries(
    RESOURCE_KINDS.map(({ path, isSingle }) => {
      const changes = isSingle === true ? `${path}/changes` : `${path}/{id}/changes`;
      return [`GET ${changes}`, () => ({ path: changes.replace('{id}', 'sample'), status: 200 })];
    }),
  ),
};

/** They need a person's session: api-people.test.ts, on-call.test.ts. */
export const PERSONAL =
  /^\/v1\/(?:account|on-call\/me|sessions\/|session\/(?:pass|link|join|reset))/;

export const peopleSamples = async (api: ApiClient) => ({
  ...PEOPLE_SAMPLES,
  ...(await onCallSamples(api)),
});
