/** The router of 0.10.0 and today's give the same sends and the same stored state, in each turn of each world. */
// @module-tag scenario
import * as router from '@trustmonitor/alerting';
import { test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import { startRouter } from './holds/incremental.ts';
import { loadRelease } from './holds/released.ts';
import { compareWith, WORLDS } from './worlds.ts';

const SEEDS = Array.from({ length: isLongRun ? 1_000 : 30 }, (_, i) => i + 1);

test.for(Object.entries(WORLDS))('%s', async ([, play]) => {
  const released = await loadRelease('49c880fe4');
  for (const seed of SEEDS)
    play(
      seed,
      compareWith(
        released,
        compareWith(router, startRouter(), `agenda, seed ${seed}`),
        `seed ${seed}`,
      ),
    );
});
