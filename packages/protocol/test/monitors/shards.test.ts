import { expect, test } from 'vitest';
import { SHARD_COUNT, fnv1a, parentOfShard, shardOf } from '../../src/monitors/shards.ts';

const IDS = Array.from({ length: 4_000 }, (_, i) => `monitor-${i}`);

test('monitors start in the shards where earlier releases put them', () => {
  expect(IDS.map((id) => shardOf(id))).toEqual(IDS.map((id) => fnv1a(id) % 16));
});

test('one more shard takes monitors from its parent, and nothing else moves', () => {
  for (let count = SHARD_COUNT; count < 256; count += 1) {
    const moved = IDS.filter((id) => shardOf(id, count) !== shardOf(id, count + 1));
    const moves = new Set(moved.map((id) => `${shardOf(id, count)} ${shardOf(id, count + 1)}`));
    expect([...moves]).toEqual([`${parentOfShard(count)} ${count}`]);
  }
});
