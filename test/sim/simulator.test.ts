/** The simulator over a few seeds; `npm run bench -- sim` is for many. */
import { expect, test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import type { Invariant } from './check/breach.ts';
import { runPlan, type Outcome } from './run.ts';
import { ALL_RULES, type Rules } from './rules.ts';
import { QUIET } from './model/region.ts';
import type { Fault, FaultKind } from './scenario/faults.ts';
import type { Spell } from './model/target.ts';
import type { Plan } from './scenario/plan.ts';
import { SCENARIOS, type ScenarioName } from './scenario/scenarios.ts';

/** `npm test` takes the first half. */
const sample = (count: number): number[] => seeds(1, isLongRun ? count : Math.ceil(count / 2));

test('holds every invariant while everything goes wrong', () => {
  const outcomes = sample(8).map((seed) => runPlan(SCENARIOS.chaos(seed), seed));
  expect(outcomes.map(breachOf)).toEqual(outcomes.map(() => null));
  expect(sum(outcomes.map(({ incidents }) => incidents))).toBeGreaterThan(outcomes.length);
});

test('finds every outage of a healthy network in time', () => {
  const outcomes = sample(4).map((seed) => runPlan(SCENARIOS.healthy(seed), seed));
  expect(outcomes.map(breachOf)).toEqual(outcomes.map(() => null));
  expect(outcomes.flatMap(({ detectionMs }) => detectionMs)).toHaveLength(outcomes.length * 3);
});

test('finds every hung target within 48 s', () => {
  const outcomes = sample(3).map((seed) => runPlan(SCENARIOS.hung(seed), seed));
  expect(outcomes.map(breachOf)).toEqual(outcomes.map(() => null));
  expect(outcomes.flatMap(({ detectionMs }) => detectionMs)).toHaveLength(outcomes.length * 12);
});

test('opens no incident for healthy targets over lossy uplinks', () => {
  const outcomes = sample(4).map((seed) => runPlan(SCENARIOS.noise(seed), seed));
  expect(outcomes.map(breachOf)).toEqual(outcomes.map(() => null));
});

test('opens no incident while all uplinks are down, then one for each real outage', () => {
  const outcome = runPlan(SCENARIOS.fleet(1), 1);
  expect(breachOf(outcome)).toBeNull();
  expect(outcome.incidents).toBe(36);
});

test.each([
  ['wrong', []],
  ['offline', ['r0 out: canaries', 'r0 back']],
] as const)('quarantines a region for its self-tests, never for its votes: %s', (name, moves) => {
  const outcomes = seeds(1, 2).map((seed) => runPlan(SCENARIOS[name](seed), seed));
  expect(outcomes.map(breachOf)).toEqual([null, null]);
  expect(outcomes.map((outcome) => outcome.moves)).toEqual([moves, moves]);
  expect(outcomes.map(({ incidents }) => incidents)).toEqual([1, 1]);
});

test('pages every outage of two unequal regions in time', () => {
  const outcomes = sample(2).map((seed) => runPlan(SCENARIOS.regional(seed), seed));
  expect(outcomes.map(breachOf)).toEqual(outcomes.map(() => null));
  expect(outcomes.flatMap(({ detectionMs }) => detectionMs)).toHaveLength(outcomes.length * 6);
});

test('tells regional outages from each fault of an agent', () => {
  const outcomes = sample(8).map((seed) => runPlan(SCENARIOS.unequal(seed), seed));
  expect(outcomes.map(breachOf)).toEqual(outcomes.map(() => null));
});

test('opens no incident while processes pause and targets respond in time', () => {
  const outcomes = sample(6).map((seed) => runPlan(SCENARIOS.pauses(seed), seed));
  expect(outcomes.map(breachOf)).toEqual(outcomes.map(() => null));
  expect(outcomes.map(({ incidents }) => incidents)).toEqual(outcomes.map(() => 0));
});

test('shares the work among more than 16 coordinators once shards were split', () => {
  const outcome = runPlan(SCENARIOS.growth(2), 2);
  expect(breachOf(outcome)).toBeNull();
  expect(outcome.shares).toEqual(times(20, () => 2));
});

test('an outage while the broker is down is covered by the message about the gap', () => {
  const healthy = SCENARIOS.healthy(1);
  const spells: Spell[] = [{ kind: 'down', from: 40_000, to: 190_000, regions: null }];
  const plan: Plan = {
    ...healthy,
    monitors: healthy.monitors.map((one) => ({ ...one, spells })),
    faults: [fault('broker-crash', 30_000, 170_000)],
    durationMs: 330_000,
    isHealthy: false,
  };
  expect(breachOf(runPlan(plan, 1))).toBeNull();
  expect(breachOf(runPlan(plan, 1, { ...ALL_RULES, reportsGaps: false }))).toContain('I11');
});

test('the last message about a flapping monitor is true', () => {
  const healthy = SCENARIOS.healthy(1);
  const spells = times(3, (i): Spell => {
    return { kind: 'down', from: 30_000 + i * 140_000, to: 100_000 + i * 140_000, regions: null };
  });
  const plan = { ...healthy, monitors: [{ ...healthy.monitors[0]!, spells }], durationMs: 480_000 };
  expect(breachOf(runPlan(plan, 1))).toBeNull();
  expect(breachOf(runPlan(plan, 1, { ...ALL_RULES, restatesFlapping: false }))).toContain('I12');
});

test('the same seed gives the same log', () => {
  const count = isLongRun ? 100 : 3;
  const [first, again] = [1, 2].map(() => seeds(20, count).map((seed) => shortRun(seed).hash));
  expect(again).toEqual(first);
  expect(new Set(first).size).toBe(count);
});

/** The rules to disable, the faults to inject, and the invariants that may fail first. */
const BROKEN: readonly {
  readonly rules: readonly (keyof Rules)[];
  readonly invariants: readonly Invariant[];
  readonly faults?: readonly Fault[];
  readonly spells?: readonly Spell[];
  readonly scenario?: ScenarioName;
}[] = [
  {
    rules: ['bindsRounds'],
    invariants: ['I4'],
    faults: times(10, (who) => fault('agent-pause', 39_000, 8_000 + 1_000 * who, who)),
    spells: [{ kind: 'down', from: 40_000, to: 80_000, regions: null }],
  },
  {
    rules: ['fencing'],
    invariants: ['I6'],
    faults: times(3, (who) => fault('coordinator-cut-from-store', 30_000 + who, 25_000, who)),
  },
  { rules: ['fencesSplits'], invariants: ['I10'], scenario: 'growth' },
  { rules: ['uniqueResults'], invariants: ['I1'], faults: [fault('storm', 20_000, 20_000)] },
  { rules: ['receiptsAfterCommit'], invariants: ['I1'], faults: [] },
  {
    rules: ['asksCanaries'],
    invariants: ['I4'],
    faults: times(3, (who) => fault('region-dead', 40_000, 40_000, who)),
  },
  {
    rules: ['knowsTurns', 'oneOpenIncident'],
    invariants: ['I2'],
    // Commit replies are lost repeatedly, which forces retries.
    faults: times(300, (i) => fault('coordinator-cut-from-store', 40_000 + 130 * i, 60, i)),
    spells: [{ kind: 'down', from: 40_000, to: 120_000, regions: null }],
  },
  { rules: ['brakesFleet'], invariants: ['I4'], scenario: 'fleet' },
  { rules: ['asksCanariesAgain'], invariants: ['I4'], scenario: 'fleet' },
  { rules: ['testsEachPart'], invariants: ['I13'], scenario: 'unequal' },
  // I8 also applies to real outages.
  { rules: ['brakesFleet'], invariants: ['I8'], scenario: 'fleet', faults: [] },
  { rules: ['leavesOutQuarantined'], invariants: ['I9'], scenario: 'offline' },
  {
    rules: ['givesWholeTimeout'],
    invariants: ['I4'],
    scenario: 'pauses',
    // The rounds drift through them.
    faults: times(60, (i) => fault('broker-pause', 40_000 + 2_600 * i, 1_500)),
  },
];

/** The scenario that the row names, with the row's faults if it has any; else healthy targets. */
function planOf({ scenario, faults, spells = [] }: (typeof BROKEN)[number]): Plan {
  const plan = SCENARIOS[scenario ?? 'noise'](1);
  if (scenario !== undefined) return { ...plan, faults: faults ?? plan.faults, endsSteady: false };
  const monitors = plan.monitors.map((one) => ({ ...one, spells }));
  return { ...plan, noise: QUIET, monitors, faults: faults ?? [] };
}

test.each(BROKEN)('without $rules a breach is found', { tags: 'scenario' }, (row) => {
  const { rules, invariants } = row;
  const plan = planOf(row);
  // A run ends at its first breach, so the run with all rules takes most of the time.
  if (isLongRun) expect(breachOf(runPlan(plan, 1))).toBeNull();
  const broken = Object.fromEntries(rules.map((rule) => [rule, false]));
  const { breach, events = 0 } = firstBreach(plan, { ...ALL_RULES, ...broken }) ?? {};
  expect(invariants).toContain(breach?.error.invariant);
  expect(breach?.latest.length).toBeGreaterThanOrEqual(Math.min(50, events));
});

test('a regional outage that goes untold is a breach', { tags: 'scenario' }, () => {
  const faults = times(2, (who) => fault('region-cut', 30_000, 400_000, who));
  expect(breachOf(runPlan({ ...SCENARIOS.regional(1), faults }, 1))).toContain('I14');
});

/** Not tied to one seed: how a run unfolds changes with every change of the product. */
function firstBreach(plan: Plan, rules: Rules): Outcome | null {
  for (const seed of seeds(1, 12)) {
    const outcome = runPlan(plan, seed, rules);
    if (outcome.breach !== null) return outcome;
  }
  return null;
}

function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, i) => make(i));
}

function fault(kind: FaultKind, atMs: number, forMs: number, who = 0): Fault {
  return { kind, atMs, forMs, who, amount: 0.5 };
}

function shortRun(seed: number): Outcome {
  return runPlan({ ...SCENARIOS.chaos(seed), durationMs: 60_000, endsSteady: false }, seed);
}

function breachOf({ seed, breach }: Outcome): string | null {
  return breach && `seed ${seed}: ${breach.error.message}`;
}

function seeds(first: number, count: number): number[] {
  return times(count, (i) => first + i);
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
