/** Each coordinator gives its routine jobs to its own part of a region's agents, so that they sign few batches. */
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { choosePreferredAgent } from '../../../src/core/agents/preferred-agent.ts';
import { findPart } from '../../../src/platform/leases/plan.ts';
import { testNetwork } from '../../support/network.ts';

test.each([
  [3, 3],
  [10, 14],
  [10, 2],
  [2, 9],
])('%i coordinators and %i agents have few pairs, and the agents equal loads', (count, size) => {
  const leases = Array.from({ length: 64 }, (_, shard) => {
    return { shard, owner: `c${shard % count}`, epoch: 1, expiresAtMs: 1 };
  });
  const agents = Array.from({ length: size }, (_, i) => `a${i}`);
  const pairs = new Set<string>();
  const loads = new Map<string | null, number>();
  for (const { owner: me, shard } of leases) {
    const part = findPart({ leases, me, live: [], nowMs: 0 });
    for (let turn = 0; turn < 500; turn += 1) {
      const agent = choosePreferredAgent(agents, part, shard * 500 + turn);
      pairs.add(`${me} ${agent}`);
      loads.set(agent, (loads.get(agent) ?? 0) + 1);
    }
  }
  expect(pairs.size).toBeLessThan(count + size);
  expect([...loads.keys()].toSorted()).toEqual(agents.toSorted());
  expect(Math.max(...loads.values()) / Math.min(...loads.values())).toBeLessThan(1.05);
});

test('the broker chooses for a lone coordinator, and for a lone agent', () => {
  expect(choosePreferredAgent(['a', 'b'], { from: 0, to: 1 }, 1)).toBeNull();
  expect(choosePreferredAgent(['a'], { from: 0, to: 0.5 }, 1)).toBeNull();
});

const network = await testNetwork(
  ['eu-1', 'eu-2'].map((agent) => ({ agent, region: 'eu', group: 'a' })),
);
const beating = setInterval(() => {
  for (const agent of network.agents) agent.beat().catch(() => undefined);
}, 500);
afterAll(() => clearInterval(beating));

const routine: { readonly agent: string; readonly sender: unknown }[] = [];

/** For each agent, how many coordinators sent the next routine jobs. */
async function countSenders(): Promise<number[]> {
  routine.length = 0;
  await until('routine jobs', () => routine.length >= 32);
  return network.agents.map(({ keys }) => {
    const own = routine.filter(({ agent }) => agent === keys.agent);
    return new Set(own.map(({ sender }) => sender)).size;
  });
}

test('two agents each work for one of two coordinators', async () => {
  await network.start();
  await network.start();
  for (let i = 0; i < 16; i += 1) {
    network.behave(`m-${i}`, ({ phase, coordinator: sender }, { keys: { agent } }) => {
      if (phase === 'primary') routine.push({ agent, sender });
      return 'up';
    });
    await network.api.create(`m-${i}`, { regions: ['eu'], quorum: 'any', mode: 'rotate' });
  }
  await until('equal shares', async () => {
    const shares = await network.sql.rows<{ n: number }>(
      'select count(*)::int as n from shard group by owner',
    );
    return shares.length === 2 && shares.every(({ n }) => n === 8);
  });
  await expect.poll(countSenders).toEqual([1, 1]);
});
