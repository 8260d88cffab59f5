/** Regions and agents that operators take out for planned work, on two real coordinators. */
import { ONE_OFF, type AgentResource, type RegionResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, test } from 'vitest';
import { THREE, testNetwork } from '../../support/network.ts';
import { expectVerified } from '../../support/verify.ts';

const network = await testNetwork([...THREE, { agent: 'eu-2', region: 'eu', group: 'group-eu' }]);
await network.start();
const other = network.api;
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const regionOf = (name: string) => api.get<RegionResource>(`/v1/regions/${name}`);
const agentOf = (name: string) => api.get<AgentResource>(`/v1/agents/${name}`);
const drain = (path: string, body: object = {}) => api.call('PUT', `${path}/drain`, { body });
const undrain = (path: string) => api.call('DELETE', `${path}/drain`);

/** Waits until the voters of the monitor's latest round match. */
const roundWith = (monitor: string, matches: (voters: string[]) => boolean) =>
  until(`a round of ${monitor}`, async () => {
    const [newest] = (await api.rounds(monitor)).data;
    return newest !== undefined && matches(newest.votes.map(({ region }) => region)) && newest;
  });

/** Other coordinators see a drain at their next poll. */
const knownElsewhere = (region: string, isDrained: boolean) =>
  until(`${region} to be known everywhere`, async () => {
    const { text } = await other.call('GET', '/metrics');
    return text.includes(`trustmonitor_region_drained{region="${region}"} ${Number(isDrained)}`);
  });

test('draining a region during an incident raises no notice, and it can vote again', async () => {
  network.voteAll('shop', 'up');
  await api.create('shop');
  await api.verdict('shop', 'up');
  network.voteAll('shop', 'down');
  const { id } = await api.incidentOf('shop', 'open');
  expect(await drain('/v1/regions/eu', { reason: 'new disks' })).toMatchObject({
    status: 200,
    body: { by: 'admin', reason: 'new disks' },
  });
  await knownElsewhere('eu', true);

  // It gets no jobs, and k is unchanged.
  network.vote('shop', { ap: 'down', us: 'down', eu: 'up' });
  const round = await roundWith('shop', (voters) => voters.toSorted().join() === 'ap,us');
  expect(round).toMatchObject({ verdict: 'down', required: 2 });
  expect(round.members.map(({ region }) => region)).toEqual(['ap', 'eu', 'us']);
  expect(await regionOf('eu')).toMatchObject({ drain: { reason: 'new disks' }, quarantine: null });
  expect((await agentOf('eu-2')).regionDrained).toBe(true);
  expect((await api.get<{ regions: object }>('/v1/status')).regions).toMatchObject({ drained: 1 });

  // Draining another region needs force, and leaves no quorum.
  expect(await drain('/v1/regions/us')).toMatchObject({
    status: 409,
    body: {
      code: 'drain.too_few',
      detail:
        'without us 1 monitor could not be judged: shop needs 2 independent regions and would have 1',
    },
  });
  expect((await regionOf('us')).drain).toBeNull();
  expect((await drain('/v1/regions/us', { force: true })).status).toBe(200);
  await api.verdict('shop', 'unknown');
  expect((await undrain('/v1/regions/us')).status).toBe(204);
  await api.verdict('shop', 'down');
  expect((await api.incidents('shop')).data).toMatchObject([{ id, state: 'open' }]);

  expect((await undrain('/v1/regions/eu')).status).toBe(204);
  await knownElsewhere('eu', false);
  network.voteAll('shop', 'up');
  await roundWith('shop', (voters) => voters.includes('eu'));
  await api.incidentOf('shop', 'resolved');
  await expectVerified(network, id);
  expect(await sql.count('quarantine', 'since is not null or withheld_at is not null')).toBe(0);
  expect(await sql.count('notice', `topic like 'region.%'`)).toBe(0);
  for (const action of ['region.drained', 'region.undrained']) {
    expect(await sql.count('audit', 'subject = $1 and action = $2', ['eu', action])).toBe(1);
    const about = JSON.stringify([{ type: action, region: 'eu', by: 'admin' }]);
    expect(await sql.count('event', 'events @> $1::jsonb', [about])).toBe(1);
  }
});

test('an agent learns of its drain with its next keepalive, and its region keeps one agent', async () => {
  const [first, second] = [network.agent('eu-1'), network.agent('eu-2')];
  const markSeen = (agent: string) =>
    sql.rows(
      `insert into agent_status (agent, region, version, started_at, last_seen_at, spooled_batches)
       values ($1, 'eu', '1', now(), now(), 0)
       on conflict (agent) do update set last_seen_at = now()`,
      [agent],
    );
  await markSeen('eu-1');
  expect((await first.beat()).drained).toBe(false);
  const alone = await drain('/v1/agents/eu-1');
  expect(alone).toMatchObject({ status: 409, body: { code: 'drain.too_few' } });
  expect(alone.text).toContain('Drain the region eu instead');
  await markSeen('eu-2');
  expect((await drain('/v1/agents/eu-1', { reason: 'reboot' })).status).toBe(200);
  await until('the agent to learn of it', async () => (await first.beat()).drained === true);
  expect((await second.beat()).drained).toBe(false);
  expect((await agentOf('eu-1')).drain).toMatchObject({ reason: 'reboot', confirmed: false });
  await first.beat({ drained: true });
  await until('its confirmation', async () => (await agentOf('eu-1')).drain?.confirmed === true);
  // The last active agent cannot be drained unless its region is.
  await markSeen('eu-2');
  expect((await drain('/v1/agents/eu-2')).status).toBe(409);
  expect((await undrain('/v1/agents/eu-1')).status).toBe(204);
  expect((await agentOf('eu-1')).drain).toBeNull();
  await until('the agent to learn of it', async () => (await first.beat()).drained === false);
  for (const action of ['agent.drained', 'agent.undrained']) {
    expect(await sql.count('audit', 'subject = $1 and action = $2', ['eu-1', action])).toBe(1);
  }
});

test('a one-off check skips a drained region, unless it names it', async () => {
  expect((await drain('/v1/regions/ap', { force: true })).status).toBe(200);
  network.voteAll(ONE_OFF, 'up');
  const checked = async (regions?: string[]) =>
    (await api.call('POST', '/v1/checks', { body: { url: 'https://a.example/', regions } })).text;
  expect(await checked()).toContain('"abstained":["ap"]');
  expect(await checked(['ap', 'us'])).toContain('"abstained":[]');
});
