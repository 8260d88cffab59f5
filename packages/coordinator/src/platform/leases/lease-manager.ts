/**
 * Registers this coordinator and maintains its leases: every two seconds, and at once when another
 * joins, leaves, releases a shard or lets it expire. See `plan.ts` for shards and `shard-ownership.ts` for
 * their monitors.
 *
 *     fresh -- no renewal succeeded for a lease's length, less a margin --> stale
 *     stale -- renewed --------------------------------------------------> fresh
 *
 * A stale coordinator neither dispatches nor decides, since another may hold its shards. It detects
 * this by its monotonic clock, counted from before the renewal request. That only saves work:
 * safety comes from the epoch check in the deciding transaction.
 *
 * Every second renewal waits for the disk, and only those keep it fresh. So a disk that hangs ends the
 * leases, and a crash of the database undoes no renewal that it relies on.
 *
 * A calm coordinator has no peer that waits for its renewals, so it renews less often, and without a flush. It waits for the
 * disk only beside a turn's commit that does, and when no commit has shown for half a minute that the disk works. A crash may
 * undo its renewals. A peer that starts just then can cause doubled jobs for some seconds, but no second decision.
 *
 * An expired lease that no other coordinator took is simply renewed. So a starved coordinator without peers stays fresh
 * for longer: it renews late, and nobody else would decide.
 *
 * The renewals also test the link to the database, because packets that are dropped cause no error for a long time.
 * When one is answered after a silence, the connections that are still silent are destroyed.
 *
 * Each renewal also registers the broker state (`broker-link.ts`):
 *
 *     deciding     -- its link is bad for 10 s, another's is good --> handing over
 *     handing over -- all shards released after the current turn ---> standing by
 *     standing by  -- its link is good for 10 s --------------------> deciding: gets others' surplus
 *     standing by  -- no coordinator has a good link ---------------> deciding: takes free shards
 *
 * Nothing is handed over while no coordinator has a good link.
 */
import { SHARD_COUNT } from '@trustmonitor/protocol';
import { stretchIfStarved } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import {
  deregister,
  evictNamesakes,
  forgetDeadCoordinators,
  shortenStretched,
  updateHearing,
  type Registration,
} from './coordinators-table.ts';
import type { Database } from '../store/database.ts';
import { releaseShards, takeShards, type Epochs } from './lease-table.ts';
import { notify } from '../store/notifications.ts';
import type { DatabaseSockets } from '../store/sockets.ts';
import { DatabaseSilence } from './database-silence.ts';
import type { BrokerLink, Hearing } from './broker-link.ts';
import { findPart, planLeases, untilExpiry, type Part } from './plan.ts';
import { renew, type Renewal } from './renewal-table.ts';
import { backgroundJob, type PlainJob } from '../runtime/background-job.ts';
import type { CalmDeps } from '../runtime/calm.ts';

export interface LeaseTimes {
  readonly ttlMs: number;
  readonly stepMs: number;
}

/** A killed coordinator's shards are taken within 10 s. */
const TIMES: LeaseTimes = { ttlMs: 10_000, stepMs: 2_000 };

/** The allowance for clock drift, as a fraction of the lease. */
const MARGIN = 0.1;
/** A coordinator that is silent for this fraction of a lease gets no shards. */
const LIVE = 0.5;
/** A renewal waits for the disk once this fraction of a lease has passed since the last that did. */
const FLUSH_AFTER = 0.25;
/** While calm: the steps between two renewals, and the leases between two signs that the disk works. */
const CALM = { steps: 3, flushAfter: 3 };

export interface LeaseManagerDeps extends CalmDeps {
  /** Its own connection: a renewal must not wait for decisions. */
  readonly database: Database;
  readonly me: Registration;
  /** By the monotonic clock of this process. */
  readonly brokerLink: Pick<BrokerLink, 'at' | 'noteHearing'>;
  /** Called before each renewal. */
  readonly listenToBroker?: () => Hearing;
  readonly sockets?: DatabaseSockets;
  readonly tenant: {
    take(shard: number, epoch: number): Promise<void>;
    drop(shard: number): Promise<void>;
  };
  /** Whether a turn is waiting for its commit. */
  readonly isCommitting?: () => boolean;
  /** Called when it may decide again. */
  readonly onFresh: () => void;
  readonly log: Logger;
  readonly times?: LeaseTimes | undefined;
}

export class LeaseManager {
  readonly #deps: LeaseManagerDeps;
  readonly #times: LeaseTimes;
  readonly #job: PlainJob;
  readonly #silence: DatabaseSilence;
  /** The shards given to the tenant, with their epochs. */
  readonly #mine = new Map<number, number>();
  readonly #releasing = new Set<number>();
  /** When the last renewal that counts was asked for. */
  #renewedAt = -Infinity;
  /** When a renewal or a turn last reached the disk. */
  #flushedAt = -Infinity;
  #shardCount = SHARD_COUNT;
  #part: Part = { from: 0, to: 1 };

  constructor(deps: LeaseManagerDeps) {
    this.#deps = deps;
    this.#times = deps.times ?? TIMES;
    this.#silence = new DatabaseSilence(deps.sockets);
    const { stepMs: everyMs } = this.#times;
    const plan = { name: 'renew-leases', everyMs };
    this.#job = backgroundJob(deps.log, plan, async () => (await this.#step()).nextInMs);
  }

  /** Whether its leases are known to be valid. */
  get isFresh(): boolean {
    const validMs = this.#times.ttlMs * (1 - MARGIN);
    const ageMs = performance.now() - this.#renewedAt;
    return ageMs < (this.#deps.calm.hasPeers ? validMs : stretchIfStarved(validMs));
  }

  /** For how long neither a renewal nor a commit has succeeded, since a renewal was asked for. */
  get silentMs(): number {
    return this.#silence.ms;
  }

  /** The total in the network. */
  get shardCount(): number {
    return this.#shardCount;
  }

  /** Its place among the coordinators, as of the last renewal. */
  get part(): Part {
    return this.#part;
  }

  /** Takes its share of the free shards, and resolves once they are loaded. */
  async start(): Promise<void> {
    const { database, me } = this.#deps;
    await forgetDeadCoordinators(database);
    await evictNamesakes(database, me);
    const { watched, nextInMs } = await this.#step();
    await notify(database, 'lease', me.id);
    this.#job.start(nextInMs);
    await watched;
  }

  /** Renews now. */
  wake(): void {
    this.#job.wake();
  }

  /** Another coordinator has joined, left or released a shard, so the database answers somewhere. */
  notePeer(): void {
    this.#silence.stopWaiting();
    this.wake();
  }

  /** A turn has reached the disk. */
  noteCommitted(): void {
    this.#flushedAt = performance.now();
    this.#silence.noteCommitted();
  }

  /** Releases all shards for immediate takeover. Call only after the loop has stopped. */
  async stop(): Promise<void> {
    await this.#job.stop();
    this.#silence.stop();
    const { database, me, log } = this.#deps;
    try {
      await releaseShards(database, me.id, null);
      await deregister(database, me.id);
      await notify(database, 'lease', me.id);
    } catch (error) {
      log.warn({ err: error }, 'cannot release the leases; they will expire');
    }
  }

  /** `watched` resolves once new shards are loaded; renewals do not wait for it. */
  async #step(): Promise<{ watched: Promise<unknown>; nextInMs: number }> {
    const { database, me, brokerLink, calm } = this.#deps;
    const ttlSeconds = this.#times.ttlMs / 1_000;
    const askedAt = performance.now();
    const broker = brokerLink.at(askedAt);
    const isAlone = calm.isCalm && this.isFresh;
    const isFlushed = this.#mustFlush(askedAt, isAlone);
    const hearing = this.#deps.listenToBroker?.();
    const renewal = await this.#silence.watch(
      renew(database, me, broker, ttlSeconds, ttlSeconds * LIVE, isFlushed),
    );
    const { owned, leases, live, nowMs } = renewal;
    calm.hasPeers = live.length > 1;
    if (isFlushed) this.#flushedAt = Math.max(this.#flushedAt, askedAt);
    if (isFlushed || isAlone) this.#renewed(askedAt);
    calm.note('alone', live.length === 1 && owned.size === leases.length && broker === 'there');
    if (owned.size < this.#shardCount) await shortenStretched(database, ttlSeconds);
    if (hearing !== undefined) await this.#compareHearing(hearing, live);
    this.#shardCount = leases.length;
    const view = { leases, live, me: me.id, nowMs };
    this.#part = findPart(view);
    const { take, release } = planLeases(view);
    for (const [shard, epoch] of await takeShards(database, me.id, take, ttlSeconds)) {
      owned.set(shard, epoch);
    }
    const watched = Promise.all(this.#follow(owned));
    for (const shard of release) void this.#release(shard);
    const waitMs = calm.isCalm ? this.#calmWaitMs() : this.#times.stepMs;
    return { watched, nextInMs: Math.min(waitMs, untilExpiry(view)) };
  }

  async #compareHearing({ server, hearsQuorum }: Hearing, live: Renewal['live']): Promise<void> {
    const { database, me, brokerLink } = this.#deps;
    const doesPeerHear = live.some((one) => one.id !== me.id && one.hearsQuorum === true);
    brokerLink.noteHearing(hearsQuorum, doesPeerHear, performance.now());
    const stored = live.find(({ id }) => id === me.id);
    if (stored?.server !== server || stored.hearsQuorum !== hearsQuorum)
      await updateHearing(database, me.id, { server, hearsQuorum });
  }

  #mustFlush(now: number, isAlone: boolean): boolean {
    const { ttlMs } = this.#times;
    if (!isAlone) return now - this.#renewedAt >= ttlMs * FLUSH_AFTER;
    return this.#deps.isCommitting?.() === true || now - this.#flushedAt >= ttlMs * CALM.flushAfter;
  }

  #calmWaitMs(): number {
    const { stepMs, ttlMs } = this.#times;
    const dueAt = this.#renewedAt + Math.min(CALM.steps * stepMs, ttlMs - 2 * stepMs);
    return Math.max(stepMs, dueAt - performance.now());
  }

  #renewed(askedAt: number): void {
    const wasFresh = this.isFresh;
    this.#renewedAt = askedAt;
    if (!wasFresh) this.#deps.onFresh();
  }

  /** Syncs the tenant with the leases in the database. */
  #follow(owned: Epochs): Promise<unknown>[] {
    const { tenant, log } = this.#deps;
    for (const [shard, epoch] of this.#mine) {
      if (owned.get(shard) === epoch) continue;
      if (owned.has(shard)) log.info({ shard, epoch }, 'shard has a new epoch; reloading it');
      else log.warn({ shard, epoch }, 'shard lost: another coordinator has it');
      this.#mine.delete(shard);
      void tenant.drop(shard);
    }
    return [...owned].flatMap(([shard, epoch]) => {
      if (this.#mine.has(shard) || this.#releasing.has(shard)) return [];
      this.#mine.set(shard, epoch);
      return [tenant.take(shard, epoch)];
    });
  }

  /** The turn in progress ends first; meanwhile the lease is renewed as before. */
  async #release(shard: number): Promise<void> {
    if (this.#releasing.has(shard)) return;
    const { database, me, tenant, log } = this.#deps;
    this.#releasing.add(shard);
    this.#mine.delete(shard);
    try {
      await tenant.drop(shard);
      await releaseShards(database, me.id, [shard]);
      await notify(database, 'lease', me.id);
      log.info({ shard }, 'shard given to another coordinator');
    } catch (error) {
      log.warn({ err: error, shard }, 'cannot release a shard; keeping it');
    } finally {
      this.#releasing.delete(shard);
    }
  }
}
