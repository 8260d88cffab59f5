/** When an outage began and ended is bounded by agents and witnesses, in every format. */
import { describe, expect, it } from 'vitest';
import type { Bundle } from '@trustmonitor/protocol';
import {
  corrected,
  decodeUtf8,
  describeOutage,
  storyOf,
  verifyBundle,
  verifyReport,
} from '@trustmonitor/evidence';
import { nodeVerifier as verifier } from '@trustmonitor/evidence/node';
import { failedCheck } from '../fixture/failed.ts';
import { FixtureAgents, POLICY, type FixtureStep } from '../fixture/incident.ts';
import {
  CONFIRMED,
  MINUTE_MS,
  Outage,
  RECOVERY,
  RESOLVED,
  SHORTENINGS,
  WORLDS,
  amendment,
  announce,
  backdated,
  bundleIn,
  closedLate,
  closingAt,
  confirmedLate,
  reportIn,
  softenedByStaleVotes,
} from '../fixture/long-outage.ts';
import { T0, at } from '../fixture/network.ts';
import type { World } from '../fixture/world.ts';

function play(steps: (outage: Outage) => FixtureStep[], world = WORLDS[5](), seenMs?: number) {
  const bytes = bundleIn(world, steps(new Outage(world)), seenMs);
  const verified = verifyBundle(bytes, world.root, { verifier });
  return { world, bytes, verified, bundle: JSON.parse(decodeUtf8(bytes)) as Bundle };
}

function shownDownMs({ root }: World, report: Uint8Array): number {
  const { statement, uncountedMs, checks } = verifyReport(report, root, { verifier });
  if (statement === null) throw new Error(checks.at(-1)?.detail);
  return corrected(statement.predicate, uncountedMs).figure.downMs;
}

describe.each(Object.entries(WORLDS))('in format %s, an outage of 78 minutes', (_, makeWorld) => {
  it.each(SHORTENINGS)('is not shortened by $how', ({ steps, refusedBy }) => {
    const { world, bytes, verified } = play(steps, makeWorld());
    expect(failedCheck(bytes, world.root)).toBe(refusedBy);
    if (refusedBy !== null) return;
    const { openedAt, resolvedAt } = verified.bounded!.steps.at(-1)!;
    expect(Date.parse(resolvedAt!) - Date.parse(openedAt)).toBeGreaterThan(74 * MINUTE_MS);
    expect(verified.grade?.level).toBe(1);
    expect(verified.grade?.notes[0]).toMatch(/The 1 h 1\d min in between rest on the operator's/);
    expect(shownDownMs(world, reportIn(world, bytes))).toBeGreaterThan(74 * MINUTE_MS);
  });
});

it('refuses rounds from before the outage also where other agents voted in them', () => {
  const { bytes, world } = play((real) => {
    const alone = (step: FixtureStep) => ({
      ...step,
      predicate: { ...step.predicate, policy: { ...POLICY, quorum: 'any' } },
    });
    const up = [-50_000, -40_000].map((ms) => real.votes('up', ['up'], T0 + ms, T0 + ms));
    const down = [T0, T0 + 10_000].map((ms) => real.votes('down', [null, 'down'], ms, ms));
    const resolve = real.step('resolve', [up[0]!, closingAt(up[1]!, CONFIRMED + 1_000)]);
    return [real.open(down), resolve].map(alone);
  }, WORLDS[2]());
  expect(failedCheck(bytes, world.root)).toBe('votes.freshness');
});

it('doubts up votes from before the outage, by an agent that did not vote for its opening', () => {
  const { verified } = play(softenedByStaleVotes);
  expect(verified.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(verified.grade?.level).toBe(1);
  expect(verified.grade?.notes[0]).toMatch(/before the first failed one.*the operator's word/);
  expect(play((real) => softenedByStaleVotes(real, T0 + 15_000)).verified.grade?.level).toBe(2);
});

it('says how much downtime a report leaves out as maintenance', () => {
  const world = WORLDS[5]();
  const window = announce(world, T0 - 1_000);
  const { bytes } = play((real) => [real.open(), real.resolve()], world);
  const { grade } = verifyReport(reportIn(world, bytes, [window]), world.root, { verifier });
  expect(grade?.notes[0]).toMatch(
    /^It was down for 1 h 1[78] min more, which the operator announced/,
  );
});

describe('a time that was moved', () => {
  it('is the one that readers are shown', () => {
    const { bundle, verified } = play(backdated);
    expect(storyOf(bundle, verified.bounded)).toMatchObject({
      happened: 'counts as down for 1 h 16 min',
      resolvedAtMs: RESOLVED - 400 - 2 * MINUTE_MS,
    });
    expect(storyOf(play(closedLate).bundle).happened).toBe('counts as down for 1 h 15 min');
  });

  it('fails --require-rule only where a round outlasts its check', () => {
    const failed = [closedLate, confirmedLate, backdated].map((steps) => {
      const { bytes, world } = play(steps);
      const { checks } = verifyBundle(bytes, world.root, { verifier, requireRule: true });
      return checks.find(({ ok }) => !ok)?.code;
    });
    expect(failed).toEqual(['time.bounds', undefined, undefined]);
  });

  it('does not make an outage longer than its resolving votes', () => {
    const laterMs = RESOLVED + 60 * MINUTE_MS;
    const stretched = (real: Outage) => {
      const [open, first] = [real.open(), real.round('up', RECOVERY)];
      const last = closingAt(real.round('up', RECOVERY + 10_000), laterMs);
      return [open, real.step('resolve', [first, last])];
    };
    const { bounded } = play(stretched, WORLDS[5](), laterMs).verified;
    expect(bounded?.steps.at(-1)?.resolvedAt).toBe(at(RECOVERY + 10_020 + 170_000));
  });

  it('lets no maintenance take out the outage during which it was announced', () => {
    const world = WORLDS[5]();
    const window = announce(world, T0 + 5 * MINUTE_MS);
    const { bytes } = play(backdated, world);
    expect(shownDownMs(world, reportIn(world, bytes, [window]))).toBeGreaterThan(74 * MINUTE_MS);
  });
});

describe('an honest incident keeps its times and its grade', () => {
  const skewed = (byMs: number) => (real: Outage) => {
    const rounds = (verdict: 'up' | 'down', fromMs: number) =>
      [fromMs, fromMs + 10_000].map((ms) => real.round(verdict, ms, ms + byMs));
    return [real.open(rounds('down', T0)), real.step('resolve', rounds('up', T0 + 11_000))];
  };
  const cases: Record<string, (real: Outage) => FixtureStep[]> = {
    'with agents whose clocks are almost two minutes ahead': skewed(119_000),
    'with agents whose clocks are almost two minutes behind': skewed(-119_000),
    'with slow clocks, and a round that waits for every phase and a second opinion': (real) => {
      const [first, last] = [T0, T0 + 10_000].map((ms) => real.round('down', ms, ms - 119_000));
      return [real.open([first!, closingAt(last!, T0 + 10_000 + 38_000)]), real.resolve()];
    },
    'when the agents’ clocks are set back between two records': (real) => {
      const open = real.open();
      const up = [15_000, 25_000].map((ms) => real.round('up', T0 + ms, T0 + ms - MINUTE_MS));
      return [open, real.step('resolve', up)];
    },
    'when the network’s time is set back after an update': (real) => {
      const open = real.open();
      const update = real.step('update', [real.round('down', RECOVERY + MINUTE_MS)]);
      const { predicate, proofs } = real.resolve();
      const { recordedAt } = update.predicate;
      return [open, update, { predicate: { ...predicate, recordedAt }, proofs }];
    },
    'when the agents are restored, and number their batches again': (real) => {
      const restored = new FixtureAgents();
      const up = [RECOVERY, RECOVERY + 10_000].map((openedAtMs) =>
        restored.seal({ openedAtMs, verdict: 'up', votes: ['up', 'up', 'up'] }),
      );
      return [real.open(), real.step('resolve', up)];
    },
    'when witnesses see an amendment almost two minutes later': (real) => {
      const open = real.open();
      return [open, amendment(open, RESOLVED - 119_000)];
    },
  };

  it.each(Object.entries(cases))('%s', (_, steps) => {
    const { verified } = play(steps);
    expect(verified.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(verified.bounded?.doubts).toEqual([]);
    expect(verified.grade?.level).toBe(2);
  });

  it('when witnesses see its recovery a day later', () => {
    const real = (outage: Outage) => [outage.open(), outage.resolve()];
    const { bundle, verified } = play(real, WORLDS[5](), RESOLVED + 1_440 * MINUTE_MS);
    expect(verified.grade?.level).toBe(2);
    expect(storyOf(bundle, verified.bounded)).toMatchObject({
      happened: 'was down for 1 h 18 min',
      openedAtMs: CONFIRMED,
      resolvedAtMs: RESOLVED,
    });
  });
});

it.each([
  [RESOLVED - 20_400, 'was down for 1 h 17 min'],
  [T0 + MINUTE_MS, 'was down for at least 1 min'],
])('an outage lasts from its first failed check to a good one at %i', (endedAtMs, happened) => {
  const { bundle, verified } = play((outage) => [
    outage.open(),
    outage.step('resolve', [outage.round('up', endedAtMs), outage.round('up', RESOLVED - 400)]),
  ]);
  expect(storyOf(bundle, verified.bounded)).toMatchObject({ beganAtMs: T0, endedAtMs, happened });
});

it("does not put one region's reason into the mouth of another", () => {
  const story = storyOf(play((outage) => [outage.open()]).bundle);
  const regions = Object.entries({ ap: 'reset', eu: '503', us: '503' }).map(([region, seen]) => ({
    ...story.regions[0]!,
    region,
    beginning: { at: at(T0), vote: 'down' as const, seen },
  }));
  expect(describeOutage({ ...story, regions }).reason).toBe('503 (eu, us); reset (ap)');
});
