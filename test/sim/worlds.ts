/** Plays each simulated world with two routers, which must agree in every turn. */
import { expect } from 'vitest';
import { playMix } from './holds/mix.ts';
import { MINUTE } from './holds/people.ts';
import { playClients } from './holds/clients.ts';
import { DAYS } from './holds/days.ts';
import { World, type Router } from './holds/world.ts';
import { Rng } from './kernel/rng.ts';
import { drawNight } from './night/draw.ts';
import { liveNight } from './night/live.ts';

export const WORLDS: Record<string, (seed: number, by: Router) => unknown> = {
  holds: (seed, by) => playMix(seed, new World(by)),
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

/** JSON with sorted fields, without the two flags of a stored receiver that every release ignores there. */
function writeJson(value: unknown): string {
  return JSON.stringify(value, (_, one: unknown) => {
    if (one instanceof Map) return [...(one as Map<unknown, unknown>)];
    if (typeof one !== 'object' || one === null || Array.isArray(one)) return one;
    const fields: Record<string, unknown> = { ...one };
    if (fields['knowsAck'] === true) delete fields['wasAckNotified'];
    if (fields['knows'] === 'nothing') delete fields['isCovered'];
    return Object.fromEntries(Object.entries(fields).toSorted(([a], [b]) => (a < b ? -1 : 1)));
  });
}

/** Each gets the same input. The world goes on with the output of `tested`. */
export function compareWith(reference: Router, tested: Router, name: string): Router {
  const compare = <T>(expected: T, actual: T): T => {
    const [a, b] = [writeJson(expected), writeJson(actual)];
    if (a !== b) expect(JSON.parse(b), name).toEqual(JSON.parse(a));
    return actual;
  };
  return {
    route: (...input) => compare(reference.route(...input), tested.route(...input)),
    splitOff: (...input) => compare(reference.splitOff(...input), tested.splitOff(...input)),
  };
}
