/** Who does what while decisions cannot be written. Pure, and the same on all coordinators that hear each other. */
import { DUTY_SHARD } from '@trustmonitor/protocol';
import type { Presence } from './peers.ts';

type Member = Omit<Presence, 'notices'>;

export interface Duties {
  /** Its own, and those of coordinators that nobody hears. */
  readonly shards: ReadonlySet<number>;
  /** Whether the stored alerts are routed in memory too, because no router can write. */
  readonly hasStoredAlerts: boolean;
  /** Whether it sends at once. The others send only what it fails to deliver. */
  readonly isFirst: boolean;
  /** Whether the others record again, and so tell of no more changes. */
  readonly isLast: boolean;
}

export function planDuties(me: Member, peers: readonly Member[], shardCount: number): Duties {
  const all = [me, ...peers];
  const isFirst = peers.every(({ id, isInMemory }) => !isInMemory || me.id < id);
  const recorded = new Set(peers.flatMap(({ isWritable, shards }) => (isWritable ? shards : [])));
  const claimed = new Set(all.flatMap(({ shards }) => shards));
  // A coordinator that can write takes the leases of a lost one.
  const standsIn = isFirst && !all.some(({ isWritable }) => isWritable);
  const isMine = (shard: number): boolean =>
    me.shards.includes(shard) ? !recorded.has(shard) : standsIn && !claimed.has(shard);
  return {
    shards: new Set(listShards(shardCount).filter(isMine)),
    hasStoredAlerts: !me.isWritable && !recorded.has(DUTY_SHARD),
    isFirst,
    isLast: peers.length > 0 && peers.every((peer) => peer.isWritable && !peer.isInMemory),
  };
}

/** Whether a peer routes the stored alerts over PostgreSQL, and so notifies of their recoveries. */
export const isRoutedByPeer = (peers: readonly Member[]): boolean =>
  peers.some((one) => one.isWritable && !one.isInMemory && one.shards.includes(DUTY_SHARD));

/** Coordinators that lose the database together would each be first for a moment, and send the same overdue page. */
export const expectsEarlierPeer = (myId: string, peers: readonly Member[]): boolean =>
  peers.some(({ id, isWritable, isInMemory }) => id < myId && !isWritable && !isInMemory);

/**
 * The shards whose monitors a coordinator copies to memory. Beside peers it copies its own too, because it may give one away
 * just before the database is lost, and then stand in for it. In memory, a loop that waits for its commit learns of no change.
 */
export const listCopiedShards = (
  me: Member,
  peers: readonly Member[],
  shardCount: number,
): number[] =>
  listShards(shardCount).filter(
    (shard) => peers.length > 0 || me.isInMemory || !me.shards.includes(shard),
  );

const listShards = (count: number): number[] => Array.from({ length: count }, (_, shard) => shard);
