/** An agent gets no job that it would refuse or misjudge, and one from before the previous release gets none. */
import {
  AGENT_ABILITIES,
  checkKindOf,
  type Keepalive,
  type NoticeResource,
} from '@trustmonitor/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork(
  [
    { agent: 'eu-1', region: 'eu', group: 'a' },
    { agent: 'us-1', region: 'us', group: 'b' },
  ],
  { movesClock: true },
);
await network.start();
const [current, other] = [network.agent('eu-1'), network.agent('us-1')];

/** As if the previous release could not check Redis. */
const [NEW_ABILITY = '', ...EARLIER] = AGENT_ABILITIES;
const REDIS = { url: 'redis://cache.example' };
const kind = checkKindOf((await network.api.create('cache', { ...REDIS, enabled: false })).check);
kind.abilitiesOf = () => [NEW_ABILITY];
afterAll(() => Reflect.deleteProperty(kind, 'abilitiesOf'));

let said: Partial<Keepalive> = { laterChecks: EARLIER };
const beat = () => Promise.all([current.beat({ addresses: ['192.0.2.7'] }), other.beat(said)]);
beforeAll(beat);

async function listMembers(id: string, settings: object = {}): Promise<string[]> {
  await beat();
  network.voteAll(id, 'up');
  await network.api.create(id, settings);
  await network.api.verdict(id, 'up');
  const [round] = (await network.api.rounds(id)).data;
  return round!.members.map(({ region }) => region);
}

async function readNotices(): Promise<string[]> {
  await beat();
  const { data } = await network.api.get<{ data: NoticeResource[] }>('/v1/notices?state=open');
  return data.flatMap(({ subject, detail }) => (subject === 'outdated agents' ? detail : []));
}

test('an agent of the previous release is left out only of checks that it cannot run', async () => {
  expect(await listMembers('plain')).toEqual(['eu', 'us']);
  expect(await listMembers('redis', REDIS)).toEqual(['eu']);
  expect(other.lastJob('redis')).toBeNull();
  expect(await network.api.create('there', { ...REDIS, regions: ['us'] })).toMatchObject({
    unable: expect.stringContaining('trustmonitor agents upgrade'),
  });
  expect(await beat()).toMatchObject([{ drained: false }, { drained: false }]);
});

test("the API lists an agent's addresses", async () => {
  const { body } = await network.api.call('GET', '/v1/agents/eu-1');
  expect(body).toMatchObject({ addresses: ['192.0.2.7'] });
});

test('after a restart, a check waits to hear who can run it, and does not lose its verdict', async () => {
  await beat();
  await network.stored();
  await network.restart();
  network.voteAll('early', 'up');
  network.voteAll('usual', 'up');
  await network.api.create('early', { ...REDIS, interval: '30s', timeout: '20s' });
  await network.api.create('usual', {});
  await network.api.verdict('usual', 'up');
  await beat();
  await network.api.verdict('early', 'up');
  const { data } = await network.api.rounds('early');
  expect(data.filter(({ votes }) => votes.length === 0)).toEqual([]);
});

test('an older agent gets no jobs, and raises a notice until it is upgraded', async () => {
  await network.api.pauseAll();
  for (const drained of [false, true]) {
    said = { version: '0.10.0+49c880fe', drained };
    expect(await beat()).toMatchObject([{ drained: false }, { drained: true }]);
    expect(await listMembers(`drained-${drained}`)).toEqual(['eu']);
    expect(other.lastJob(`drained-${drained}`)).toBeNull();
  }
  expect(await network.fastForwardUntil('the notice', async () => (await readNotices())[0])).toBe(
    'Agents older than 0.11.0 get no checks: us-1. Run `trustmonitor agents upgrade`',
  );

  said = { version: '0.11.0+f3ac53c2' };
  expect(await listMembers('upgraded')).toEqual(['eu', 'us']);
  await network.fastForwardUntil('its end', async () => (await readNotices()).length === 0);
});
