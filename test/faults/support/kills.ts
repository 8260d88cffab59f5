/** Fault 16. Its 200 points take over an hour, so two test files share them and run beside each other. */
import { writeFile } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { expect } from 'vitest';
import { Rng } from '../../sim/kernel/rng.ts';
import { expectInvariants, footprint } from './invariants.ts';
import { TAKEOVER_MS, type Pair } from './pair.ts';
import { limitFor, say, scaled } from './scale.ts';
import { DOWN, UP } from './truth.ts';
import { verdict } from './world.ts';

/** A turn with an incident has some thirty statements, and one comes every 100 ms or so. */
const STATEMENTS = 60;
const POINTS = { full: 100, fast: 1, unit: 'seeded kill points' };
export { SEED } from '../../support/long-run.ts';
export const KILLS_LIMIT_MS = limitFor(POINTS, 40_000);

export async function killAtSeededPoints(pair: Pair, seed: number): Promise<void> {
  const { world, dieAt, roles, takeover, replace } = pair;
  const { truth } = world;
  const rng = new Rng(seed);
  const taken: number[] = [];
  const before = await footprint(world);
  const count = scaled(`fault 16 (seed ${seed})`, POINTS);
  for (let i = 0; i < count; i++) {
    const point = { at: 1 + rng.below(STATEMENTS), after: rng.chance(0.5) };
    await writeFile(dieAt, JSON.stringify(point));
    const { holder, other } = await roles('failing');
    const wanted = i % 2 === 0 ? 'down' : 'up';
    truth.set('failing', wanted === 'down' ? DOWN : UP);
    holder.process.signal('SIGUSR2');
    await until('it to die', () => (holder.process.isRunning ? null : true));
    taken.push(await takeover('failing'));
    await verdict({ network: other }, 'failing', wanted, 60_000);
    await replace(holder);
  }
  truth.set('failing', UP);
  await verdict(world, 'failing', 'up', 60_000);
  say('fault 16', `taken over ${Math.round(Math.max(...taken))} ms after, at most`);
  expect(Math.max(...taken)).toBeLessThan(TAKEOVER_MS);
  await expectInvariants(world, 'fault 16', before);
}
