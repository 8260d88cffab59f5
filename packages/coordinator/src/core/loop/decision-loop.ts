/**
 * The decision loop: waits until batches arrive or monitors are due, and runs them as one turn (`turn.ts`).
 *
 * Turns never overlap, so a burst is committed as a group and the database sets the pace. While it
 * is unavailable, no round opens or closes and no receipt is sent. Batches queue here up to a
 * limit, and beyond that in the agents' spools. Meanwhile the same loop runs over memory (`memory-loop.ts`).
 *
 * `loop-wiring.ts`, beside `core/`, connects it to NATS and to the other features.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  isPush,
  isTrustMonitorError,
  LONGEST_LEAD_MS,
  type OverdueProbe,
} from '@trustmonitor/protocol';
import { stretchIfStarved } from '@trustmonitor/timeouts';
import { TICK_MS, untilTick } from '../../platform/runtime/tick.ts';
import { Wakeup } from '../../platform/runtime/wakeup.ts';
import type { LeaseManager } from '../../platform/leases/lease-manager.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { JobSender } from '../jobs/job-sender.ts';
import type { KeyRings, KeyRingSnapshot } from '../keys/keyrings.ts';
import type { Exclusions } from '../rounds/round-members.ts';
import type { Scheduler } from '../rounds/scheduler.ts';
import type { UnsignedResult } from '../votes/unsigned.ts';
import type { ReceivedBatch } from '../votes/verify-batch.ts';
import { Backlog } from './backlog.ts';
import type { LoopStats } from './loop-stats.ts';
import { runTurnSafely, type FailedCommitDeps } from './failed-commit.ts';
import type { Brake } from './plug-ins.ts';
import { Refusals, type Refusal } from './refusals.ts';
import type { ShardOwnership } from './shard-ownership.ts';
import type { Turn, TurnDeps } from './turn.ts';
import type { TimeDoubts } from '../../platform/runtime/clock.ts';
import { afterCommit } from '../../platform/store/held-commit.ts';

const MAX_BATCHES_PER_TURN = 400;
const MAX_BYTES_PER_TURN = 4 * 1024 * 1024;
/**
 * Open no more rounds than one turn can take the results of, even if every region responds. When
 * turns slow down, rounds then open late instead of timing out and escalating to all regions.
 */
const MAX_DUE_PER_TURN = 500;
/** A second's rounds of 60,000 monitors. Any more open when they are due. */
const MAX_UPCOMING_PER_TURN = 2_000;
/**
 * Due rounds wait 1 ms per 1,000 monitors, so that many share a turn and a message. With a third of the network's monitors,
 * they wait three times as long as with all: otherwise each coordinator would take as many turns as a lone one.
 */
const LONGEST_GRACE_MS = 50;
/** In a small network, a batch waits this long for those of other regions: a commit costs more than its results. */
const GATHER = { waitMs: 15, upToMonitors: 2_000 };
/** While the loop is paused. A report that is dropped only delays asking other regions. */
const MAX_OVERDUE = 10_000;
const RETRY_MS = 500;
/** A turn that takes this long has the link to the database tested. */
const SLOW_TURN_MS = 1_000;
/** A database that confirms nothing for this long counts as unavailable, even if no statement has failed yet. */
const SILENT_MS = 3_000;
/** The timer is never set for longer, so that a missed wake-up costs a second at most. */
const LONGEST_WAIT_MS = TICK_MS;

export interface DecisionLoopDeps extends TurnDeps {
  /** The owned shards. Changes are applied between turns. */
  readonly ownership: Pick<
    ShardOwnership,
    'owned' | 'owns' | 'hasChanges' | 'settle' | 'hasten' | 'monitorsChanged'
  >;
  /** The loop pauses while they are not known to be valid. */
  readonly leases: Pick<LeaseManager, 'isFresh' | 'shardCount' | 'silentMs' | 'wake'>;
  /** It also pauses while the time is about to move, so that no outage gets the old one. */
  readonly time: Pick<TimeDoubts, 'isAboutToMove'>;
  readonly jobs: Pick<JobSender, 'send' | 'resend'>;
  /** Whether every agent waits for the start of a job that is sent early. Without it, none is. */
  readonly maySendEarly?: () => boolean;
  /** Which keys may vote, and where their regions are. */
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
  readonly database: Queryable;
  /** Called when an early round is requested for a monitor that is not scheduled here. */
  readonly onForeign: (monitor: string) => void;
}

export class DecisionLoop {
  readonly stats: LoopStats;
  /** The monitors of the owned shards. */
  readonly monitors: Pick<Scheduler, 'all' | 'get' | 'size' | 'pacer' | 'journalIndex'>;
  readonly quarantine: Exclusions;
  readonly brake: Brake;
  readonly #deps: DecisionLoopDeps & FailedCommitDeps;
  readonly #backlog = new Backlog<ReceivedBatch>();
  readonly #unsigned: UnsignedResult[] = [];
  readonly #overdue: OverdueProbe[] = [];
  readonly #wakeup = new Wakeup();
  /** When the turn in progress began; null between turns. */
  #turnSince: number | null = null;
  #queued: { readonly atMs: number; readonly resolve: () => void } | null = null;
  /** By the monotonic clock: the tick until which upcoming rounds have been opened. */
  #lookAheadAt = 0;
  #stopping = false;
  #running: Promise<void> = Promise.resolve();

  constructor(deps: DecisionLoopDeps) {
    const refusals = new Refusals(deps);
    const onDecided: TurnDeps['onDecided'] = (decisions) => {
      refusals.noteStored(decisions);
      deps.onDecided(decisions);
    };
    this.#deps = { ...deps, refusals, onDecided, reloadKeys: () => this.#reloadKeys() };
    this.stats = deps.stats;
    this.monitors = deps.scheduler;
    this.quarantine = deps.exclusions;
    this.brake = deps.brake;
  }

  /** Whether the leases are known to be valid. */
  get isFresh(): boolean {
    return this.#deps.leases.isFresh;
  }

  /** Of the whole network. */
  get shardCount(): number {
    return this.#deps.leases.shardCount;
  }

  get ownedShards(): readonly number[] {
    return [...this.#deps.ownership.owned.keys()];
  }

  /** True while decisions cannot be written. */
  get isDatabaseUnavailable(): boolean {
    return this.#deps.writer.isUnavailable || this.silentMs >= stretchIfStarved(SILENT_MS);
  }

  /** For how long the database has owed an answer, and confirmed nothing. */
  get silentMs(): number {
    return this.#deps.leases.silentMs;
  }

  /** Whether a turn has begun and not ended, as while it waits for its commit. */
  get isInTurn(): boolean {
    return this.#turnSince !== null;
  }

  /** Why the database refuses the decisions of some monitors. */
  get refusals(): readonly Refusal[] {
    return this.#deps.refusals.all;
  }

  get refusedMonitors(): ReadonlySet<string> {
    return new Set(this.refusals.map(({ monitor }) => monitor));
  }

  takeTrialRound(monitor: string): boolean {
    return this.#deps.refusals.takeTrialRound(monitor);
  }

  /** Whether its commits and the renewals of its leases reach the database. */
  get canWrite(): boolean {
    return this.isFresh && !this.isDatabaseUnavailable;
  }

  /** Age of the current turn or delay of the most overdue monitor, whichever is greater. */
  get lagMs(): number {
    const { clock, scheduler } = this.#deps;
    const now = clock();
    return now - Math.min(now, this.#turnSince ?? now, scheduler.nextDueAt ?? now);
  }

  /** The shard that is handed over last. Results sent there reach this coordinator. */
  get firstShard(): number {
    return Math.min(...this.ownedShards);
  }

  start(): void {
    this.#running = this.#run();
  }

  /** Stops after the current turn. Open rounds are abandoned. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.#deps.writer.stop();
    this.#wakeup.wake();
    await this.#running;
  }

  wake(): void {
    this.#wakeup.wake();
  }

  /**
   * Queues a batch, or drops it if the backlog is full or its shard is not owned. A dropped batch
   * gets no receipt, so the agent resends it.
   */
  offer(batch: ReceivedBatch): boolean {
    if (this.#stopping || !this.#deps.ownership.owns(batch) || !this.#backlog.add(batch)) {
      this.stats.droppedBatches += 1;
      return false;
    }
    this.#wakeup.wake();
    return true;
  }

  /** Needs no limit, because a turn in memory waits for nothing. */
  offerUnsigned(results: readonly UnsignedResult[]): void {
    this.#unsigned.push(...results);
    this.#wakeup.wake();
  }

  /** Takes an agent's word that these probes are overdue. */
  offerOverdue(probes: readonly OverdueProbe[]): void {
    if (this.#overdue.length < MAX_OVERDUE) this.#overdue.push(...probes);
    this.#wakeup.wake();
  }

  /** Resolves when a round that is due now would have opened. Replaces an earlier call. */
  queueUp(): Promise<void> {
    return new Promise((resolve) => {
      this.#queued = { atMs: this.#deps.clock(), resolve };
      this.#wakeup.wake();
    });
  }

  /** Requests the monitor's next round immediately. */
  hasten(id: string): void {
    if (this.#deps.scheduler.get(id) === undefined) this.#deps.onForeign(id);
    else this.#deps.ownership.hasten(id);
  }

  /** Checks one of its own monitors now, from every region. */
  checkEverywhere(id: string): void {
    this.#deps.ownership.hasten(id, true);
  }

  /** For an agent that got short jobs of monitors whose definitions it lacks. */
  resendJobs(agent: string, monitors: readonly string[]): void {
    this.#deps.jobs.resend(agent, monitors);
  }

  /** Reports created, changed or deleted monitors. Their coordinators are notified too. */
  monitorsChanged(ids: Iterable<string>): void {
    void afterCommit(() => this.#deps.ownership.monitorsChanged(ids));
  }

  async #run(): Promise<void> {
    while (!this.#stopping) {
      await this.#wakeup.wait(this.#waitMs());
      if (this.#expectsMoreBatches()) await sleep(GATHER.waitMs);
      await this.#deps.ownership.settle();
      if (this.#isPaused()) continue;
      this.#turnSince = this.#deps.clock();
      const slow = setTimeout(() => this.#deps.leases.wake(), SLOW_TURN_MS);
      await runTurnSafely(this.#gather(), this.#deps).finally(() => clearTimeout(slow));
      this.#turnSince = null;
      this.#backlog.noteAnswered();
      const nextDueAt = this.#deps.scheduler.nextDueAt ?? Infinity;
      if (this.#queued !== null && nextDueAt >= this.#queued.atMs) this.#queued.resolve();
    }
  }

  #expectsMoreBatches(): boolean {
    if (this.#backlog.size !== 1 || this.#deps.scheduler.size > GATHER.upToMonitors) return false;
    return this.#deps.keyRings.current.members.filter((one) => !isPush(one)).length > 1;
  }

  #isPaused(): boolean {
    return this.#deps.time.isAboutToMove() || !this.isFresh;
  }

  #waitMs(): number {
    const { ownership, leases, scheduler, clock } = this.#deps;
    if (ownership.hasChanges) return 0;
    if (this.#isPaused()) return LONGEST_WAIT_MS;
    if (this.#backlog.size + this.#overdue.length > 0) return 0;
    const dueAt = scheduler.nextDueAt;
    if (dueAt === null) return LONGEST_WAIT_MS;
    const parts = Math.max(1, leases.shardCount / Math.max(1, ownership.owned.size));
    const graceMs = Math.min(LONGEST_GRACE_MS, Math.floor((scheduler.size * parts ** 2) / 1_000));
    const waitMs = dueAt + graceMs - clock();
    return waitMs < untilTick(TICK_MS) ? waitMs : LONGEST_WAIT_MS;
  }

  /**
   * Collects the next turn's input. If batches remain queued, the turn's time is the arrival of the
   * oldest of them, so a vote that arrived in time is never overtaken by its deadline.
   */
  #gather(): Turn {
    const { clock, scheduler, throttle, keyRings } = this.#deps;
    const received = this.#backlog.take(MAX_BATCHES_PER_TURN, MAX_BYTES_PER_TURN);
    const atMs = this.#backlog.oldestAtMs ?? clock();
    throttle.release();
    const due = throttle.admit(scheduler.takeDue(atMs, MAX_DUE_PER_TURN));
    this.stats.waitingUnknown = throttle.waiting;
    const [unsigned, overdue] = [this.#unsigned.splice(0), this.#overdue.splice(0)];
    const upcoming = this.#listUpcoming(atMs);
    return { keys: keyRings.current, received, unsigned, overdue, due, upcoming, atMs };
  }

  /** Once for each tick, at which the process is awake anyway, and only if no due monitor is left behind. */
  #listUpcoming(atMs: number): string[] {
    const { scheduler, maySendEarly } = this.#deps;
    const now = performance.now();
    const untilNextMs = untilTick(TICK_MS, now);
    const tickAt = Math.floor(now) + untilNextMs;
    if (tickAt === this.#lookAheadAt || (scheduler.nextDueAt ?? Infinity) <= atMs) return [];
    this.#lookAheadAt = tickAt;
    if (maySendEarly?.() !== true) return [];
    // A little beyond the next tick, whose own jobs need time to reach their agents.
    const leadMs = Math.min(LONGEST_LEAD_MS, untilNextMs + LONGEST_LEAD_MS - TICK_MS);
    return scheduler.listUpcoming(atMs + leadMs).slice(0, MAX_UPCOMING_PER_TURN);
  }

  async #reloadKeys(): Promise<KeyRingSnapshot> {
    const { keyRings, database } = this.#deps;
    for (;;) {
      try {
        await keyRings.refresh(database);
        return keyRings.current;
      } catch (error) {
        if (this.#stopping || !isTrustMonitorError(error, 'postgres.unavailable')) throw error;
        await sleep(RETRY_MS);
      }
    }
  }
}
