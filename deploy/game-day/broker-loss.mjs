#!/usr/bin/env node
// Broker outage: checks stop, no data is lost, no incident opens, and everything recovers.
import { runExercise } from './lib/exercise.mjs';

const USAGE = `Broker loss: nats-server stops responding.

  node deploy/game-day/broker-loss.mjs

Expected: broker.away opens within a minute, and is sent unless monitoring.unknown was sent just before.
/readyz reports the broker. No incident opens and no monitor is down. After recovery, checks resume and
agents deliver their spooled results.`;

await runExercise(USAGE, async (exercise) => {
  const { get, see, holds, breaks, incidents, noticesOpen, monitor } = exercise;
  const back = await breaks(exercise.pausing(['nats']));
  await see('broker.away is open', 60, async () => {
    return (await noticesOpen()).some(({ topic }) => topic === 'broker.away');
  });
  await holds('no other notice is sent', async () => {
    const others = (await noticesOpen()).filter(
      ({ topic, told }) => told && topic !== 'broker.away',
    );
    if (others.length === 0) return true;
    throw new Error(others.map(({ topic, detail }) => `${topic} (${detail})`).join(', '));
  });
  await see('/readyz fails and reports the broker', 10, async () => {
    return get('/readyz').then(
      () => false,
      (error) => /503.*"broker","ok":false/.test(error.message),
    );
  });
  await holds('no incident has opened', async () => (await incidents()).length === 0);
  await holds(`${monitor} is not down`, async () => {
    return (await get(`/v1/monitors/${monitor}`)).verdict !== 'down';
  });

  await back();
  const from = new Date().toISOString();
  await see('checks resume', 60, async () => {
    const [newest] = (await get(`/v1/monitors/${monitor}/rounds?limit=1`)).data;
    return newest?.openedAt > from && newest.verdict === 'up';
  });
  await see('agents have delivered their results', 60, async () => {
    const agents = (await get('/v1/agents')).data;
    return agents.every(({ state, spooledBatches }) => state === 'alive' && spooledBatches <= 1);
  });
  await holds('no incident has opened', async () => (await incidents()).length === 0);
});
