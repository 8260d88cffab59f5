/**
 * Tests that need a separate network: configured plugins, processes killed during an incident, and
 * retention of raw rows.
 */
// @module-tag scenario
// @module-tag soak
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { applyRetention } from '../../packages/coordinator/src/history/retention/drop-expired.ts';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { DAY_MS } from '../../packages/coordinator/src/platform/store/partitions.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { saidPlugin } from '../support/plugins.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];

const plugin = await saidPlugin();
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
  env: (name, usual) =>
    name === 'eu-west' || name === 'us-east'
      ? { ...usual, TM_PLUGINS_FILE: plugin.file }
      : { ...usual },
});
afterAll(() => plugin.close());
const { api } = network;
const outages = new Outages(network);
beforeEach(() => showLogsOnFailure(network, REGIONS));

describe('a plugin', () => {
  test('runs in the regions that list it, and its exit status sets the verdict', async () => {
    const input = {
      id: 'said',
      name: 'said',
      type: 'plugin',
      plugin: 'said',
      arguments: { port: 5432 },
      // On a busy machine programs take long to start.
      interval: '4s',
      timeout: '4s',
      confirm: { rounds: 2, after: '1s' },
    };
    await plugin.say(0, "SAID OK - 12 clients|clients=12;90;95;0;100 'cache size'=3MB");
    expect((await api.call('POST', '/v1/monitors', input)).status).toBe(201);
    await outages.verdictOf('said', 'up');
    const [round] = (await api.rounds('said')).data;
    expect(round?.members.map(({ region }) => region)).toEqual(['eu-west', 'us-east']);
    const [vote] = (await api.round(round!.id)).results;
    expect(vote?.result).toMatchObject({
      measurements: [
        { name: 'clients', value: '12', unit: '' },
        { name: 'cache size', value: '3145728', unit: 'B' },
      ],
    });

    await plugin.say(1, 'SAID WARNING - 91 clients');
    await outages.verdictOf('said', 'degraded');
    await plugin.say(3, 'SAID UNKNOWN - no idea');
    await outages.verdictOf('said', 'unknown');
    expect((await api.incidents('said')).data).toEqual([]);
    await plugin.say(2, 'SAID CRITICAL - 96 clients');
    const incident = await outages.incidentOf('said', 'open');
    expect(incident.reason).toContain('SAID CRITICAL - 96 clients');
    expect(await outages.verify(await api.evidence(incident.id))).toMatchObject({ code: 0 });
    await api.call('DELETE', '/v1/monitors/said');
  });

  test('is reported as unavailable if no region lists it', async () => {
    const input = { id: 'nobody', name: 'nobody', type: 'plugin', plugin: 'other', interval: '1s' };
    expect((await api.call('POST', '/v1/monitors', input)).status).toBe(201);
    expect((await api.monitor('nobody')).unable).toBe(
      'No region has the plugin other: list it in TM_PLUGINS_FILE of the agents there.',
    );
    await api.call('DELETE', '/v1/monitors/nobody');
  });
});

describe('an agent that is killed', () => {
  test('abstains: two of three still decide, and one of three never does', async () => {
    await using target = await outages.watch('agent-killed');
    await outages.verdictOf('agent-killed', 'up');
    await network.agent('ap-south').end('SIGKILL');
    target.fail('all');
    const incident = await outages.incidentOf('agent-killed', 'open');
    expect(incident.regionsDown).toEqual(['eu-west', 'us-east']);
    expect(incident.regions).toEqual(REGIONS);

    await network.agent('us-east').end('SIGKILL');
    target.fail([]);
    await outages.verdictOf('agent-killed', 'unknown');
    expect((await api.incidents('agent-killed')).data).toMatchObject([{ state: 'open' }]);

    network.startAgent('ap-south');
    network.startAgent('us-east');
    expect((await outages.incidentOf('agent-killed', 'resolved')).id).toBe(incident.id);
  });
});

describe('a coordinator that is killed in the middle of an incident', () => {
  test('resumes the same incident and records its resolution', async () => {
    await using target = await outages.watch('coordinator-killed');
    await outages.verdictOf('coordinator-killed', 'up');
    target.fail('all');
    const incident = await outages.incidentOf('coordinator-killed', 'open');
    await network.coordinator.end('SIGKILL');
    await network.startCoordinator();
    target.fail([]);
    const resolved = await outages.incidentOf('coordinator-killed', 'resolved');
    expect(resolved.id).toBe(incident.id);
    expect((await api.incidents('coordinator-killed')).data).toHaveLength(1);
    expect(await outages.verify(await api.evidence(incident.id))).toMatchObject({ code: 0 });
  });
});

test('evidence still verifies after raw rows and checkpoints expire', async () => {
  const resolved = await until('an incident that is over', async () =>
    (await api.incidents('coordinator-killed')).data.find(({ state }) => state === 'resolved'),
  );
  const database = await openDatabase({ url: network.databaseUrl, poolSize: 1 });
  const heads = async (): Promise<number> =>
    (await database.query<{ n: number }>('select count(*)::int as n from checkpoint')).rows[0]!.n;
  const before = await heads();
  const keep = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
  const dropped = await applyRetention(database, keep, Date.now() + 20 * DAY_MS);
  expect(dropped).toBeGreaterThan(0);
  expect(await heads()).toBeLessThan(before);
  await database.close();
  const passed = await outages.verify(await api.evidence(resolved.id));
  expect(passed.stderr).toMatch(/ok +time\.bracket +between 2/);
  expect(passed.code).toBe(0);
});
