#!/usr/bin/env node
// A target slows down: first for one region (no outage), then for all (an outage).
import { runExercise } from './lib/exercise.mjs';

const USAGE = `Latency: checks time out in one region, then everywhere.

  node deploy/game-day/latency.mjs [--region R]

Expected: while one region times out, the others outvote it and no incident opens. When all time out, an
incident opens. It resolves after recovery.

With --break and --restore, slow down one region's network, for example with tc (docs/game-day.md). Its
checks fail, and no incident opens.

  --region R         region to break (default: the first)`;

const ONE_REGION_ROUNDS = 3;

await runExercise(USAGE, async (exercise) => {
  const { get, see, holds, breaks, incidents, monitor, options } = exercise;
  const region = options.region ?? (await get('/v1/agents')).data[0].region;
  const from = new Date().toISOString();
  const seenSlow = async () => {
    const rounds = (await get(`/v1/monitors/${monitor}/rounds?limit=20`)).data;
    return rounds.filter(
      ({ openedAt, votes }) =>
        openedAt > from && votes.some((one) => one.region === region && one.vote !== 'up'),
    );
  };

  const quick = await breaks(exercise.demo({ mode: 'slow', regions: [region] }));
  await see(`${region} times out in ${ONE_REGION_ROUNDS} checks`, 120, async () => {
    return (await seenSlow()).length >= ONE_REGION_ROUNDS;
  });
  await holds('no round was down', async () => {
    return (await seenSlow()).every(({ verdict }) => verdict !== 'down');
  });
  await holds('no incident has opened', async () => (await incidents()).length === 0);
  await quick();
  if (!exercise.isLocal) return;

  const restore = await breaks(exercise.demo({ mode: 'slow', regions: [] }));
  const incident = await see('an incident opens', 90, async () => (await incidents('open'))[0]);
  exercise.say(`                      ${incident.reason}`);
  await restore();
  await see('the incident resolves', 90, async () => (await incidents('resolved')).length === 1);
});
