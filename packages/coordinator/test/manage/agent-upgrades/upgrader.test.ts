/** An upgrade over the broker, with scripted agents that restart when they are asked to. */
import { onUpgradeRequest } from '@trustmonitor/bus';
import {
  ONE_OFF,
  formatTimestamp,
  type AgentResource,
  type AgentUpgradeResource,
  type Keepalive,
} from '@trustmonitor/protocol';
import { afterAll, expect, test, vi } from 'vitest';
import { AgentUpgrader } from '../../../src/manage/agent-upgrades/upgrader.ts';
import { UNATTENDED_AFTER_MS } from '../../../src/manage/agent-upgrades/upgrade.ts';
import { COORDINATOR_VERSION } from '../../../src/platform/runtime/version.ts';
import { THREE, testNetwork } from '../../support/network.ts';

const network = await testNetwork(THREE, { movesClock: true });
const started = vi.spyOn(AgentUpgrader.prototype, 'start');
afterAll(() => started.mockRestore());
await network.start();
const { api } = network;
const PATH = '/v1/agent-upgrade';
const diagnostics = { selfTests: [], warnings: [], installation: { autoUpgrade: true } };
const read = () => api.get<AgentUpgradeResource>(PATH);
const asked = new Set<string>();

for (const agent of network.agents) {
  const usual = agent.beatOf.bind(agent);
  // Too old for jobs, and so told to drain.
  let own: Partial<Keepalive> = { startedAt: usual().startedAt, version: '0.10.0', drained: true };
  vi.spyOn(agent, 'beatOf').mockImplementation((changes) => usual({ ...own, ...changes }));
  const restart = ({ startedAt }: Pick<Keepalive, 'startedAt'>): void => {
    if (startedAt !== own.startedAt) return;
    asked.add(agent.keys.agent);
    own = { startedAt: formatTimestamp(Date.now()), version: COORDINATOR_VERSION };
  };
  onUpgradeRequest(agent.bus, agent.keys.agent, restart, () => undefined);
  await agent.beat({ diagnostics });
}

test('an agent keeps its diagnostics between reports, and has each address once', async () => {
  await network.agent('eu-1').beat({ addresses: ['::ffff:192.0.2.1', '192.0.2.1', '2001:db8::1'] });
  expect(await api.get<AgentResource>('/v1/agents/eu-1')).toMatchObject({
    diagnostics,
    addresses: ['192.0.2.1', '2001:db8::1'],
  });
});

test('it halts at the first agent that is back but does not vote', async () => {
  network.vote(ONE_OFF, { ap: 'down', us: 'down' });
  const start = async (body: object) => (await api.call('POST', PATH, { body })).status;
  await network.fastForwardUnstored(1_000);
  expect([await start({ agents: ['nobody'] }), await start({ dryRun: true })]).toEqual([404, 200]);
  expect((await read()).state).toBe('not_started');
  expect([await start({}), await start({ agents: ['us-1'] })]).toEqual([200, 412]);
  while ((await read()).state === 'running') await network.fastForwardUnstored(2_000);
  expect((await read()).steps.map(({ state }) => state)).toEqual(['upgraded', 'failed', 'waiting']);
  expect([...asked]).toEqual(['ap-1', 'eu-1']);
  expect(await network.sql.count('audit', "action = 'agent_upgrade.halted'")).toBe(1);

  await api.call('DELETE', PATH);
  expect((await read()).state).toBe('cancelled');
});

/** The state after a run of the same job, an hour from now. */
async function anHourLater(): Promise<string> {
  const running: unknown = started.mock.contexts[0];
  const { deps } = running as {
    deps: ConstructorParameters<typeof AgentUpgrader>[0];
  };
  let aheadMs = 0;
  const upgrader = new AgentUpgrader({ ...deps, clock: () => deps.clock() + aheadMs });
  aheadMs = UNATTENDED_AFTER_MS;
  await upgrader.run();
  return (await read()).state;
}

test('the server starts by itself, but not after a cancellation and a trial, nor without a group', async () => {
  await network.fastForwardUnstored(1_000);
  await api.call('POST', PATH, { body: { agents: ['us-1'] } });
  while ((await read()).state === 'running') await network.fastForwardUnstored(2_000);
  const beatOutdated = () => network.agent('ap-1').beat({ version: '0.0.1', diagnostics });
  await beatOutdated();
  expect(await anHourLater()).toBe('done');

  await network.sql.rows('delete from agent_upgrade');
  await network.fastForward(11_000);
  await beatOutdated();
  expect(await anHourLater()).toBe('not_started');
  await network.fastForwardUnstored(1_000);
  await beatOutdated();
  expect(await anHourLater()).toBe('running');
});
