/** Which jobs let an unchanged result wait in its agent, and who is told when it must not wait any longer. */
import type { Job } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { testNetwork, THREE } from '../../support/network.ts';

const network = await testNetwork(THREE);
await network.start();

test('a requested round holds nothing', async () => {
  await network.watch('asked', {}, 'down');
  await network.api.verdict('asked', 'down');
  await network.trigger('asked');
  expect(network.agent('eu-1').lastJob('asked')).not.toHaveProperty('holdUnchanged');
});

test('a scheduled round holds until the next is requested, and the agents that were heard are told', async () => {
  await network.agent('eu-1').beat();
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

test('only a region that was just heard holds a plain up, and its report asks the other regions', async () => {
  const jobs: Job[] = [];
  const reporter = network.agent('us-1');
  const timer = setInterval(() => void reporter.beat(), 500);
  onTestFinished(() => clearInterval(timer));
  network.behave('blog', (job) => {
    jobs.push(job);
    if (job.overdueAfterMs === undefined) return job.endsHold === true ? null : 'up';
    void reporter.beat({ overdue: [{ monitor: job.monitor, round: job.round }] });
    return null;
  });
  await network.api.create('blog', { mode: 'rotate', interval: '5s', timeout: '4s' });
  const { round } = await until('a hold to end', () => jobs.find(({ endsHold }) => endsHold));
  const listAsked = () => jobs.filter((job) => job.round === round && job.endsHold !== true);
  await until('the other regions', () => listAsked().length === 3);
  expect(listAsked()[0]).toMatchObject({ region: 'us', holdMs: 1_250, overdueAfterMs: 1_750 });
  const others = jobs.filter(({ region }) => region === 'ap');
  expect(others.filter((job) => 'overdueAfterMs' in job || job.holdMs! > 1_000)).toEqual([]);
});
