/** Which jobs let a repeated failure wait in its agent, and who is told when it must not wait any longer. */
import { AGENT_ABILITIES, type Job } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { testNetwork, THREE } from '../../support/network.ts';

const network = await testNetwork(THREE);
await network.start();

test('a requested round holds nothing', async () => {
  await network.watch('asked', {}, 'down');
  await network.api.verdict('asked', 'down');
  await network.trigger('asked');
  expect(network.agent('eu-1').lastJob('asked')).not.toHaveProperty('holdUnchanged');
});

test('a scheduled round holds until the next is requested, and only agents that can hold are told', async () => {
  await network.agent('eu-1').beat({ laterChecks: [...AGENT_ABILITIES] });
  const jobs: Job[] = [];
  network.behave('shop', (job) => {
    jobs.push(job);
    if (job.holdUnchanged === undefined) return job.endsHold === true ? null : 'down';
    network.coordinator.loop().hasten('shop');
    return null;
  });
  await network.api.create('shop', { interval: '4s', timeout: '2s' });
  const { round } = await until('a hold to end', () => jobs.find(({ endsHold }) => endsHold));
  await Promise.all(network.agents.map(({ bus }) => bus.flush()));
  const ofRound = jobs.filter((job) => job.round === round);
  expect(ofRound[0]).toMatchObject({ shard: 0, holdUnchanged: { forMs: 1_000 } });
  expect(ofRound.filter(({ endsHold }) => endsHold)).toMatchObject([{ region: 'eu' }]);
});
