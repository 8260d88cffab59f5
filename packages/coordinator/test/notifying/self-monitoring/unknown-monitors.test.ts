/** Which monitors without a verdict are named, and which share one notice. */
import { expect, test } from 'vitest';
import {
  planAnnouncements,
  type Scene,
  type UnknownMonitor,
} from '../../../src/notifying/self-monitoring/notices/unknown-monitors.ts';

const [MINUTE, NOW] = [60_000, 1_800_000_000_000];
const DAY_AGO = NOW - 1_440 * MINUTE;
const PLUGIN = { cause: 'plugin_unknown' };
const BLOCKED = { cause: 'blocked', isTurnedAway: true };
const LIMITED = { cause: 'rate_limited', isTurnedAway: true };
const OLD = { announced: 'together', sinceMs: DAY_AGO } as const;

const some = (count: number, more: Partial<UnknownMonitor> = {}): UnknownMonitor[] =>
  Array.from({ length: count }, (_, i) => ({
    id: `m${i}`,
    intervalMs: MINUTE,
    sinceMs: NOW - MINUTE,
    seenAtMs: NOW - MINUTE,
    lastRoundAtMs: NOW,
    hadVerdict: true,
    isTurnedAway: false,
    cause: 'agents',
    reason: '',
    announced: null,
    ...more,
  }));

/** How many are named and how many join the notice, and whether that is sent. */
test.each<[string, UnknownMonitor[], Partial<Scene>, [number, number, boolean]]>([
  ['one that lost its verdict', some(1, PLUGIN), {}, [1, 0, false]],
  ['one whose agents are silent', some(1), {}, [1, 0, false]],
  ['one that has only just lost it', some(1, { seenAtMs: NOW - 5_000 }), {}, [0, 0, false]],
  ['one after a restart', some(1), { isSettling: true }, [0, 0, false]],
  ['many that never had one', some(50, { ...PLUGIN, hadVerdict: false }), {}, [0, 0, false]],
  ['a few with a reason of their own', some(9, PLUGIN), {}, [9, 0, false]],
  ['many with one reason', some(10, PLUGIN), {}, [0, 10, true]],
  ['one that is challenged again and again', some(1, BLOCKED), {}, [1, 0, false]],
  ['many behind one challenge', some(10, BLOCKED), {}, [0, 10, true]],
  [
    'many challenged once',
    some(10, { ...BLOCKED, lastRoundAtMs: NOW - MINUTE }),
    {},
    [0, 0, false],
  ],
  ['one that is rate limited for a minute', some(1, LIMITED), {}, [0, 0, false]],
  ['one that stays rate limited', some(1, { ...LIMITED, seenAtMs: DAY_AGO }), {}, [1, 0, false]],
  [
    'those that were challenged before the upgrade',
    some(50, { ...BLOCKED, announced: 'before_upgrade' }),
    {},
    [0, 0, false],
  ],
  ['three by our fault', some(3), {}, [0, 3, true]],
  ['half of a small network', some(2), { isHalf: true }, [0, 2, true]],
  ['the first that a lost broker blinds', some(1), { blindSinceMs: NOW }, [0, 1, true]],
  [
    'more than are read at once',
    [...some(200), ...some(900, { cause: null })],
    {},
    [0, 1_100, true],
  ],
  [
    'one beside an old notice',
    [...some(5, OLD), ...some(1)],
    { notifiedAtMs: DAY_AGO },
    [1, 0, false],
  ],
  [
    'many beside an old notice',
    [...some(50, OLD), ...some(3)],
    { notifiedAtMs: DAY_AGO },
    [0, 3, true],
  ],
  [
    'a lost broker beside an old notice',
    [...some(5, OLD), ...some(1)],
    { notifiedAtMs: DAY_AGO, blindSinceMs: NOW },
    [0, 1, true],
  ],
  [
    'one that is rarely checked, for the fault of the notice',
    [...some(5, OLD), ...some(1, { intervalMs: 60 * MINUTE })],
    { notifiedAtMs: NOW - 50 * MINUTE },
    [0, 1, false],
  ],
  [
    'one with its own reason, right after the notice',
    [...some(5, OLD), ...some(1, PLUGIN)],
    { notifiedAtMs: NOW - MINUTE },
    [1, 0, false],
  ],
  [
    'a second fault, which waits until five minutes after the notice',
    [...some(5, OLD), ...some(10, PLUGIN)],
    { notifiedAtMs: NOW - MINUTE },
    [0, 0, false],
  ],
  [
    'those from before the upgrade',
    some(50, { ...PLUGIN, announced: 'before_upgrade' }),
    { notifiedAtMs: DAY_AGO },
    [0, 0, false],
  ],
])('%s', (_, monitors, scene, expected) => {
  const calm = { isHalf: false, notifiedAtMs: null, blindSinceMs: null, isSettling: false };
  const { named, together, notices } = planAnnouncements(monitors, {
    nowMs: NOW,
    ...calm,
    ...scene,
  });
  const isSent = notices.some(({ isRenewed }) => isRenewed || scene.notifiedAtMs === undefined);
  expect([named.length, together.length, isSent]).toEqual(expected);
});

test('the notice of its members covers a composite', () => {
  const composite = { ...some(1, { cause: 'members_unknown' })[0]!, id: 'website' };
  const scene = {
    nowMs: NOW,
    isHalf: false,
    notifiedAtMs: null,
    blindSinceMs: null,
    isSettling: false,
  };
  expect(planAnnouncements([composite], scene).quietly).toEqual(['website']);
  expect(planAnnouncements([composite, ...some(3)], scene).quietly).toEqual([]);
  expect(planAnnouncements([composite], { ...scene, notifiedAtMs: NOW }).quietly).toEqual([]);
});

test.each<[string, UnknownMonitor[], Partial<Scene>, number]>([
  ['its agents say why', some(1, PLUGIN), {}, 1],
  ['its agents are silent', some(1), {}, 1],
  ['its private region is silent', some(1, { atSite: { regions: ['lab'], quorum: 'any' } }), {}, 1],
  ['the agents have just started', some(1), { isSettling: true }, 0],
  ['it has only just been written', some(1, { seenAtMs: NOW - 5_000 }), {}, 0],
  ['a notice covers it', some(3), {}, 0],
])('a new monitor without a verdict warns once: %s', (_, monitors, scene, count) => {
  const calm = { isHalf: false, notifiedAtMs: null, blindSinceMs: null, isSettling: false };
  const { named, quietly } = planAnnouncements(
    monitors.map((one) => ({ ...one, hadVerdict: false })),
    { nowMs: NOW, ...calm, ...scene },
  );
  expect([named.length, quietly.length]).toEqual([0, count]);
});
