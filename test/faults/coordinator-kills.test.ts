/** The other half of the kill points of `coordinators.test.ts`. */
// @module-tag scenario
// @module-tag timed
import { test } from 'vitest';
import { KILLS_LIMIT_MS, SEED, killAtSeededPoints } from './support/kills.ts';
import { startPair } from './support/pair.ts';

const pair = await startPair();

test(
  'fault 16: a coordinator is killed -9 at further seeded points',
  () => killAtSeededPoints(pair, SEED + 1),
  KILLS_LIMIT_MS,
);
