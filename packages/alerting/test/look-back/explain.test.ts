import type { Phase } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { explainSums } from '../../src/look-back/explain-sums.ts';
import { explainPeriod, type PeriodScene } from '../../src/look-back/explain.ts';
import {
  isSlowerThanUsual,
  learnStandIn,
  learnUsual,
  type Check,
} from '../../src/look-back/usual.ts';

const DISTANCE_US = { ap: 150_000, eu: 5_000, us: 60_000 };
const REGIONS = ['ap', 'eu', 'us'] as const;
const STEP_MS = 30_000;

type Change = (check: Check, i: number) => Partial<Check> & { added?: [Phase, number] };

/** Three regions at different distances take turns, at two addresses. */
function makeChecks(count: number, change: Change = () => ({})): Check[] {
  return Array.from({ length: count }, (_, i) => {
    const region = REGIONS[i % 3]!;
    const base = { atMs: i * STEP_MS, region, result: 'up', reason: null } as const;
    const plain = { ...base, address: `192.0.2.${1 + (i % 2)}`, latencyUs: 0, phases: null };
    const { added, ...changes } = change(plain, i);
    const [far, jitterUs] = [DISTANCE_US[region], ((i * 7) % 10) * 1_000];
    const times = { resolveUs: 2_000, connectUs: far, tlsUs: far, transferUs: 1_000 };
    const phases = { ...times, processingUs: 50_000 + jitterUs };
    if (added) phases[added[0]] += added[1];
    const totalUs = Object.values(phases).reduce((a, b) => a + b);
    return { ...plain, phases: { ...phases, totalUs }, latencyUs: totalUs, ...changes };
  });
}

const explain = (checks: Check[], scene: Partial<PeriodScene> = {}) =>
  explainPeriod({ checks, usual: learnUsual(makeChecks(240)), events: [], cause: null, ...scene });

const slowWhere =
  (isSlow: (check: Check, i: number) => boolean, phase: Phase = 'processingUs'): Change =>
  (check, i) =>
    isSlow(check, i) ? { added: [phase, 2_000_000] } : {};

const inSpell = (_: Check, i: number): boolean => i >= 40 && i < 52;

test.each<Phase>(['resolveUs', 'connectUs', 'tlsUs', 'processingUs', 'transferUs'])(
  'a slow %s is named, and no region or address',
  (phase) => {
    expect(explain(makeChecks(120, slowWhere(inSpell, phase)))).toMatchObject({
      headline: expect.stringMatching(/^\d+ times slower than usual in all regions\.$/),
      phases: [phase],
      regions: [],
      addresses: [],
    });
  },
);

test('it says by how much, and what happened just before', () => {
  const events = [
    { atMs: 0, clause: 'the monitor was edited' },
    { atMs: 24 * STEP_MS, clause: 'v2.14 was deployed' },
    { atMs: 45 * STEP_MS, clause: 'v2.15 was deployed' },
  ];
  expect(explain(makeChecks(120, slowWhere(inSpell)), { events }).detail).toMatch(
    /^The first byte of the answer took 2\.1 s instead of 5\d ms, in 12 of 120 checks\. This began 8 min after v2\.14 was deployed\.$/,
  );
});

test('a spell of four minutes is found in a whole day', () => {
  const checks = makeChecks(
    2_880,
    slowWhere((_, i) => i >= 900 && i < 908),
  );
  expect(explain(checks)).toMatchObject({ standsOut: true, firstAt: '1970-01-01T07:30:00.000Z' });
});

test('one address is named, and so is one region', () => {
  const atAddress = makeChecks(
    120,
    slowWhere(({ address }) => address === '192.0.2.2'),
  );
  expect(explain(atAddress)).toMatchObject({ addresses: ['192.0.2.2'], regions: [] });
  const inRegion = makeChecks(
    120,
    slowWhere(({ region }) => region === 'eu'),
  );
  expect(explain(inRegion)).toMatchObject({ addresses: [], regions: ['eu'] });
});

test('an address that only the slow region uses is not blamed', () => {
  const checks = makeChecks(120, (check, i) => ({
    ...slowWhere(({ region }) => region === 'eu')(check, i),
    address: `192.0.2.${i % 3}`,
  }));
  expect(explain(checks)).toMatchObject({ addresses: [], regions: ['eu'] });
});

test('one machine is explained without regions', () => {
  const alone = (checks: Check[]) => checks.filter(({ region }) => region === 'eu');
  expect(explain(alone(makeChecks(120, slowWhere(inSpell)))).headline).toMatch(/than usual\.$/);
});

test('nothing stands out in a quiet hour, with a stray slow check, or on a monitor that is always erratic', () => {
  expect(explain(makeChecks(120))).toMatchObject({ standsOut: false, firstAt: null });
  expect(
    explain(
      makeChecks(
        120,
        slowWhere((_, i) => i === 7),
      ),
    ),
  ).toMatchObject({
    headline: 'Nothing stands out.',
    detail: expect.stringContaining('1 of them was slow, with up to 2.1 s'),
  });
  const erratic = slowWhere((_, i) => i % 7 === 0);
  const usual = learnUsual(makeChecks(240, erratic));
  expect(explain(makeChecks(120, erratic), { usual }).standsOut).toBe(false);
});

test('failures come with their reason and the cause of their incident', () => {
  const failing: Change = (check, i) =>
    inSpell(check, i) ? { result: 'failed', reason: 'HTTP 503 Service Unavailable' } : {};
  expect(explain(makeChecks(120, failing), { cause: 'Likely the database' })).toMatchObject({
    headline: '12 of 120 checks failed in all regions.',
    detail: 'The reason: HTTP 503 Service Unavailable. Likely the database.',
  });
});

test('what was not measured is not called quiet', () => {
  const abstained = makeChecks(6, () => ({ result: 'unknown', latencyUs: null }));
  expect(explain(abstained)).toMatchObject({
    headline: 'Nothing was measured in this period.',
    detail: '6 checks had no result.',
  });
  expect(explain(makeChecks(2), { usual: learnUsual([]) }).detail).toContain('too few earlier');
});

test('a period that is compared with itself is never called usual, and shows a lasting slowdown', () => {
  const alone = (checks: Check[]) => explain(checks, { usual: learnStandIn(checks, checks) });
  expect(
    alone(
      makeChecks(
        120,
        slowWhere(() => true),
      ),
    ),
  ).toMatchObject({
    headline: 'No check failed.',
    detail: expect.stringMatching(
      /of 2\.\d s\. There are too few earlier checks to know what is usual\.$/,
    ),
  });
  for (const isSlow of [inSpell, (_: Check, i: number) => i >= 20, (_: Check, i: number) => i < 30])
    expect(alone(makeChecks(120, slowWhere(isSlow))).phases).toEqual(['processingUs']);
});

test.each(['..SSSSSSSS..', '.SSS.', '...SSSSSSSSSSSSSSSSSSSS...', '..SSSSSS', '.....SS.....'])(
  'a young monitor’s slow checks are found in %s',
  (pattern) => {
    const checks = makeChecks(pattern.length, (_, i) => ({
      region: 'eu',
      phases: null,
      latencyUs: pattern[i] === 'S' ? 1_300_000 : 2_000,
    }));
    const usual = learnStandIn(checks, checks);
    expect(checks.map((one) => (isSlowerThanUsual(one, usual) ? 'S' : '.')).join('')).toBe(pattern);
  },
);

test('a new region is not called usual', () => {
  const usual = learnUsual(makeChecks(240).filter(({ region }) => region !== 'eu'));
  expect(explain(makeChecks(120), { usual })).toMatchObject({
    headline: 'No check failed.',
    detail: expect.stringMatching(/what is usual in eu\.$/),
  });
});

test('rollups name a slow region', () => {
  const around = Array.from({ length: 48 }, (_, i) => ({
    atMs: Math.floor(i / 2) * 3_600_000,
    region: REGIONS[i % 2]!,
    up: 40,
    down: 0,
    meanUs: i === 47 ? 900_000 : 100_000,
  }));
  const scene = { before: around.slice(0, -6), widthMs: 3_600_000, cause: null };
  expect(explainSums({ ...scene, sums: around.slice(-6) })).toMatchObject({
    headline: '9 times slower than usual in eu.',
    detail: 'For 1 h, checks took a mean of 900 ms instead of 100 ms.',
  });
  const quiet = { ...scene, sums: around.slice(-6, -2) };
  expect(explainSums(quiet).headline).toBe('Nothing stands out.');
  expect(explainSums({ ...quiet, before: [] }).headline).toBe('No check failed.');
  const slowed = around.map((one, i) => ({ ...one, meanUs: i < 8 ? 100_000 : 900_000 }));
  for (const [before, sums] of [
    [[], slowed],
    [around, slowed.slice(8)],
  ] as const)
    expect(explainSums({ ...scene, before, sums }).headline).toMatch(/^9 times slower/);
});

test('a check stands out by its least time, and not by its agent’s delay', () => {
  const quick = makeChecks(30);
  const slow = makeChecks(
    30,
    slowWhere(() => true),
  );
  const delayed = slow.map((one, i) => ({ ...one, least: quick[i]! }));
  expect([explain(slow).standsOut, explain(delayed).standsOut]).toEqual([true, false]);
});

test('the usual is a time that was measured, also if half of the earlier checks were slow', () => {
  const usual = learnUsual(
    makeChecks(
      30 * 2,
      slowWhere((_, i) => i >= 30),
    ),
  );
  expect(
    explain(
      makeChecks(
        12,
        slowWhere(() => true),
      ),
      { usual },
    ).detail,
  ).toMatch(/instead of 5\d ms/);
});
