/** What the root signs without a person looking at it. */
import { expect, test } from 'vitest';
import { GHOSTS, OPENED, enrol, joinedWorld } from '../../../../evidence/test/fixture/history.ts';
import { AGENTS } from '../../../../evidence/test/fixture/network.ts';
import { isReady } from '../../../src/commands/evidence/keys/first-vouch.ts';

const REGIONS = AGENTS.map(({ region }) => region);
const ALIVE = AGENTS.map(({ agent }) => ({ agent, state: 'alive' as const }));
const world = joinedWorld('new');

test('it waits for every region, and after the hour takes those that have joined', () => {
  const two = world.ring.at(3)!;
  expect(isReady(two, ALIVE, REGIONS, false)).toBe(false);
  expect(isReady(two, ALIVE, REGIONS, true)).toBe(true);
  expect(isReady(world.ring, ALIVE, REGIONS, false)).toBe(true);
  expect(isReady(world.ring.at(1)!, [], REGIONS, true)).toBe(false);
});

test('it makes no witness of an agent that has not connected', () => {
  expect(isReady(world.ring, ALIVE.slice(1), REGIONS, true)).toBe(false);
});

test('it signs nothing if an agent joined that was not invited', () => {
  expect(() => isReady(world.ring, ALIVE, REGIONS.slice(1), false)).toThrow('eu-central-1 joined');
  const more = world.forkAt(4, { keepsLog: true });
  enrol(more, GHOSTS.slice(0, 1), OPENED);
  expect(() => isReady(more.ring, ALIVE, REGIONS, false)).toThrow('ghost-eu-central joined');
});
