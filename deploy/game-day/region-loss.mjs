#!/usr/bin/env node
// Region outage: no incident opens, the other regions decide, and the region recovers.
import { runExercise } from './lib/exercise.mjs';

const USAGE = `Region loss: the agents of one region stop responding.

  node deploy/game-day/region-loss.mjs [--region R] [--brief]

Expected: its agents are lost after 10 s, and no incident opens. In the local stack the demo target then
fails, and the other regions open an incident. region.lost is sent within a minute, and the region is
quarantined. After recovery it is on probation for a minute, then votes again.

  --region R         region to break (default: the first)
  --brief            do not wait for region.lost and for quarantine`;

await runExercise(USAGE, async (exercise) => {
  const { get, see, holds, breaks, incidents, noticesOpen, monitor, options } = exercise;
  const agents = (await get('/v1/agents')).data;
  const region = options.region ?? agents[0].region;
  const names = agents.filter((agent) => agent.region === region).map(({ agent }) => agent);
  const stateOf = async (state) =>
    (await get('/v1/agents')).data.filter((one) => one.region === region && one.state === state);

  const back = await breaks(exercise.pausing(names.map((name) => `agent-${name}`)));
  await see(`every agent of ${region} is lost`, 30, async () => {
    return (await stateOf('lost')).length === names.length;
  });
  await holds('no incident has opened', async () => (await incidents()).length === 0);
  await holds(
    `${monitor} is up`,
    async () => (await get(`/v1/monitors/${monitor}`)).verdict === 'up',
  );

  const restore = exercise.isLocal ? await breakTarget(exercise, region) : () => undefined;
  if (!options.brief) {
    await see('region.lost is sent, once', 90, async () => {
      const lost = (await noticesOpen()).filter(({ topic }) => topic === 'region.lost');
      return lost.length === 1 && lost[0].told && lost[0].subject === region;
    });
    await see(`${region} is in quarantine`, 60, async () => {
      return (await get(`/v1/regions/${region}`)).quarantine !== null;
    });
  }

  await back();
  await see(`${region} is connected again`, 30, async () => (await stateOf('lost')).length === 0);
  await restore();
  await see('nothing is open', 60, async () => (await incidents('open')).length === 0);
  await see(`${region} votes again`, 240, async () => {
    return (await get(`/v1/regions/${region}`)).quarantine === null;
  });
});

/** Checks that the remaining regions detect a real outage. Returns a function that ends it. */
async function breakTarget({ breaks, demo, see, incidents }, region) {
  const restore = await breaks(demo({ mode: 'broken', regions: [] }));
  const found = await see('the other regions agree, and an incident opens', 60, async () => {
    return (await incidents('open'))[0];
  });
  if (found.regionsDown.includes(region)) {
    throw new Error(`${region} is offline, but has a vote in ${found.id}`);
  }
  return restore;
}
