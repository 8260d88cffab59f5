/** A server that has never refused us is hardly slowed: that costs neither a check nor a page's time. */
import { describe, expect, test } from 'vitest';
import { planRepeats } from '../../../src/core/rounds/pacing/repeats.ts';
import { nextTick } from '../../../src/core/rounds/schedule.ts';
import { limitRate, PacedFleet, type Reply } from '../../support/paced-fleet.ts';

const ONE = ['eu'];
const THREE = ['ap', 'eu', 'us'];
const MINUTE_MS = 60_000;

const listVerdicts = ({ scheduler }: PacedFleet) =>
  new Set([...scheduler.all()].map(({ state }) => state.verdict));

/** The longest time between two rounds of a monitor. */
function longestGapMs({ closed }: PacedFleet, sinceMs: number): number {
  const last = new Map<string, number>();
  let longest = 0;
  for (const { monitor, openedAt } of closed) {
    if (openedAt >= sinceMs)
      longest = Math.max(longest, openedAt - (last.get(monitor) ?? openedAt));
    last.set(monitor, openedAt);
  }
  return longest;
}

describe.each([
  ['one region', ONE],
  ['three regions', THREE],
  ['the own agent and two regions', ['eu', 'local', 'us']],
])('behind a limit of ten requests a second, with %s', (_name, regions) => {
  test.each([
    ['names', () => ({})],
    ['URLs of one name', (i: number) => ({ url: `https://shop.example/${i}` })],
    ['URLs of one address', (i: number) => ({ url: `https://192.0.2.1/${i}` })],
    ['names that are checked every five minutes', () => ({ interval: '5m' })],
  ])('100 %s never fail', (_what, settings) => {
    const limited = limitRate(10, 5);
    let isStopped = false;
    const reply = (monitor: string, atMs: number) =>
      isStopped ? 'silent' : limited(monitor, atMs);
    const fleet = new PacedFleet({ regions, reply });
    const refused: Record<string, number> = {};
    const after = (what: string, forMs = 3 * MINUTE_MS) => {
      fleet.run(forMs);
      refused[what] = fleet.failures.length;
    };
    fleet.add(100, settings);
    after('an import', 80_000);
    expect(listVerdicts(fleet)).toEqual(new Set(['up']));
    after('steady');
    fleet.restart(8_000);
    after('a restart');
    fleet.restart(10 * MINUTE_MS);
    after('a long absence');
    fleet.pause(40_000);
    after('a pause');
    isStopped = true;
    fleet.run(40_000);
    isStopped = false;
    after('stopped agents', 6 * MINUTE_MS);
    expect(Object.entries(refused).filter(([, count]) => count > 0)).toEqual([]);
    expect(listVerdicts(fleet)).toEqual(new Set(['up']));
  });
});

describe.each([
  ['one region', ONE],
  ['three regions', THREE],
])('with %s', (_name, regions) => {
  /** From the failure of some monitors until each of their incidents. */
  function pageTimes(count: number, fails: (i: number) => Reply, isUnpaced = false) {
    let failsAt = Infinity;
    const reply = (monitor: string, atMs: number) =>
      atMs < failsAt ? 'up' : fails(Number(monitor.slice(4)));
    const fleet = new PacedFleet({ regions, reply, isUnpaced });
    fleet.add(count);
    fleet.run(90_000);
    failsAt = fleet.nowMs;
    fleet.run(90_000);
    return { fleet, failsAt, times: fleet.opened.map(({ atMs }) => atMs - failsAt) };
  }

  test.each([
    ['down', 100],
    ['hangs', 100],
  ] as const)(
    'a thousand names behind one address lose no check, and the first page is on time: all %s',
    (reply, lastByMs) => {
      const { fleet, failsAt, times } = pageTimes(1_000, () => reply);
      const unpaced = pageTimes(1_000, () => reply, true).times;
      expect(times).toHaveLength(1_000);
      expect(times[0]).toBeLessThan(unpaced[0]! + 100);
      expect(times.at(-1)).toBeLessThan(unpaced.at(-1)! + lastByMs);
      expect(fleet.missedRounds).toBe(0);
      expect(longestGapMs(fleet, failsAt - 30_000)).toBeLessThan(45_000);
    },
  );

  test('twelve URLs that answer 503 are down, and delay no page for four that hang', () => {
    const { times } = pageTimes(300, (i) => (i < 12 ? 'busy' : i < 16 ? 'hangs' : 'up'));
    expect(times).toHaveLength(16);
    expect(times.at(-1)).toBeLessThan(48_000);
  });

  test('the checks of many open incidents delay no page for another monitor of their server', () => {
    let [first, second] = [Infinity, Infinity];
    const reply = (monitor: string, atMs: number): Reply => {
      const i = Number(monitor.slice(4));
      return atMs >= (i % 2 === 0 ? first : i < 20 ? second : Infinity) ? 'down' : 'up';
    };
    const fleet = new PacedFleet({ regions, reply });
    fleet.add(200);
    fleet.run(3 * MINUTE_MS);
    first = fleet.nowMs;
    fleet.run(5 * MINUTE_MS);
    second = fleet.nowMs;
    fleet.run(38_000);
    expect(fleet.opened).toHaveLength(110);
  });

  test('a requested check goes before the first rounds of an import', () => {
    const fleet = new PacedFleet({ regions, reply: () => 'up' });
    fleet.add(100, (i) => ({ url: `https://192.0.2.1/${i}`, interval: '1h' }));
    fleet.run(1_000);
    const waiting = [...fleet.scheduler.all()].findLast(({ state }) => state.verdict === null)!;
    fleet.scheduler.hasten(waiting.definition.id, fleet.nowMs);
    fleet.run(500);
    expect(fleet.closed.map(({ monitor }) => monitor)).toContain(waiting.definition.id);
  });

  test('a check that is requested during a slow round follows that round', () => {
    let answer: Reply = 'up';
    const fleet = new PacedFleet({ regions, reply: () => answer });
    fleet.add(1, () => ({ interval: '1d' }));
    fleet.run(MINUTE_MS);
    answer = 'silent';
    fleet.scheduler.hasten('site0', fleet.nowMs);
    fleet.run(100);
    answer = 'up';
    fleet.scheduler.hasten('site0', fleet.nowMs);
    fleet.run(MINUTE_MS);
    expect(fleet.closed).toHaveLength(3);
  });
});

test.each([
  [1, Infinity, 30_000],
  [3, Infinity, 30_000],
  [3, 8, 37_500],
  [3, 2, 150_000],
])(
  '100 names that %i regions repeat while they are cut off, at a rate of %d, are checked every %i ms',
  (regions, ceiling, everyMs) => {
    const fleet = new PacedFleet({ regions: THREE.slice(0, regions), reply: () => 'up', ceiling });
    fleet.add(100);
    fleet.run(MINUTE_MS);
    const all = [...fleet.scheduler.all()].map(({ definition }) => ({ definition, regions }));
    const timesOf = planRepeats(all, fleet.scheduler.pacer, fleet.nowMs);
    const times = all.map(({ definition }) => timesOf(definition));
    expect(new Set(times.map((one) => one.everyMs))).toEqual(new Set([everyMs]));
    const offsets = times.map(({ offsetMs }) => offsetMs);
    if (regions === 1) {
      expect(offsets).toEqual(all.map(({ definition }) => nextTick(definition.id, everyMs, -1)));
      return;
    }
    const limited = limitRate(Math.min(ceiling, 10), 5);
    const replies = offsets
      .toSorted((a, b) => a - b)
      .flatMap((atMs) => THREE.map(() => limited('', atMs)));
    expect(new Set(replies)).toEqual(new Set(['up']));
  },
);

test('after a pause, the overdue monitors of many servers start within five seconds, and not at once', () => {
  const fleet = new PacedFleet({
    regions: ONE,
    reply: () => 'up',
    addressOf: (monitor) => monitor,
  });
  fleet.add(2_000, () => ({ interval: '1h' }));
  fleet.run(10 * MINUTE_MS);
  fleet.pause(2 * 60 * MINUTE_MS);
  const counts = Array.from({ length: 10 }, () => {
    const before = fleet.requests.length;
    fleet.run(520);
    return fleet.requests.length - before;
  });
  expect(counts.reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(2_000);
  expect(Math.max(...counts)).toBeLessThan(300);
  expect(fleet.missedRounds).toBeGreaterThanOrEqual(2_000);
});

test.each(['1m', '1h'])('a restart makes up for a missed tick of %s', (interval) => {
  const fleet = new PacedFleet({ regions: ONE, reply: () => 'up' });
  fleet.add(1, () => ({ interval }));
  fleet.run(1_000);
  fleet.restart(fleet.scheduler.get('site0')!.nextTickAt - fleet.nowMs + 10_000);
  fleet.run(100);
  expect(fleet.closed).toHaveLength(2);
});
