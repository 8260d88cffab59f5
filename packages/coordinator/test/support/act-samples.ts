/** For each route that takes something away: creates such a thing, and returns the request that takes it. */
import { FUNCTION_OPERATOR, type AccountResource, type TotpOffer } from '@trustmonitor/protocol';
import { afterAll } from 'vitest';
import type { ApiClient, List } from './api-client.ts';
import { banSamples } from './ban-samples.ts';
import type { AgentSpec } from './keys.ts';
import { THREE, type TestNetwork } from './network.ts';
import { onCallSamples } from './on-call-samples.ts';
import { pageSamples } from './page-samples.ts';
import { Authenticator, PASSWORD, invite, joined, type Options, codeOf } from './people.ts';
import { startReceiver } from './receiver.ts';
import { addSource, callOk, firing } from './sources.ts';
import { FUTURE } from './two-teams.ts';

export interface ActSample {
  readonly path: string;
  readonly body?: object;
  /** Default: the admin token. */
  readonly as?: ApiClient;
  /** What the review's question must name. */
  readonly names: string;
}

type Samples = Readonly<Record<string, () => ActSample | Promise<ActSample>>>;

export const ACT_AGENTS: readonly AgentSpec[] = [
  ...THREE,
  { agent: 'eu-2', region: 'eu', group: 'group-eu' },
  { agent: 'edge', region: 'edge', group: 'edge', operator: FUNCTION_OPERATOR },
];

/** They are run in this order. */
export async function actSamples(network: TestNetwork): Promise<Samples> {
  const receiver = await startReceiver();
  afterAll(() => receiver.close());
  return {
    ...(await borrowedSamples(network)),
    ...resourceSamples(network, receiver.url),
    ...alertSamples(network),
    ...(await peopleSamples(network, receiver.url)),
    ...fleetSamples(network, receiver.url),
  };
}

const idOf = async (api: ApiClient, path: string, body?: object) =>
  (await callOk<{ id: string }>(api, 'POST', path, body)).id;

/** What the samples of `api-document.test.ts` create. */
async function borrowedSamples(network: TestNetwork): Promise<Samples> {
  const known: Record<string, () => { path: string; body?: object | undefined }> = {
    ...(await banSamples(network.sql)),
    ...(await onCallSamples(network.api)),
    ...(await pageSamples(network)),
  };
  await callOk(network.api, 'PUT', '/v1/digest', known['PUT /v1/digest']!().body);
  const named = {
    '/v1/bans/{id}': '203.0.113.9',
    '/v1/traffic-bans/{id}': 'ban',
    '/v1/personal-channels/{id}': 'sample',
    '/v1/rotations/{id}/overrides/{override}': 'on-call@example.com',
    '/v1/rotations/{id}': 'sample',
    '/v1/status-updates/{id}': 'update',
    '/v1/declared-incidents/{id}': 'Refunds are late',
    '/v1/status-pages/{id}/former-monitors/{monitor}': 'left',
    '/v1/status-pages/{id}/subscribers/{subscriber}': 'subscriber',
    '/v1/status-pages/{id}': 'Shop',
    '/v1/digest': 'digest',
  };
  return Object.fromEntries(
    Object.entries(named).map(([path, names]) => [
      `DELETE ${path}`,
      () => ({ path: known[`DELETE ${path}`]!().path, names }),
    ]),
  );
}

function resourceSamples({ api }: TestNetwork, url: string): Samples {
  const put = (path: string, body: object, names: string) => async () => {
    await callOk(api, 'PUT', path, body);
    return { path, names };
  };
  const paused = (id: string, name: string) => api.create(id, { name, enabled: false });
  const selector = { groups: ['shop'] };
  const window = { selector, ...FUTURE, reason: 'New switches' };
  return {
    'DELETE /v1/channels/{id}': put('/v1/channels/pager', { type: 'webhook', url }, 'pager'),
    'DELETE /v1/slos/{id}': put('/v1/slos/shop', { name: 'Sales', selector, target: 99 }, 'Sales'),
    'DELETE /v1/slas/{id}': put('/v1/slas/shop', { name: 'Gold', selector }, 'Gold'),
    'DELETE /v1/teams/{id}': put('/v1/teams/pay', { name: 'Payments', selector }, 'Payments'),
    'DELETE /v1/clients/{id}': put('/v1/clients/florist', { name: 'Florist' }, 'Florist'),
    'DELETE /v1/sources/{id}': put('/v1/sources/grafana', { type: 'grafana' }, 'grafana'),
    'DELETE /v1/maintenance/{id}': put('/v1/maintenance/switches', window, 'switches'),
    'POST /v1/maintenance/{id}/end': async () => {
      const from = new Date().toISOString();
      const until = new Date(Date.now() + 3_600_000).toISOString();
      await callOk(api, 'PUT', '/v1/maintenance/cables', { ...window, from, until });
      return { path: '/v1/maintenance/cables/end', names: 'cables' };
    },
    'POST /v1/client-removals': async () => {
      await callOk(api, 'PUT', '/v1/clients/bakery', { name: 'Bakery' });
      return { path: '/v1/client-removals', body: { client: 'bakery' }, names: 'bakery' };
    },
    'DELETE /v1/monitors/{id}/sla': async () => {
      await paused('cart', 'Cart');
      return put('/v1/monitors/cart/sla', { credits: [] }, 'cart')();
    },
    'DELETE /v1/report-links/{id}': async () => {
      const id = await idOf(api, '/v1/report-links', { monitor: 'cart', month: '2020-01' });
      return { path: `/v1/report-links/${id}`, names: 'link' };
    },
    'DELETE /v1/monitors/{id}': () => ({ path: '/v1/monitors/cart', names: 'Cart' }),
    'POST /v1/bulk': async () => {
      await paused('till', 'Till');
      return { path: '/v1/bulk', body: { action: 'delete', ids: ['till'] }, names: 'Till' };
    },
  };
}

function alertSamples(network: TestNetwork): Samples {
  const { api } = network;
  const ids = { incident: '', warning: '' };
  const acknowledged = async (list: string, id: string, names: string) => {
    const path = `/v1/${list}/${id}/ack`;
    await callOk(api, 'POST', path, {});
    return { path, names };
  };
  return {
    'DELETE /v1/alerts/{id}/ack': async () => {
      await network.watch('checkout', { name: 'Checkout' });
      await network.trigger('checkout', 'down');
      ids.incident = (await api.incidentOf('checkout', 'open')).id;
      return acknowledged('alerts', ids.incident, 'Checkout');
    },
    'DELETE /v1/incidents/{id}/ack': () => acknowledged('incidents', ids.incident, 'Checkout'),
    'DELETE /v1/incidents/{id}/proof-link': async () => {
      const path = `/v1/incidents/${ids.incident}/proof-link`;
      await callOk(api, 'PUT', path);
      return { path, names: 'link' };
    },
    'POST /v1/incidents/{id}/resolve': () => ({
      path: `/v1/incidents/${ids.incident}/resolve`,
      body: { reason: 'It has moved' },
      names: 'incident',
    }),
    'DELETE /v1/warnings/{id}/ack': async () => {
      const source = await addSource(api, 'prometheus');
      await source.send(firing('DiskFull'));
      ids.warning = (await source.listOpen())[0]!.id;
      return acknowledged('warnings', ids.warning, 'DiskFull');
    },
    'POST /v1/warnings/{id}/resolve': () => ({
      path: `/v1/warnings/${ids.warning}/resolve`,
      names: 'alert',
    }),
    'POST /v1/sources/{id}/rotate': () => ({
      path: '/v1/sources/prometheus/rotate',
      names: 'prometheus',
    }),
    'DELETE /v1/silences/{id}': async () => {
      const body = { match: { monitors: ['checkout'] }, ...FUTURE, reason: 'Load test' };
      return { path: `/v1/silences/${await idOf(api, '/v1/silences', body)}`, names: 'Load test' };
    },
  };
}

async function peopleSamples({ api, sql }: TestNetwork, url: string): Promise<Samples> {
  const as = await joined(api, 'ada@example.com', { role: 'editor' });
  return {
    'DELETE /v1/tokens/{id}': async () => {
      const id = await idOf(api, '/v1/tokens', { name: 'pipeline', scopes: ['read'] });
      return { path: `/v1/tokens/${id}`, names: 'pipeline' };
    },
    'PUT /v1/users/{id}/roles': async () => {
      await invite(api, 'ben@example.com', { role: 'editor' });
      const body = { roles: [{ role: 'viewer' }] };
      return { path: '/v1/users/ben@example.com/roles', body, names: 'ben@example.com' };
    },
    'DELETE /v1/users/{id}': () => ({
      path: '/v1/users/ben@example.com',
      names: 'ben@example.com',
    }),
    'DELETE /v1/sessions/{id}': async () => {
      await joined(api, 'cy@example.com', { role: 'viewer' });
      const { data } = await api.get<List<{ id: string }>>('/v1/sessions?user=cy@example.com');
      return { path: `/v1/sessions/${data[0]!.id}`, names: '127.0.0.1' };
    },
    'DELETE /v1/on-call/me/channels/{id}': async () => {
      const path = '/v1/on-call/me/channels';
      const body = { by: 'channel', channel: { id: 'phone', type: 'webhook', url } };
      await callOk(as, 'POST', path, body);
      const [own] = await sql.rows<{ id: string }>('select id from personal_channel');
      return { path: `${path}/${own!.id}`, as, names: 'channel' };
    },
    'DELETE /v1/on-call/me/chat-users/{id}': async () => {
      const [link] = await sql.rows<{ id: string }>(
        `insert into chat_user (account, service, issuer, subject, name)
         select id, 'telegram', 'telegram', '22', 'ada' from account where email = 'ada@example.com' returning id`,
      );
      return { path: `/v1/on-call/me/chat-users/${link!.id}`, as, names: 'chat user' };
    },
    'POST /v1/on-call/me/calendar': () => ({
      path: '/v1/on-call/me/calendar',
      as,
      names: 'calendar',
    }),
    'DELETE /v1/account/passkeys/{id}': async () => {
      const options = await callOk<Options>(as, 'POST', '/v1/account/passkey-options');
      const passkey = new Authenticator().create(options, as.url);
      const account = await callOk<AccountResource>(as, 'POST', '/v1/account/passkeys', {
        passkey,
      });
      const { id, name } = account.passkeys[0]!;
      return { path: `/v1/account/passkeys/${id}`, as, names: name };
    },
    'DELETE /v1/account/totp': async () => {
      await callOk(as, 'PUT', '/v1/account/password', { password: PASSWORD });
      const { secret } = await callOk<TotpOffer>(as, 'POST', '/v1/account/totp');
      const totp = codeOf(secret, Math.floor(Date.now() / 30_000));
      await callOk(as, 'PUT', '/v1/account/totp', { secret, totp });
      return { path: '/v1/account/totp', as, names: 'authenticator' };
    },
    'DELETE /v1/account/password': () => ({ path: '/v1/account/password', as, names: 'password' }),
    'DELETE /v1/session': () => ({ path: '/v1/session', as, names: 'session' }),
  };
}

function fleetSamples({ api, sql }: TestNetwork, url: string): Samples {
  const region = (id: string, verb: string, body?: object) => async () => {
    await callOk(api, 'POST', '/v1/regions', { id, private: true });
    return { path: `/v1/regions/${id}${verb}`, ...(body && { body }), names: id };
  };
  const at = (path: string, names: string, body?: object) => () => ({
    path,
    ...(body && { body }),
    names,
  });
  return {
    'PUT /v1/regions/{region}/drain': at('/v1/regions/us/drain', 'us', { force: true }),
    'DELETE /v1/regions/{region}/drain': at('/v1/regions/us/drain', 'us'),
    'PUT /v1/agents/{agent}/drain': at('/v1/agents/eu-2/drain', 'eu-2', { force: true }),
    'DELETE /v1/agents/{agent}/drain': at('/v1/agents/eu-2/drain', 'eu-2'),
    'DELETE /v1/agents/{agent}': at('/v1/agents/eu-2', 'eu-2'),
    'POST /v1/agents/{agent}/revoke': at('/v1/agents/us-1/revoke', 'us-1'),
    'DELETE /v1/agent-upgrade': at('/v1/agent-upgrade', 'upgrade'),
    'DELETE /v1/join-tokens/{id}': async () => {
      const id = await idOf(api, '/v1/join-tokens', { region: 'eu' });
      return { path: `/v1/join-tokens/${id}`, names: id };
    },
    'DELETE /v1/regions/{region}/location': async () => {
      const path = '/v1/regions/eu/location';
      await callOk(api, 'PUT', path, { latitude: 60, longitude: 11 });
      return { path, names: 'eu' };
    },
    'DELETE /v1/regions/{region}': region('office', ''),
    'POST /v1/regions/{region}/remove': region('lab', '/remove', {}),
    'POST /v1/regions/{region}/revoke': region('plant', '/revoke'),
    'DELETE /v1/functions/{agent}': async () => {
      await sql.rows(
        "insert into borrowed_place (kind, name, enabled, url) values ('function', 'edge', true, $1)",
        [url],
      );
      return { path: '/v1/functions/edge', names: 'edge' };
    },
    'DELETE /v1/recovery/dead-man-switch': async () => {
      await callOk(api, 'POST', '/v1/recovery/dead-man-switch', { url });
      return { path: '/v1/recovery/dead-man-switch', names: 'switch' };
    },
    'POST /v1/demo/end': at('/v1/demo/end', 'demo'),
  };
}
