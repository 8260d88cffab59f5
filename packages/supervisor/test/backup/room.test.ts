import { expect, test } from 'vitest';
import { chooseSurplus } from '../../src/backup/room.ts';

const WEEK = ['daily', 'daily', 'after-change', 'daily'];
const OTHERS = ['manual', 'daily', 'before-upgrade', 'before-restore', 'before-upgrade', 'manual'];

/** Each takes 100 bytes, and the first is the newest. */
test.each<[string, string[], number, number, boolean, number[]]>([
  ['all stay while as much is free', WEEK, 300, 50, true, []],
  ['the oldest gives way to the data', WEEK, 299, 50, true, [3]],
  ['another disk may be used up to its reserve', WEEK, 50, 50, false, []],
  ['the last stays', WEEK, 0, 300, false, [3, 2, 1]],
  ['none goes for a reserve that is out of reach', WEEK, 400, 900, true, []],
  ['those of people and of the last upgrade stay', OTHERS, 0, 50, true, [4]],
  [
    'a wrong clock does not cost the last',
    ['future', 'future', 'daily', 'daily'],
    0,
    200,
    true,
    [3, 1],
  ],
])('%s', (_, kinds, freeBytes, reservedBytes, holdsData, expected) => {
  const files = kinds.map((kind) => ({
    name: `trustmonitor-00000000-20200101T000000Z-${kind.replace('future', 'daily')}.tar.age`,
    bytes: 100,
    isFromFuture: kind === 'future',
  }));
  const surplus = chooseSurplus(files, { freeBytes, reservedBytes, holdsData });
  expect(surplus.map((file) => files.indexOf(file))).toEqual(expected);
});
