/** A server's rate limit is learned from its refusals, which never count as failures and never hide one. */
import { createHash } from 'node:crypto';
import { fnv1a } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { STEP } from '../../../src/core/rounds/pacing/limit.ts';
import { limitRate, PacedFleet, type Reply } from '../../support/paced-fleet.ts';

const MINUTE_MS = 60_000;
/** An interval, the confirmation, and the silence before a check that comes alone. */
const USUAL_MS = 30_000 + 5_000 + 5_000;

/** Sites behind nginx's `limit_req` with a burst of five. Those that `broken` selects answer 503. */
function host(regions: readonly string[], sites: number, redirects: number, limit: number) {
  const world = {
    limited: limitRate(limit, limit === Infinity ? limit : 5),
    broken: (_site: number, _atMs: number) => false,
  };
  const reply = (monitor: string, atMs: number): Reply => {
    const passed = limit === Infinity ? 'up' : world.limited(monitor, atMs);
    return world.broken(Number(monitor.slice(4)), atMs) ? 'busy' : passed;
  };
  const fleet = new PacedFleet({ regions, reply, redirects: () => redirects });
  fleet.add(sites);
  return { fleet, world };
}

const readRate = ({ scheduler, nowMs }: PacedFleet) =>
  scheduler.pacer.readRate('site1', nowMs)?.perSecond;
const countRefused = ({ requests }: PacedFleet) =>
  requests.filter(({ reply }) => reply === 'busy').length;
const listVerdicts = ({ scheduler }: PacedFleet) =>
  new Set([...scheduler.all()].map(({ state }) => state.verdict));
const listNames = (events: readonly { monitor: string }[]) =>
  new Set(events.map(({ monitor }) => monitor));

describe.each([
  ['one region', ['eu']],
  ['the own agent and two regions', ['eu', 'local', 'us']],
])('with %s', (_name, regions) => {
  const FITTING = [
    [100, 0, 10],
    [20, 1, 2],
    [20, 0, 1],
    [10, 1, 1],
  ];

  test.each([...FITTING, [100, 2, 10], [100, 2, 2], [100, 2, 1]])(
    '%i sites with %i redirects behind a limit of %i never fail, from the first start on',
    (sites, redirects, limit) => {
      const { fleet } = host(regions, sites, redirects, limit);
      fleet.run(limit < 3 && sites === 100 ? 8 * MINUTE_MS : 3 * MINUTE_MS);
      fleet.restart(MINUTE_MS);
      fleet.run(2 * MINUTE_MS);
      expect(fleet.failures).toEqual([]);
      expect(listVerdicts(fleet)).toEqual(new Set(['up']));
      expect(readRate(fleet)).toBeGreaterThan(limit / 2);
    },
  );

  test.each([...FITTING, [100, 0, Infinity]])(
    'of %i sites with %i redirects behind a limit of %d, one that fails pages on time, and so do all',
    (sites, redirects, limit) => {
      const { fleet, world } = host(regions, sites, redirects, limit);
      fleet.run(150_000);
      world.broken = (site) => site === 7;
      fleet.run(USUAL_MS);
      expect(listNames(fleet.opened)).toEqual(new Set(['site7']));
      fleet.run(MINUTE_MS);
      expect(listNames(fleet.failures)).toEqual(new Set(['site7']));
      world.broken = () => true;
      fleet.run(USUAL_MS);
      expect(fleet.opened).toHaveLength(sites);
      world.broken = () => false;
      fleet.run(limit === Infinity ? USUAL_MS : 4 * MINUTE_MS);
      expect([fleet.opened.length, fleet.resolved.length]).toEqual([sites, sites]);
    },
  );

  test('a site that is broken at the first start is the only one that fails', () => {
    const { fleet, world } = host(regions, 20, 1, 2);
    world.broken = (site) => site === 7;
    fleet.run(MINUTE_MS);
    expect([listNames(fleet.opened), listNames(fleet.failures)]).toEqual([
      new Set(['site7']),
      new Set(['site7']),
    ]);
  });

  test('when half of the sites fail, the requests that confirm it take no others down', () => {
    const { fleet, world } = host(regions, 100, 0, 10);
    fleet.run(150_000);
    world.broken = (site) => site % 2 === 0;
    fleet.run(4 * MINUTE_MS);
    expect([fleet.opened.length, listNames(fleet.failures).size]).toEqual([50, 50]);
  });

  test('a site whose regions would overflow the burst together still recovers', () => {
    const { fleet, world } = host(regions, 100, 2, 10);
    fleet.run(150_000);
    world.broken = (site) => site === 7;
    fleet.run(MINUTE_MS);
    world.broken = () => false;
    fleet.run(MINUTE_MS);
    expect(listNames(fleet.resolved)).toEqual(new Set(['site7']));
  });

  test('a server that is back is not overrun', () => {
    const { fleet, world } = host(regions, 100, 0, 10);
    fleet.run(150_000);
    world.broken = () => true;
    fleet.run(2 * MINUTE_MS);
    world.broken = () => false;
    const failed = fleet.failures.length;
    fleet.run(3 * MINUTE_MS);
    expect([fleet.failures.length, fleet.resolved.length]).toEqual([failed, 100]);
  });
});

test('a rate is remembered across a restart', () => {
  const { fleet } = host(['eu'], 40, 1, 2);
  fleet.run(4 * MINUTE_MS);
  const [rate, refused] = [readRate(fleet), countRefused(fleet)];
  expect(rate).toBeLessThanOrEqual(2);
  fleet.restart(MINUTE_MS);
  fleet.run(3 * MINUTE_MS);
  expect([readRate(fleet), countRefused(fleet)]).toEqual([rate, refused]);
});

test('more is tried every ten minutes, which finds a limit that was lifted', () => {
  const { fleet, world } = host(['eu'], 40, 1, 2);
  fleet.run(4 * MINUTE_MS);
  const refused = countRefused(fleet);
  fleet.run(21 * MINUTE_MS);
  expect(countRefused(fleet) - refused).toBeGreaterThan(0);
  expect(countRefused(fleet) - refused).toBeLessThan(8);
  world.limited = () => 'up';
  fleet.run(21 * MINUTE_MS);
  expect(readRate(fleet)).toBeGreaterThan((40 * 2) / 30);
  expect(fleet.failures).toEqual([]);
});

test('a site that fails now and then is seen to, and takes no checks from the others', () => {
  const { fleet, world } = host(['eu'], 100, 0, Infinity);
  fleet.run(MINUTE_MS);
  world.broken = (site, atMs) => site === 7 && (fnv1a(`${atMs}`) >>> 8) % 10 < 3;
  fleet.run(20 * MINUTE_MS);
  expect(fleet.failures.length).toBeGreaterThan(5);
  expect(readRate(fleet)).toBeGreaterThan(6);
  expect(fleet.missedRounds).toBe(0);
});

/** Fails a share of all requests, whatever their rate. */
function failAtRandom(share: number) {
  let requests = 0;
  return () =>
    createHash('md5')
      .update(`${(requests += 1)}`)
      .digest()
      .readUInt32BE() /
      2 ** 32 <
    share;
}

test.each([0.001, 0.01])(
  'a server that fails a share of %d of all requests keeps nine checks in ten',
  (share) => {
    const { fleet, world } = host(['eu'], 100, 0, Infinity);
    fleet.run(MINUTE_MS);
    world.broken = failAtRandom(share);
    const before = fleet.closed.length;
    fleet.run(30 * MINUTE_MS);
    expect(fleet.closed.length - before).toBeGreaterThan(0.9 * 100 * 60);
  },
);

test('a server that fails 30 % of all requests is not taken for a limit', () => {
  const { fleet, world } = host(['eu', 'local', 'us'], 20, 0, Infinity);
  fleet.run(MINUTE_MS);
  world.broken = failAtRandom(0.3);
  fleet.run(5 * MINUTE_MS);
  const unwell = [...fleet.scheduler.all()].filter(({ state }) => state.verdict !== 'up');
  expect(unwell.length).toBeGreaterThan(10);
  expect(fleet.failures.length).toBeGreaterThan(0.8 * countRefused(fleet));
  expect(readRate(fleet)).toBeGreaterThanOrEqual(5);
});

test('short outages of a limited server leave its learned rate in force', () => {
  const { fleet, world } = host(['eu'], 40, 1, 2);
  fleet.run(15 * MINUTE_MS);
  const rate = readRate(fleet)!;
  for (let outage = 0; outage < 4; outage += 1) {
    world.broken = () => true;
    fleet.run(4_000);
    world.broken = () => false;
    fleet.run(MINUTE_MS);
  }
  // More is tried once in this time.
  expect(readRate(fleet)).toBeLessThanOrEqual(rate / STEP);
  fleet.run(5 * MINUTE_MS);
  expect(fleet.opened).toEqual([]);
});

test('a ceiling holds although the schedule needs more', () => {
  const fleet = new PacedFleet({ regions: ['eu'], reply: () => 'up', ceiling: 2 });
  fleet.add(100, (i) => ({ url: `https://192.0.2.1/${i}` }));
  fleet.run(100_000);
  expect(fleet.requests.length).toBeGreaterThanOrEqual(199);
  expect(fleet.requests.length).toBeLessThanOrEqual(201);
});

test('with five regions, 25 monitors at 10 s recover within an interval and their confirmation', () => {
  let reply: Reply = 'up';
  const fleet = new PacedFleet({ regions: ['a', 'b', 'c', 'd', 'e'], reply: () => reply });
  fleet.add(25, () => ({ interval: '10s', timeout: '5s' }));
  fleet.run(MINUTE_MS);
  reply = 'busy';
  fleet.run(MINUTE_MS);
  reply = 'up';
  fleet.run(16_000);
  expect(fleet.resolved).toHaveLength(25);
});

test('two coordinators keep silent for each other’s checks that come alone', () => {
  const limited = limitRate(1, 5);
  const fleets: PacedFleet[] = [0, 1].map(
    (own) =>
      new PacedFleet({
        regions: ['eu'],
        reply: limited,
        redirects: () => 1,
        peer: (server, forMs) => {
          const { scheduler, nowMs } = fleets[1 - own]!;
          scheduler.pacer.keepSilent(server, forMs, own === 0, nowMs);
        },
      }),
  );
  for (const [own, fleet] of fleets.entries()) fleet.add(15, (i) => ({ name: `site${own}-${i}` }));
  for (let ms = 0; ms < 4 * MINUTE_MS; ms += 20) for (const fleet of fleets) fleet.run(20);
  expect(fleets.flatMap(({ failures }) => failures)).toEqual([]);
  for (const fleet of fleets) expect(listVerdicts(fleet)).toEqual(new Set(['up']));
});

test.each([
  ['the same address', undefined, true],
  ['another address of the name', '192.0.2.2', false],
])('a refusal that then passes at %s shows a limit: %#', (_, badAddress, isLimit) => {
  const limited = limitRate(10, 5);
  const fleet = new PacedFleet({ regions: ['eu'], reply: limited, redirects: () => 2, badAddress });
  fleet.add(100);
  fleet.run(MINUTE_MS);
  expect([countRefused(fleet) > 0, readRate(fleet) !== undefined]).toEqual([true, isLimit]);
});
