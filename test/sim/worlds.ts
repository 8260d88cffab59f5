/** Plays each simulated world with two routers, which must agree in every turn. */
import { expect } from 'vitest';
import { drawSetup, playMix } from './holds/mix.ts';
import { MINUTE } from './holds/people.ts';
import { playClients } from './holds/clients.ts';
import { DAYS } from './holds/days.ts';
import { World, type Router } from './holds/world.ts';
import { Rng } from './kernel/rng.ts';
import { drawNight } from './night/draw.ts';
import { liveNight } from './night/live.ts';

export const WORLDS: Record<string, (seed: number, by: Router) => unknown> = {
  holds: (seed, by) => playMix(seed, new World(by, drawSetup(seed))),
  clients: (seed, by) => playClients(seed, by),
  hours: (seed, by) =>
    playMix(seed, new World(by, { day: new Rng(seed, 'day').pick(Object.values(DAYS)) })),
  'one fault': (seed, by) => {
    const rng = new Rng(seed, 'night');
    const outages = drawNight(rng);
    const answer = { by: 'shop-first', afterMs: rng.below(2 * MINUTE) };
    return liveNight(outages, { by, ...(rng.chance(0.5) && { answer }) });
  },
};

type Fields = Record<string, unknown>;

/** Whether both would be stored alike. It runs in each turn, for which `toEqual` is too slow. */
function areAlike(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (a instanceof Map && b instanceof Map) return areAlike([...a], [...b]);
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  const [ours, theirs] = [a as Fields, b as Fields];
  for (const field in ours) if (!areAlike(ours[field], theirs[field])) return false;
  for (const field in theirs)
    if (ours[field] === undefined && theirs[field] !== undefined) return false;
  return true;
}

/** Each gets the same input. The world goes on with the output of `tested`. */
export function compareWith(reference: Router, tested: Router, name: string): Router {
  const compare = <T>(expected: T, actual: T): T => {
    if (areAlike(expected, actual)) return actual;
    expect(actual, name).toEqual(expected);
    throw new Error(`the order of the state differs with ${name}`);
  };
  return {
    route: (...input) => compare(reference.route(...input), tested.route(...input)),
    splitOff: (...input) => compare(reference.splitOff(...input), tested.splitOff(...input)),
  };
}
