/** Every scenario of the simulator over many seeds. `npm run bench -- sim --scenario NAME --seed N --rounds 1` replays one with its log. */
// @module-tag scenario
import { expect, test } from 'vitest';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { runPlan } from './run.ts';
import { SCENARIOS, type ScenarioName } from './scenario/scenarios.ts';

const NAMES = Object.keys(SCENARIOS) as ScenarioName[];

test.each(listSeeds(isLongRun ? 1_000 : 1))('no invariant is breached with seed %i', (seed) => {
  for (const name of NAMES)
    expect(runPlan(SCENARIOS[name](seed), seed).breach?.error.message, name).toBeUndefined();
});
