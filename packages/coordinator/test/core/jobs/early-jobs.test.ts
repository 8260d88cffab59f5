/** Healthy monitors' jobs leave before their ticks, but only to agents that wait for them. */
import { AGENT_ABILITIES, parseTimestamp, type Job } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { isTick } from '../../../src/core/rounds/schedule.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork(
  ['eu-1', 'eu-2'].map((agent) => ({ agent, region: 'eu', group: 'a' })),
);
await network.start({ serverRequestsPerSecond: Infinity });

const [current, other] = [network.agent('eu-1'), network.agent('eu-2')];
let laterChecks = [...AGENT_ABILITIES];
const beat = () => Promise.all([current.beat(), other.beat({ laterChecks })]);
const beating = setInterval(() => void beat().catch(() => undefined), 500);
afterAll(() => clearInterval(beating));

test('early jobs are dated at their ticks and shared out, until an older agent is heard', async () => {
  const jobs: (Job & { agent: string })[] = [];
  const monitors = Array.from({ length: 30 }, (_, i) => {
    const id = `${i}-site`;
    network.behave(id, (job, { keys: { agent } }) => {
      jobs.push({ ...job, agent });
      return 'up';
    });
    return { id, name: id, url: `https://192.0.2.${i + 1}/`, interval: '10s', quorum: 'any' };
  });
  expect(await network.api.call('POST', '/v1/apply', { body: { monitors } })).toMatchObject({
    status: 200,
  });
  const listEarly = () => jobs.filter(({ leadMs }) => leadMs !== undefined);
  await until(
    'early jobs at both agents',
    () => new Set(listEarly().map(({ agent }) => agent)).size === 2,
  );
  for (const { monitor: id, issuedAt } of listEarly())
    expect(isTick({ id, intervalMs: 10_000 }, parseTimestamp(issuedAt))).toBe(true);

  laterChecks = laterChecks.filter((one) => one !== 'job-lead');
  await beat();
  await Promise.all(network.agents.map(({ bus }) => bus.flush()));
  jobs.length = 0;
  await until('more jobs', () => jobs.length >= 6);
  expect(listEarly()).toEqual([]);
});
