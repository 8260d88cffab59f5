/**
 * Two teams with one of everything, and the writes that the admin of `pay` must be refused. Whatever
 * belongs to the other has `zebra` in its id, and `okapi` in its names, targets and secrets.
 */
import type { MonitorResource, UserResource } from '@trustmonitor/protocol';
import { expect } from 'vitest';
import { quick, type List } from './api-client.ts';
import type { TestNetwork } from './network.ts';
import { invite, joined } from './people.ts';

export const FUTURE = { from: '2999-01-01T00:00:00.000Z', until: '2999-01-01T01:00:00.000Z' };
export const PAY = { labels: { team: 'pay' } };

export async function twoTeams(network: TestNetwork) {
  const { api, sql } = network;

  async function made(method: string, path: string, body?: unknown): Promise<string> {
    const answer = await api.call<{ id: string }>(method, path, { body });
    expect([path, answer.status < 300 ? '' : answer.text]).toEqual([path, '']);
    return answer.body.id;
  }

  async function warn(summary: string, monitors: readonly string[]): Promise<string> {
    const [row] = await sql.rows<{ id: string }>(
      `with added as (
       insert into warning (id, kind, subject, is_shared, alert_key, severity, stage, summary, reason, regions, opened_at)
       values (uuid7(), 'latency', $1, false, $1, 'warning', 0, $1, $1, '{eu}', now()) returning id)
     insert into warning_monitor (warning, monitor, is_seen)
     select id, monitor, true from added, unnest($2::text[]) monitor returning warning as id`,
      [summary, monitors],
    );
    return row!.id;
  }

  /** One of everything, for one team. Returns the ids. */
  async function furnish(id: string, word: string, team: string) {
    const selector = { labels: { team } };
    await made('PUT', `/v1/channels/${id}`, { id, type: 'webhook', url: `${api.url}/${word}` });
    await made('PUT', `/v1/teams/${team}`, { name: word, selector, channels: [id] });
    network.voteAll(id, 'down');
    await api.create(id, {
      name: word,
      group: word,
      url: `https://${word}.example/`,
      labels: { team, service: id },
      http: { headers: { 'x-key': { secret: `${word}-secret` } } },
    });
    const incident = (await api.incidentOf(id, 'open')).id;
    const round = (await api.rounds(id)).data[0]!.id;
    await made('POST', '/v1/slos', { id, name: word, selector, target: 99 });
    await made('POST', '/v1/slas', { id, name: word, selector });
    await made('POST', '/v1/maintenance', { id, selector, ...FUTURE, reason: word });
    await made('PUT', `/v1/status-pages/${id}`, {
      id,
      title: word,
      access: 'sign-in',
      groups: [{ name: word, select: selector }],
    });
    await invite(api, `${word}@example.com`, { role: 'viewer', team });
    const users = await api.get<List<UserResource>>('/v1/users');
    return {
      incident,
      all: [
        id,
        `monitor:${id}`,
        team,
        incident,
        round,
        users.data.find(({ name }) => name === word)!.id,
        await warn(word, [id]),
        await made('POST', '/v1/silences', { match: selector, ...FUTURE, reason: word }),
        await made('POST', '/v1/declared-incidents', { page: id, title: word }),
        await made('POST', '/v1/deployments', { service: id, version: word }),
      ],
    };
  }

  const [theirs, ours] = await Promise.all([
    furnish('zebra', 'okapi', 'zebra-team'),
    furnish('shop', 'checkout', 'pay'),
  ]);
  const shared = await warn('okapi and checkout', ['zebra', 'shop']);
  await api.create('zebra-gone', { name: 'okapi gone', enabled: false });
  await api.call('DELETE', '/v1/monitors/zebra-gone');
  await made('POST', '/v1/apply', {
    owner: 'ops',
    monitors: [quick('zebra-child', { enabled: false, dependsOn: ['shop'] })],
  });
  const ada = await joined(api, 'ada@example.com', { role: 'admin', team: 'pay' });
  return { made, theirs, ours, shared, ada };
}

const mine = (more: object) => quick('mine', { enabled: false, ...PAY, ...more });
const asFile = (file: object) =>
  ['/v1/plan', '/v1/apply'].map((path) => ['POST', path, { monitors: [], ...file }] as const);
const pageOf = (id: string, select: object) => ({
  id,
  title: 'T',
  groups: [{ name: 'G', select }],
});

/** `spec` is that of the other team's monitor. */
export const writesBeyond = (spec: MonitorResource['spec'], url: string) =>
  [
    ['POST', '/v1/replay', { routing: {} }],
    ['POST', '/v1/routing/preview', { slo: { selector: { monitors: ['zebra'] } } }],
    ['POST', '/v1/routing/preview', { slo: { selector: PAY, alerts: [{ notify: 'zebra' }] } }],
    [
      'POST',
      '/v1/report-emails',
      { monitor: 'shop', month: '2020-01', email: { channel: 'shop', to: ['a@example.com'] } },
    ],
    ...[
      { labels: {} },
      { id: 'zebra' },
      { id: 'zebra-gone' },
      { alerts: [{ notify: 'zebra' }] },
      { alerts: [{ notify: 'person:root@example.com' }] },
      { dependsOn: ['zebra'] },
      { dependsOn: [{ groups: ['*'] }] },
      { labels: { team: 'pay', service: 'zebra' } },
    ].flatMap((more) => [
      ['POST', '/v1/monitors', mine(more)] as const,
      ...asFile({ monitors: [mine(more)] }),
    ]),
    ['PUT', '/v1/monitors/zebra', { ...spec, ...PAY }],
    ['PATCH', '/v1/monitors/shop', { labels: { team: 'other' } }],
    ['POST', '/v1/bulk', { action: 'label', match: PAY, labels: { team: null } }],
    [
      'POST',
      '/v1/bulk',
      { action: 'silence', match: { monitors: ['*'] }, until: FUTURE.until, reason: 'r' },
    ],
    ...[{}, { monitors: ['*'] }, { monitors: ['shop', 'zebra'] }, { groups: ['checkout'] }].flatMap(
      (selector) => [
        ['POST', '/v1/silences', { match: selector, ...FUTURE, reason: 'r' }] as const,
        ['POST', '/v1/maintenance', { id: 'wide', selector, ...FUTURE, reason: 'r' }] as const,
        ['PUT', '/v1/maintenance/shop', { id: 'shop', selector, ...FUTURE, reason: 'r' }] as const,
        ['PUT', '/v1/slos/shop', { name: 'Wide', selector, target: 99 }] as const,
        ['PUT', '/v1/status-pages/shop', pageOf('shop', selector)] as const,
        ...asFile({ slos: [{ name: 'Wide', selector, target: 99 }] }),
        ['PUT', '/v1/slas/shop', { name: 'Wide', selector }] as const,
        ...asFile({ slas: [{ name: 'Wide', selector }] }),
        ...asFile({ maintenance: [{ id: 'wide', selector, ...FUTURE, reason: 'r' }] }),
        ...asFile({ statusPages: [pageOf('wide', selector)] }),
      ],
    ),
    ['PUT', '/v1/status-pages/zebra', pageOf('zebra', PAY)],
    ['PUT', '/v1/status-pages/shop', { ...pageOf('shop', PAY), updates: { channel: 'zebra' } }],
    ['PUT', '/v1/status-pages/shop', { ...pageOf('shop', PAY), domain: 'status.example.com' }],
    [
      'POST',
      '/v1/apply',
      { monitors: [], statusPages: [{ ...pageOf('shop', PAY), domain: 'status.example.com' }] },
    ],
    ...asFile({ statusPages: [pageOf('zebra', PAY)] }),
    ...asFile({ slos: [{ id: 'zebra', name: 'Mine', selector: PAY, target: 99 }] }),
    ...asFile({ maintenance: [{ id: 'zebra', selector: PAY, ...FUTURE, reason: 'r' }] }),
    ...asFile({ routing: { notify: ['shop'] } }),
    ...asFile({ channels: [{ id: 'shop', type: 'webhook', url: url }] }),
    ...asFile({ owner: 'ops', prune: true }),
    ['POST', '/v1/tokens', { name: 'more', scopes: ['read'] }],
    ['PUT', '/v1/teams/pay', { selector: { groups: ['*'] } }],
    ['POST', '/v1/users', { email: 'x@example.com', roles: [{ role: 'viewer' }] }],
    [
      'POST',
      '/v1/users',
      { email: 'x@example.com', roles: [{ role: 'viewer', team: 'zebra-team' }] },
    ],
  ] as const;
