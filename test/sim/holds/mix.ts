/** A random night, with edits and restarts during the outage. */
import { Rng } from '../kernel/rng.ts';
import { ROUTES } from './configure.ts';
import { DISTURBANCES, EDITS, MOVES, RARE_MOVES, SPELLS } from './moves.ts';
import type { Night } from './night.ts';
import { MINUTE } from './people.ts';
import type { Setup } from './setup.ts';
import type { World } from './world.ts';

/** Each of these found a fault in the long run. */
export const KEPT_SEEDS = [729, 766, 1_040, 1_544, 2_244, 2_862];

/** These found a fault in nights without batches and spells, and keep those nights. */
const isPlain = (seed: number): boolean => [...KEPT_SEEDS, 1_532, 2_676].includes(seed);

/** One night in three has routes that wait, to send several messages as one. */
export function drawBatching(seed: number): Setup {
  const rng = new Rng(seed, 'batching');
  if (isPlain(seed) || !rng.chance(1 / 3)) return {};
  return { batching: { groupWaitMs: rng.pick([0, 30_000, 2 * MINUTE]), groupIntervalMs: 10_000 } };
}

/** Every other night also has the rare moves. */
export const drawSetup = (seed: number): Setup => ({
  ...drawBatching(seed),
  hasRareMoves: new Rng(seed, 'setup').chance(1 / 2),
});

export function playMix(seed: number, world: World): Night {
  const [rng, other] = [new Rng(seed, 'holds'), new Rng(seed, 'disturbances')];
  const spells = new Rng(seed, 'spells');
  world.edit('shop', { route: rng.pick(['wakes', 'rings'] as const) });
  const plays = Array.from({ length: rng.between(3, 6) }, () =>
    MOVES[rng.pick(Object.keys(MOVES))]!(world, rng.pick(world.ids), rng.pick(ROUTES)),
  );
  const rare = new Rng(seed, 'rare moves');
  const rarePlays = Array.from({ length: world.hasRareMoves ? rare.between(1, 2) : 0 }, () =>
    rare.pick(Object.values(RARE_MOVES))(
      world,
      rare.chance(0.6) ? 'shop' : rare.pick(world.ids),
      rare.pick(ROUTES),
    ),
  );
  for (let i = 0; i < 20; i++) {
    for (const play of rarePlays)
      if (rare.chance(i < 2 ? 0.5 : 0.08)) play[i < 2 || rare.chance(0.5) ? 'start' : 'stop']?.();
    if (i === 2) world.fail('shop');
    else if (rng.chance(0.5)) rng.pick(plays)[rng.chance(0.75) ? 'start' : 'stop']?.();
    else rng.pick(EDITS)(world, rng.pick(world.ids), rng.pick(ROUTES));
    if (!KEPT_SEEDS.includes(seed) && other.chance(0.15))
      other.pick(DISTURBANCES)(world, other.pick(world.ids), 'wakes');
    if (!isPlain(seed) && spells.chance(0.08))
      spells.pick(SPELLS)(world, spells.pick(world.ids), 'wakes');
    if (rng.chance(0.8)) world.wait(rng.pick([5_000, 20_000, 2 * MINUTE, 10 * MINUTE]));
  }
  world.wait(10 * MINUTE);
  return world.end();
}
