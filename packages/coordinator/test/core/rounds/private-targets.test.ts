/** Regions that are added to a server with its own agent, and targets that only that agent reaches. */
import { ONE_OFF, type Failure, type Vote } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork(
  ['eu', 'local', 'us'].map((region) => ({ agent: `${region}-1`, region, group: region })),
);
await network.start();

const FORBIDDEN: Failure = { class: 'blocked_target', attribution: 'self', detail: 'private' };
const NO_NAME: Failure = { class: 'dns_nxdomain', attribution: 'resolver', detail: 'no such name' };

const TIMEOUT: Failure = { class: 'connect_timeout', attribution: 'target', detail: 'no answer' };

function behave(id: string, outcome: Vote, failure: Failure, address: string): void {
  const response = { ...emptyObservation(), address, addresses: [address] };
  network.behave(id, (job, agent) => {
    const seen = job.region === 'local' ? { response } : { outcome, failure };
    const results = [agent.resultOf(job, seen)];
    if (job.unrecorded === true) return results;
    agent.publish(agent.seal(results).message, job.shard);
    return null;
  });
}

async function watch(
  id: string,
  url: string,
  outcome: Vote,
  failure: Failure,
  address = '192.168.1.10',
): Promise<void> {
  behave(id, outcome, failure, address);
  const quick = { interval: '2s', timeout: '1s', confirm: { rounds: 1, after: '0s' } };
  const created = await network.api.call('POST', '/v1/monitors', { body: { id, url, ...quick } });
  expect(created.status, created.text).toBe(201);
}

const shown = async (id: string) => (await network.api.call('GET', `/v1/monitors/${id}`)).body;

const incidents = async (id: string) =>
  ((await network.api.call('GET', `/v1/incidents?monitor=${id}`)).body as { data: object[] }).data;

test.each([
  ['address', 'http://192.168.1.10/', 'abstain', FORBIDDEN],
  ['name', 'http://nas.lan/', 'down', NO_NAME],
  ['unlisted-name', 'http://nas.example.com/', 'down', NO_NAME],
  ['wildcard-name', 'http://wiki.example.com/', 'down', TIMEOUT],
] as const)('a private %s is decided by the own agent alone', async (id, url, outcome, failure) => {
  await watch(id, url, outcome, failure);
  await expect.poll(() => shown(id)).toMatchObject({ verdict: 'up', unconfirmed: true });
  expect(await incidents(id)).toEqual([]);
  // The others are silent now, which must not matter.
  network.vote(id, { local: 'down' });
  const incident = await until('an incident', async () => (await incidents(id))[0]);
  expect(incident).toMatchObject({ regions: ['local'] });
});

test('a public name that the others cannot resolve is an outage', async () => {
  await watch('public', 'https://shop.example.com/', 'down', NO_NAME, '93.184.215.14');
  const incident = await until('an incident', async () => (await incidents('public'))[0]);
  expect(incident).toMatchObject({ regions: ['eu', 'local', 'us'] });
});

test.each([
  ['192.168.1.10', 'abstain', FORBIDDEN, { verdict: 'up', required: 1, abstained: ['eu', 'us'] }],
  ['192.168.1.10', 'down', NO_NAME, { verdict: 'up', required: 1, down: [] }],
  ['93.184.215.14', 'down', NO_NAME, { verdict: 'down', required: 2, up: ['local'] }],
] as const)(
  'a single check of a name at %s, where the others %s',
  async (address, outcome, failure, verdict) => {
    behave(ONE_OFF, outcome, failure, address);
    const body = { url: 'http://nas.example.com/', timeout: '30s' };
    const { text } = await network.api.call('POST', '/v1/checks', { body });
    expect(JSON.parse(text.trim().split('\n').at(-1)!)).toMatchObject(verdict);
  },
);
