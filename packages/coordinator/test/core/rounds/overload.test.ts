/** Agents with too little CPU get fewer checks, and no more work for each. */
import { describe, expect, test } from 'vitest';
import { isTick } from '../../../src/core/rounds/schedule.ts';
import { PacedFleet } from '../../support/paced-fleet.ts';

const MINUTE_MS = 60_000;
/** They need 20 checks a second. */
const MONITORS = 600;

function startFleet(regions: readonly string[]) {
  const world = { capacity: (_region: string): number => Infinity, failing: '' };
  const fleet = new PacedFleet({
    regions,
    reply: (monitor) => (monitor === world.failing ? 'down' : 'up'),
    capacity: (region) => world.capacity(region),
  });
  fleet.add(MONITORS);
  fleet.run(2 * MINUTE_MS);
  /** What happens in that time. */
  function measure(forMs: number) {
    const { jobs, undecided } = fleet;
    const first = fleet.closed.length;
    fleet.run(forMs);
    const closed = fleet.closed.slice(first);
    return {
      jobsPerCheck: (fleet.jobs - jobs) / closed.length,
      perSecond: (closed.length * 1_000) / forMs,
      monitors: new Set(closed.map(({ monitor }) => monitor)).size,
      undecided: fleet.undecided - undecided,
      shortage: fleet.scheduler.pacer.capacities.findShortage(fleet.nowMs)?.detail,
    };
  }
  return { fleet, world, measure };
}

describe.each([[['eu']], [['ap', 'eu', 'us']]])('agents of %s with half the CPU', (regions) => {
  test('check every monitor late, page for an outage, and recover', () => {
    const { fleet, world, measure } = startFleet(regions);
    world.capacity = () => 10 / regions.length;
    fleet.run(MINUTE_MS);
    const starved = measure(3 * MINUTE_MS);
    expect(starved).toMatchObject({ monitors: MONITORS, undecided: 0 });
    expect(starved.jobsPerCheck).toBeLessThan(1.1);
    expect(starved.perSecond).toBeGreaterThan(7);
    expect(starved.shortage).toContain(
      `checks are late, because the agents in ${regions.join(', ')}`,
    );

    world.failing = 'site7';
    fleet.run(100_000);
    expect(fleet.opened).toMatchObject([{ monitor: 'site7' }]);

    world.capacity = () => Infinity;
    fleet.run(2.5 * MINUTE_MS);
    const calm = measure(MINUTE_MS);
    expect(calm.perSecond).toBeCloseTo(20, 0);
    expect(calm.shortage).toBeUndefined();
  });
});

test('one overloaded region of three makes no check late', () => {
  const { world, measure } = startFleet(['ap', 'eu', 'us']);
  world.capacity = (region) => (region === 'eu' ? 3 : Infinity);
  const { perSecond, shortage } = measure(2 * MINUTE_MS);
  expect(perSecond).toBeCloseTo(20, 0);
  expect(shortage).toBeUndefined();
});

test('one stall of the agent makes no later check late', () => {
  const { fleet, world, measure } = startFleet(['eu']);
  const sinceMs = fleet.nowMs;
  // One probe takes three seconds of its time.
  const rates = [1 / 3].values();
  world.capacity = () => rates.next().value ?? 200;
  measure(MINUTE_MS);
  const opened = fleet.closed.filter(({ openedAt }) => openedAt > sinceMs);
  const offTick = opened.filter(
    ({ monitor, openedAt }) => !isTick({ id: monitor, intervalMs: 30_000 }, openedAt),
  );
  expect(offTick).toEqual([]);
});
