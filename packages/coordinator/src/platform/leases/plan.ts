/**
 * Decides which shards a coordinator takes and releases. Pure, and the same on all coordinators.
 *
 * A shard, as every coordinator sees it by the database's clock:
 *
 *     free  -- taken: owner set, epoch + 1 ----------------> owned
 *     owned -- renewed by its owner -----------------------> owned, expires later
 *     owned -- released: owner cleared, expires now -------> free
 *     owned -- not renewed until it expires ---------------> free
 *
 * An owned shard is never taken. Taking or splitting raises the epoch, which fences an owner that was
 * paused.
 *
 * Shares are fair if they differ by at most one, and the leader has a smaller one, because it also has the duties. Of
 * the others, those that hold the most keep the larger shares, so a fair distribution never moves. A free shard goes to the coordinator with the
 * fewest. All compute the same plan; if two saw different states, the database picks the winner.
 * Surplus shards are released one at a time, and only while none is free. The highest goes first,
 * because shard 0 carries the duties and should move least.
 *
 * If a shard stays free for long, its intended taker is probably dead, and any coordinator may take
 * it beyond its fair share.
 *
 * While at least one coordinator has a good link, the broker state (`broker-link.ts`) decides:
 *
 *     there    -- its share, as above
 *     doubtful -- keeps what it owns, and takes nothing
 *     away     -- takes nothing and releases all, as one that shuts down does
 *
 * While none has, shards stay with their owners, and free ones are taken as above. So a
 * broker outage moves nothing, and a reconnected coordinator regains its share from the others'
 * surplus.
 */
import { DUTY_SHARD } from '@trustmonitor/protocol';
import type { BrokerState } from './broker-link.ts';

/** A row of the table `shard`. A free one has no owner, or has expired. */
export interface LeaseRow {
  readonly shard: number;
  readonly owner: string | null;
  readonly epoch: number;
  readonly expiresAtMs: number;
}

export interface LiveCoordinator {
  readonly id: string;
  readonly broker: BrokerState;
}

export interface LeaseView {
  readonly leases: readonly LeaseRow[];
  /** Coordinators whose registration has not expired, without those that are shutting down. */
  readonly live: readonly LiveCoordinator[];
  readonly me: string;
  /** The database's clock. */
  readonly nowMs: number;
}

/** All other owned shards are renewed. */
export interface LeasePlan {
  readonly take: readonly number[];
  readonly release: readonly number[];
}

/** After two and a half steps, any coordinator may take a free shard. */
const LEFT_FREE_MS = 5_000;

/** A coordinator that is not among the live ones takes nothing and releases all it owns. */
export function planLeases(view: LeaseView): LeasePlan {
  const { leases, live, me, nowMs } = view;
  const isFree = (lease: LeaseRow): boolean => lease.owner === null || lease.expiresAtMs <= nowMs;
  const free = leases.filter(isFree).toSorted(byShard);
  const mine = leases
    .filter((lease) => lease.owner === me && !isFree(lease))
    .map(({ shard }) => shard)
    .toSorted((a, b) => a - b);
  const own = live.find(({ id }) => id === me);
  const able = live.filter(({ broker }) => broker === 'there');
  const isAnyAble = able.length > 0;
  if (own === undefined) return { take: [], release: mine };
  if (isAnyAble && own.broker === 'away') return { take: [], release: mine };
  if (isAnyAble && own.broker === 'doubtful') return { take: [], release: [] };

  const shares = sharesOf(leases, isAnyAble ? able : live, isFree);
  const take = free.filter(
    ({ shard, expiresAtMs }) =>
      nowMs - expiresAtMs >= LEFT_FREE_MS || takerOf(shard, free, shares) === me,
  );
  const surplus = mine.length - (shares.get(me)?.fair ?? 0);
  const release = isAnyAble && surplus > 0 && free.length === 0 ? mine.slice(-1) : [];
  return { take: take.map(({ shard }) => shard), release };
}

/** Milliseconds until another coordinator's lease expires, unless it is renewed. Infinity without one. */
export function untilExpiry({ leases, me, nowMs }: LeaseView): number {
  const left = leases
    .filter(({ owner }) => owner !== null && owner !== me)
    .map(({ expiresAtMs }) => Math.ceil(expiresAtMs - nowMs));
  return Math.min(...left.filter((ms) => ms > 0));
}

/** A stretch between 0 and 1. */
export interface Part {
  readonly from: number;
  readonly to: number;
}

/** This coordinator's place if all shards are lined up by their owners. The parts of coordinators do not overlap. */
export function findPart({ leases, me }: LeaseView): Part {
  const count = (test: (owner: string) => boolean): number =>
    leases.filter(({ owner }) => test(owner ?? '')).length / leases.length;
  return { from: count((owner) => owner < me), to: count((owner) => owner <= me) };
}

interface Share {
  readonly owned: number;
  readonly fair: number;
}

/** Each coordinator's current and fair share. */
function sharesOf(
  leases: readonly LeaseRow[],
  among: readonly LiveCoordinator[],
  isFree: (lease: LeaseRow) => boolean,
): Map<string, Share> {
  const owned = new Map(among.map(({ id }) => [id, 0]));
  for (const lease of leases) {
    const count = lease.owner === null || isFree(lease) ? undefined : owned.get(lease.owner);
    if (lease.owner !== null && count !== undefined) owned.set(lease.owner, count + 1);
  }
  const smaller = Math.floor(leases.length / owned.size);
  const larger = leases.length % owned.size;
  const leader = leases.find((lease) => lease.shard === DUTY_SHARD && !isFree(lease))?.owner;
  const leads = (id: string): number => Number(id === leader && smaller > 0);
  return new Map(
    [...owned]
      .toSorted(
        ([a, holdsA], [b, holdsB]) => leads(a) - leads(b) || holdsB - holdsA || compare(a, b),
      )
      .map(([owner, count], i) => [owner, { owned: count, fair: smaller + (i < larger ? 1 : 0) }]),
  );
}

/** Free shards are dealt out in order, each to the coordinator that then has the fewest. */
function takerOf(
  shard: number,
  free: readonly LeaseRow[],
  shares: ReadonlyMap<string, Share>,
): string | undefined {
  const counts = new Map([...shares].map(([owner, { owned }]) => [owner, owned]));
  for (const lease of free) {
    const [taker] = [...counts]
      .filter(([owner, count]) => count < (shares.get(owner)?.fair ?? 0))
      .toSorted(([a, holdsA], [b, holdsB]) => holdsA - holdsB || compare(a, b))
      .map(([owner]) => owner);
    if (taker === undefined || lease.shard === shard) return taker;
    counts.set(taker, (counts.get(taker) ?? 0) + 1);
  }
  return undefined;
}

const byShard = (a: LeaseRow, b: LeaseRow): number => a.shard - b.shard;

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
