import { expect, test } from 'vitest';
import {
  expectsEarlierPeer,
  isRoutedByPeer,
  listCopiedShards,
  planDuties,
} from '../../../src/notifying/in-memory/duties.ts';

const away = (id: string, ...shards: number[]) => ({
  id,
  shards,
  isWritable: false,
  isInMemory: true,
});
const writing = (id: string, ...shards: number[]) => ({
  id,
  shards,
  isWritable: true,
  isInMemory: false,
});

test.each([
  ['the survivor checks everything', away('b', 1), [], [0, 1, 2], true],
  ['the first of two stands in for a third', away('a', 1), [away('b', 2)], [0, 1], true],
  ['the second does not', away('b', 2), [away('a', 1)], [2], true],
  ['one that can write takes the leases instead', away('a', 1), [writing('b', 0)], [1], false],
  ['what it has taken is left to it', away('a', 0, 1), [writing('b', 0, 1, 2)], [], false],
  ['the leader routes until it is replaced', away('a', 0), [writing('b', 1, 2)], [0], true],
])('%s', (_what, me, peers, shards, hasStoredAlerts) => {
  expect(planDuties(me, peers, 3)).toMatchObject({ shards: new Set(shards), hasStoredAlerts });
});

test('one that regains the database leaves the stored alerts only to a leader that routes them there', () => {
  const returning = { ...writing('b', 0), isInMemory: true };
  const peers = [writing('b', 0), writing('b', 1), away('b', 0), returning];
  expect(peers.map((one) => isRoutedByPeer([one]))).toEqual([true, false, false, false]);
});

test('an earlier peer that has lost the database too is about to be first', () => {
  const losing = { ...away('b'), isInMemory: false };
  expect(['a', 'c'].map((me) => expectsEarlierPeer(me, [losing]))).toEqual([false, true]);
  expect(expectsEarlierPeer('c', [writing('b')])).toBe(false);
});

test('a coordinator has copied a shard before it gives it away, and a lone one copies nothing', () => {
  const me = writing('a', 0, 1, 2);
  expect(listCopiedShards(me, [writing('b')], 3)).toEqual([0, 1, 2]);
  expect(listCopiedShards(me, [], 3)).toEqual([]);
  expect(listCopiedShards(away('a', 0, 1, 2), [], 3)).toEqual([0, 1, 2]);
});
