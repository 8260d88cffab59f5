/** A team's routing rule gets no alert of another team. */
import type { RoutingInput } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { confineRoutes } from '../../../src/platform/teams/index.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const receiver = await startReceiver();
afterAll(() => receiver.close());
const put = (path: string, body: object) => callOk(network.api, 'PUT', path, body);

beforeAll(async () => {
  for (const id of ['payments', 'search', 'ops'])
    await put(`/v1/channels/${id}`, { id, type: 'webhook', url: `${receiver.url}/${id}` });
  for (const id of ['payments', 'search'])
    await put(`/v1/teams/${id}`, { selector: { labels: { team: id } }, channels: [id] });
});

const BY_LABEL = { match: { labels: { app: 'pay' } }, notify: ['payments'] };
const BY_TEAM = { match: { labels: { team: 'search' } }, notify: ['search'] };
let count = 0;

test.each<[string, RoutingInput, string | null, string[]]>([
  ['its own monitor', { routes: [BY_LABEL, BY_TEAM] }, 'payments', ['payments']],
  ['a monitor of no team', { routes: [BY_LABEL, BY_TEAM] }, null, ['ops', 'payments']],
  ['another team’s monitor', { routes: [BY_LABEL, BY_TEAM] }, 'search', ['search']],
  ['a rule below it', { routes: [{ ...BY_LABEL, routes: [BY_TEAM] }] }, 'search', ['search']],
  ['a shared channel', { routes: [{ ...BY_LABEL, notify: ['ops'] }] }, 'search', ['ops']],
  ['a default with all channels', { notify: ['channels:all'] }, 'search', ['ops', 'search']],
])('a rule on a label, with %s', async (_what, routing, team, expected) => {
  await put('/v1/routing', { ...routing, groupInterval: '0s' });
  const id = `monitor-${(count += 1)}`;
  await network.watch(id, { labels: { app: 'pay', ...(team && { team }) } });
  const before = receiver.messages.length;
  await network.trigger(id, 'down');
  const incident = await network.api.incidentOf(id, 'open');
  await until('the messages', async () => {
    const waiting = await network.sql.count('outbox', 'delivered_at is null');
    return waiting === 0 && JSON.stringify(receiver.messages).includes(incident.id);
  });
  const paths = receiver.messages.slice(before).map(({ path }) => path.replace('/hook/', ''));
  expect([...new Set(paths)].toSorted()).toEqual(expected);
});

test.each([
  ['only in a team', true, BY_LABEL.match, ['payments']],
  ['for everything too', false, BY_LABEL.match, undefined],
  [
    'only in a team, and a notice by its name',
    true,
    { monitors: ['notice:clock.wrong'] },
    undefined,
  ],
])('a rule with a person who has a role %s', async (_what, isLimited, match, forTeams) => {
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const tree = { routes: [{ match, notify: ['person:ada@example.com'] }] };
  const { routes } = await confineRoutes(database, tree, () => [
    { teams: ['payments'], isLimited },
  ]);
  expect(routes![0]!.match).toEqual({ ...match, forTeams });
});
