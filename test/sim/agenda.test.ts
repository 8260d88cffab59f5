/** A turn over the alerts that are due gives the same result as a turn over all of them. */
import * as router from '@trustmonitor/alerting/routing';
import { test } from 'vitest';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { startRouter } from './holds/incremental.ts';
import { compareWith, WORLDS } from './worlds.ts';

const SEEDS = listSeeds(isLongRun ? 1_000 : 10);

test.for(Object.entries(WORLDS))('%s', ([, play]) => {
  for (const seed of SEEDS) play(seed, compareWith(router, startRouter(), `seed ${seed}`));
});
