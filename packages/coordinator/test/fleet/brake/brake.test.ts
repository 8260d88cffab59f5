/** The fleet brake holds incidents until the agents' canaries pass again. */
import type { Job, NoticeResource, Result } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, test } from 'vitest';
import type { HandAgent } from '../../support/hand-agent.ts';
import { testNetwork } from '../../support/network.ts';
import { expectVerified } from '../../support/verify.ts';

const network = await testNetwork();
await network.start();
const { sql } = network;
beforeEach(() => network.showLogsOnFailure());

const FLEET = Array.from({ length: 12 }, (_, i) => `shop-${i}`);

/** The result of an agent whose canaries fail. */
function offline(job: Job, agent: HandAgent): Result[] {
  const failure = { class: 'agent_offline', attribution: 'self', detail: 'no canary' } as const;
  return [agent.resultOf(job, { outcome: 'abstain', failure })];
}

async function notices(state: 'open' | 'ended'): Promise<NoticeResource[]> {
  const answer = await network.api.get<{ data: NoticeResource[] }>(`/v1/notices?state=${state}`);
  return answer.data.filter(({ topic }) => topic === 'fleet.held');
}

const opened = () => sql.count('incident');
const heldGauge = async (): Promise<boolean> => {
  const { text } = await network.api.call('GET', '/metrics');
  return text.includes('\ntrustmonitor_fleet_held 1\n');
};

test('a fleet-wide failure opens incidents only after canaries pass a recheck', async () => {
  let world: 'up' | 'blind' | 'down' = 'up';
  for (const id of FLEET) {
    network.behave(id, (job, agent) => {
      if (world === 'blind' && job.recheckCanaries === true) return offline(job, agent);
      return world === 'up' ? 'up' : 'down';
    });
  }
  // Every monitor has failed once before the first of them could be confirmed.
  const confirm = { rounds: 2, after: '8s' };
  // A busy machine cannot answer 36 jobs every second.
  const settings = { confirm, interval: '3s', timeout: '2s' };
  await Promise.all(FLEET.map((id) => network.api.create(id, settings)));
  await Promise.all(FLEET.map((id) => network.api.verdict(id, 'up')));

  world = 'blind';
  await until('a notice', async () => (await notices('open')).length > 0);
  expect(await heldGauge()).toBe(true);
  await Promise.all(FLEET.map((id) => network.api.verdict(id, 'unknown')));
  expect(await opened()).toBe(0);
  const [notice] = await notices('open');
  expect(notice).toMatchObject({ told: true, detail: expect.stringContaining('of 12 monitors') });

  world = 'up';
  // The notice stays open for at least ten minutes.
  await sql.rows(`update notice set began_at = began_at - interval '10 minutes'`);
  await until('it is over', async () => (await notices('ended')).length > 0);
  expect(await opened()).toBe(0);
  expect(await heldGauge()).toBe(false);
  expect(await sql.count('notice', `topic = 'fleet.held'`)).toBe(1);

  await Promise.all(FLEET.map((id) => network.api.verdict(id, 'up')));
  world = 'down';
  const incidents = await Promise.all(FLEET.map((id) => network.api.incidentOf(id, 'open')));
  for (const { id, monitor } of incidents) {
    // An undecided round neither counts nor ends a streak.
    const data = (await network.api.rounds(monitor)).data.filter(
      (one) => one.verdict !== 'unknown',
    );
    const failed = data.findIndex(({ verdict }) => verdict !== 'down');
    const confirmed = data.findIndex((round) => round.id === id);
    // The policy needs two rounds, and the brake adds one.
    expect(failed - confirmed).toBeGreaterThanOrEqual(3);
  }
  await expectVerified(network, incidents[0]!.id);
});
