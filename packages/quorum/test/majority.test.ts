import { expect, test } from 'vitest';
import { isMajority } from '../src/majority.ts';

/** A region's first letter is its voting group. */
const toMembers = (regions: string) =>
  regions.split(' ').map((region) => ({ region, group: region.charAt(0) }));

test.for([
  ['a', 'a', true],
  ['a b', 'a', false],
  ['a b c', 'a b', true],
  ['a b c d', 'a b', false],
  ['a1 a2 a3 b c', 'a1 a2 a3', false],
  ['a1 a2 a3 b c', 'a1 b', true],
  ['a b c', 'a x y', false],
] as const)('of the members %s, %s are a majority: %s', ([members, regions, expected]) => {
  expect(isMajority(toMembers(members), regions.split(' '))).toBe(expected);
});

test('a network without members has no majority', () => {
  expect(isMajority([], [])).toBe(false);
});
