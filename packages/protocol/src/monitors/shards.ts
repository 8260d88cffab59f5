/**
 * Monitors fall into shards, the units of ownership, by linear hashing: one more shard takes half of the
 * monitors of one other, and nothing else moves.
 */
import { isProbed } from '../check-definitions/check.ts';
import type { Monitor } from './monitor.ts';

/** The initial count. These shards always exist. */
export const SHARD_COUNT = 16;

/** Powers of two, so that all shards have the same size. */
export const SHARD_CHOICES: readonly string[] = ['16', '32', '64', '128', '256'];

/** This shard's owner also runs singleton duties. Voting on heartbeats is one, so all heartbeat monitors are here. */
export const DUTY_SHARD = 0;

export function shardOfMonitor(
  { id, check }: Pick<Monitor, 'id' | 'check'>,
  count: number,
): number {
  return isProbed(check) ? shardOf(id, count) : DUTY_SHARD;
}

/** Among `count` shards, by FNV-1a (32 bit) of the monitor's id: stable across versions and cheap. */
export function shardOf(monitor: string, count = SHARD_COUNT): number {
  const shard = fnv1a(monitor) % (2 * highestBit(count));
  return shard < count ? shard : parentOfShard(shard);
}

/** The shard that is split to make this one. */
export const parentOfShard = (shard: number): number => shard - highestBit(shard);

const highestBit = (value: number): number => 2 ** (31 - Math.clz32(value));

/** Also spreads the start offsets of monitors over their interval. */
export function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) {
    hash ^= text.charCodeAt(i);
    hash = Math.imul(hash, 0x01000193);
  }
  return hash >>> 0;
}
