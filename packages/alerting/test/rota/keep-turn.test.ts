import { expect, test } from 'vitest';
import { keepTurn, readRota, shiftsBetween, withOffset } from '../../src/index.ts';

const START = '2027-01-04T09:00';
/** In the seventeenth week. */
const NOW_MS = Date.parse('2027-04-27T12:00Z');
const WEEK_MS = 7 * 86_400_000;

const read = (people: string, start = START) =>
  readRota({ id: 'r', timezone: 'Europe/Berlin', start, people: people.split('') }).turns;

/** Who is on call in this week and the next three, after each of the edits. */
function listAfter(first: string, ...edits: string[]): string {
  let [turns, offset] = [read(first), 0];
  for (const people of edits)
    [turns, offset] = [read(people), keepTurn(turns, read(people), offset, NOW_MS)];
  const rota = { turns: withOffset(turns, offset), events: [], overrides: [] };
  return shiftsBetween(rota, NOW_MS, NOW_MS + 3 * WEEK_MS)
    .flatMap(({ people }) => people)
    .join('');
}

test.each([
  [[], 'bcab'],
  [['abcd'], 'bcda'],
  [['dabc'], 'bcda'],
  [['abcd', 'abcde'], 'bcde'],
  [['abcd', 'abcd'], 'bcda'],
  [['abcd', 'abdc'], 'bdca'],
  [['bc'], 'bcbc'],
  [['bcd'], 'bcdb'],
  [['ac'], 'caca'],
  [['axc'], 'xcax'],
  [['acb'], 'cbac'],
])('a, b and c take turns, and b is on call: %j gives %s', (edits, expected) => {
  expect(listAfter('abc', ...edits)).toBe(expected);
});

test('a new start, or one that is still ahead, counts from the first person', () => {
  const later = '2028-01-03T09:00';
  expect(keepTurn(read('abc'), read('abcd', '2027-01-11T09:00'), 2, NOW_MS)).toBe(0);
  expect(keepTurn(read('abc', later), read('dabc', later), 0, NOW_MS)).toBe(0);
});
