/** From votes to verdicts: who counts, how often, and for what. */
import { formatTimestamp, makeUuid7, type Job } from '@trustmonitor/protocol';
import { randomBytes } from 'node:crypto';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { expectVerified } from '../../support/verify.ts';

/** Four regions; `eu` and `eu-b` are of one provider. */
const network = await testNetwork([
  { agent: 'ap-1', region: 'ap', group: 'c' },
  { agent: 'eu-1', region: 'eu', group: 'a' },
  { agent: 'eu-b-1', region: 'eu-b', group: 'a' },
  { agent: 'us-1', region: 'us', group: 'b' },
]);
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const THREE = { regions: ['ap', 'eu', 'us'] };

/** How a monitor's first incident shows, after everybody saw it up once. */
async function afterUp(id: string, settings: Record<string, unknown> = {}): Promise<void> {
  network.voteAll(id, 'up');
  await api.create(id, { ...THREE, ...settings });
  await api.verdict(id, 'up');
}

const roundsOf = async (id: string) => (await api.rounds(id)).data;

/** The first result of a round that an agent sent, as it is stored. */
const storedResult = (round: string, agent: string) =>
  until(`a result of ${agent} in ${round}`, async () => {
    const [row] = await sql.rows<{ counted: boolean; n: number }>(
      `select bool_or(counted) as counted, count(*)::int as n from any_result
        where round = $1 and agent = $2 having count(*) > 0`,
      [round, agent],
    );
    return row;
  });

describe.concurrent('quorum', () => {
  test('majority: two of three downs are an incident, which is resolved by two ups', async () => {
    await afterUp('majority');
    network.vote('majority', { eu: 'down', us: 'down', ap: 'up' });
    const incident = await api.incidentOf('majority', 'open');
    expect(incident).toMatchObject({ kind: 'down', regionsDown: ['eu', 'us'] });
    expect(incident.reason).toContain('got 503');
    await expectVerified(network, incident.id);
    network.vote('majority', { eu: 'up', us: 'up', ap: 'down' });
    // One still sees it down: no longer down, but partial.
    await api.verdict('majority', 'partial');
    network.voteAll('majority', 'up');
    expect((await api.incidentOf('majority', 'resolved')).id).toBe(incident.id);
    const { records } = await api.incident(incident.id);
    expect(records.map(({ step }) => step)).toEqual(['open', 'update', 'resolve']);
    await expectVerified(network, incident.id);
  });

  test('all: two of three downs are partial, three are down', async () => {
    await afterUp('all', { quorum: 'all' });
    network.vote('all', { eu: 'down', us: 'down', ap: 'up' });
    await api.verdict('all', 'partial');
    expect((await api.incidents('all')).data).toEqual([]);
    network.voteAll('all', 'down');
    await expectVerified(network, (await api.incidentOf('all', 'open')).id);
  });

  test('any: one down is enough', async () => {
    await afterUp('any', { quorum: 'any' });
    network.vote('any', { eu: 'down', us: 'up', ap: 'up' });
    const incident = await api.incidentOf('any', 'open');
    expect(incident.kind).toBe('down');
    await expectVerified(network, incident.id);
  });

  test('partial opens an incident only where the monitor asks for it', async () => {
    await afterUp('partial', { partial: 'incident' });
    network.vote('partial', { eu: 'up', us: 'down', ap: 'up' });
    const incident = await api.incidentOf('partial', 'open');
    expect(incident).toMatchObject({ kind: 'partial', verdict: 'partial', regionsDown: ['us'] });
    await expectVerified(network, incident.id);
  });

  test('two regions in one group have one vote', async () => {
    const settings = { regions: ['eu', 'eu-b', 'us', 'ap'], quorum: '2' };
    await afterUp('groups', settings);
    network.vote('groups', { eu: 'down', 'eu-b': 'down', us: 'up', ap: 'up' });
    await api.verdict('groups', 'partial');
    const partial = (await roundsOf('groups')).find(({ verdict }) => verdict === 'partial');
    expect(partial?.required).toBe(2);
    expect((await api.incidents('groups')).data).toEqual([]);
    network.vote('groups', { eu: 'down', 'eu-b': 'down', us: 'down', ap: 'up' });
    expect((await api.incidentOf('groups', 'open')).kind).toBe('down');
  });

  test('one region alone decides, and is marked as unconfirmed', async () => {
    await afterUp('alone', { regions: ['eu'] });
    expect(await api.monitor('alone')).toMatchObject({ unconfirmed: true });
    network.voteAll('alone', 'down');
    await expectVerified(network, (await api.incidentOf('alone', 'open')).id);
  });
});

// One after the other: each changes what the same agent says of itself.
describe('membership', () => {
  /** What an agent says counts only while its keepalives go on. */
  async function keepSaying(abilities: object): Promise<void> {
    const say = () => network.agent('eu-1').beat(abilities);
    await say();
    const timer = setInterval(() => void say().catch(() => undefined), 1_000);
    onTestFinished(() => clearInterval(timer));
  }

  test('a region whose agents cannot run such checks is no member', async () => {
    await keepSaying({ unsupported: ['icmp'] });
    network.voteAll('ping', 'up');
    await api.create('ping', { ...THREE, type: 'icmp', url: undefined, host: '127.0.0.1' });
    await api.verdict('ping', 'up');
    const members = (await roundsOf('ping')).map((round) => round.members.map((one) => one.region));
    expect(new Set(members.map((regions) => regions.join()))).toEqual(new Set(['ap,us']));
  });

  test('a region whose agents lack the plugin is no member', async () => {
    await keepSaying({ plugins: ['redis'] });
    network.voteAll('router', 'up');
    const check = { type: 'plugin', plugin: 'snmp', url: undefined };
    await api.create('router', { ...THREE, ...check });
    await api.verdict('router', 'up');
    const members = (await roundsOf('router')).map(({ members: all }) =>
      all.map((one) => one.region),
    );
    expect(new Set(members.map((regions) => regions.join()))).toEqual(new Set(['ap,us']));
    await api.create('unable', { ...check, regions: ['eu'] });
    expect((await api.monitor('unable')).unable).toContain('No region has the plugin snmp');
  });
});
