/** One or all regions lose outbound connectivity. Canaries detect it and prevent false alerts. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { startFaultProxy, type FaultProxy, type Toxics } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { showLogsOnFailure } from '../support/network.ts';
import { expectInvariants, footprint, type Footprint } from './support/invariants.ts';
import { promisedMs } from './support/scale.ts';
import { UP } from './support/truth.ts';
import { REGIONS, incidentOf, startWorld, verdict, watch, votesOf } from './support/world.ts';

const BLACK_HOLE: Toxics = { timeout: { timeoutMs: 0 } };

/** Each region's canary is the same external target, reached through a separate proxy. */
const outside = await startHttpTarget();
const ways = new Map<string, FaultProxy>();
for (const region of REGIONS) ways.set(region, await startFaultProxy(outside));
const world = await startWorld({
  env: (name) => {
    const way = ways.get(name);
    return way === undefined ? {} : { TM_CANARIES: way.through(outside.url) };
  },
});
afterAll(async () => {
  await Promise.all([...ways.values()].map((way) => way.close()));
  await outside.close();
});
const { network, truth, receiver, sql } = world;

await watch(world, 'steady', { mode: 'all' });
await watch(world, 'failing');
let before: Footprint;
beforeEach(async () => {
  showLogsOnFailure(network, REGIONS);
  before = await footprint(world);
});

test('fault 7: outbound traffic of one region is black-holed', async () => {
  const since = Date.now();
  ways.get('eu-west')!.inject(BLACK_HOLE);
  truth.set('steady', { is: 'hanging', regions: ['eu-west'] });
  await until('it to abstain', async () =>
    (await votesOf(world, 'steady', 'eu-west', since)).includes('abstain') ? true : null,
  );
  expect(await votesOf(world, 'steady', 'eu-west', since)).not.toContain('down');
  await verdict(world, 'steady', 'up');
  // The other two regions still reach a quorum. An error response would also count in the third, since it got there.
  truth.set('failing', { is: 'hanging' });
  const incident = await incidentOf(world, 'failing', 'open');
  expect(incident.regionsDown).toEqual(['ap-south', 'us-east']);
  ways.get('eu-west')!.heal();
  truth.set('steady', UP);
  truth.set('failing', UP);
  await verdict(world, 'failing', 'up');
  await expectInvariants(world, 'fault 7', before);
});

test('fault 9: all agents lose their network', async () => {
  const incidents = await sql.count('incident');
  // The single notification reports either the effect or the cause, whichever is confirmed first.
  const selfAlerts = () =>
    receiver.received.filter(
      ({ body: { type, topic } }) =>
        type === 'monitoring.unknown' ||
        (type === 'monitoring.failing' && topic === 'selfcheck.failing'),
    );
  const alertsBefore = selfAlerts().length;
  for (const way of ways.values()) way.inject(BLACK_HOLE);
  for (const id of truth.monitors) truth.set(id, { is: 'hanging', regions: REGIONS });
  await verdict(world, 'steady', 'unknown', promisedMs(60_000));
  await verdict(world, 'failing', 'unknown', promisedMs(60_000));
  await until(
    'the self-alert',
    () => (selfAlerts().length > alertsBefore ? true : null),
    promisedMs(60_000),
  );
  for (const way of ways.values()) way.heal();
  for (const id of truth.monitors) truth.set(id, UP);
  await verdict(world, 'steady', 'up', promisedMs(60_000));
  await verdict(world, 'failing', 'up', promisedMs(60_000));
  expect(await sql.count('incident')).toBe(incidents);
  expect(selfAlerts()).toHaveLength(alertsBefore + 1);
  await expectInvariants(world, 'fault 9', before);
});
