/**
 * The decision loop over a store in memory, for as long as decisions cannot be written.
 *
 * It goes on from a copy of the monitors' states. The committed states stay as they are, because a signed record may
 * rest only on signed votes. So the loop over PostgreSQL later resumes where it stopped, and this one is dropped.
 */
import { isProbed, type Keepalive } from '@trustmonitor/protocol';
import { suspend, type MonitorState } from '@trustmonitor/quorum';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';
import type { AgentRoster } from '../agents/roster.ts';
import { JobSender, type JobSenderDeps } from '../jobs/job-sender.ts';
import type { KeyRings } from '../keys/keyrings.ts';
import type { Decisions } from '../rounds/decisions.ts';
import type { Pacer } from '../rounds/pacing/pacer.ts';
import type { Exclusions } from '../rounds/round-members.ts';
import { NO_ATTEMPTS, Scheduler, trySchedule, type ScheduledMonitor } from '../rounds/scheduler.ts';
import { UndecidedThrottle } from '../rounds/undecided-throttle.ts';
import { readUnsigned } from '../votes/unsigned.ts';
import { DecisionLoop, type DecisionLoopDeps } from './decision-loop.ts';
import { emptyStats } from './loop-stats.ts';

export interface MemoryLoopDeps extends TaskDeps, Pick<JobSenderDeps, 'bus' | 'sender'> {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh' | 'members' | 'ring'>;
  readonly roster: JobSenderDeps['roster'] & Pick<AgentRoster, 'hears'>;
  readonly secretBox: SecretBox;
  readonly time: DecisionLoopDeps['time'];
  readonly exclusions: Exclusions;
  readonly pacer?: Pacer;
  /** The outage that the router knows of. A copied state may be older or newer than that. */
  readonly findOutage: (monitor: string) => MonitorState['incident'];
  readonly onDecided: (decisions: Decisions) => void;
}

const nothing = (): undefined => undefined;

/** Its monitors change at once, which is safe because a turn in memory waits for nothing. */
const NO_SHARDS: DecisionLoopDeps['ownership'] = {
  owned: new Map(),
  hasChanges: false,
  owns: () => false,
  settle: () => Promise.resolve(),
  hasten: nothing,
  monitorsChanged: nothing,
};

const MEMORY_WRITER: DecisionLoopDeps['writer'] = {
  isUnavailable: false,
  decideAndCommit: (decide) => Promise.resolve(decide()),
  stop: nothing,
};

export class MemoryLoop {
  readonly monitors: Pick<Scheduler, 'all' | 'get' | 'forget'>;
  readonly #deps: MemoryLoopDeps;
  readonly #scheduler: Scheduler;
  readonly #loop: DecisionLoop;

  constructor(deps: MemoryLoopDeps) {
    const scheduler = new Scheduler(deps.secretBox, deps.pacer);
    const shared = { ...deps, scheduler, ownership: NO_SHARDS, brake: { sinceMs: null } };
    this.#deps = deps;
    this.#scheduler = scheduler;
    this.monitors = scheduler;
    this.#loop = new DecisionLoop({
      ...shared,
      throttle: new UndecidedThrottle(scheduler),
      leases: { isFresh: true, shardCount: 0, silentMs: 0, wake: nothing },
      writer: MEMORY_WRITER,
      jobs: new JobSender({ ...shared, isUnrecorded: true }),
      exclusions: withoutSilentRegions(deps),
      // Receipts, pings and second opinions need the database.
      receipts: { answer: nothing, answerParts: nothing },
      heartbeats: null,
      secondOpinions: { borrowedFor: nothing },
      onForeign: nothing,
      stats: emptyStats(),
    });
  }

  start(): void {
    this.#loop.start();
  }

  stop(): Promise<void> {
    return this.#loop.stop();
  }

  checkEverywhere(id: string): void {
    this.#scheduler.hasten(id, this.#deps.clock(), true);
    this.#loop.wake();
  }

  /** Goes on with monitors of the loop over PostgreSQL. */
  copy(all: readonly ScheduledMonitor[]): void {
    if (all.length === 0) return;
    for (const scheduled of all.filter(({ definition }) => isProbed(definition.check))) {
      this.#scheduler.copy(scheduled);
      this.#align(scheduled.definition.id);
    }
    this.#loop.wake();
  }

  /** Takes up a monitor as it was last read, or its new revision. */
  watch(stored: StoredMonitor): void {
    const { id, check } = stored.definition;
    if (!isProbed(check)) {
      this.#scheduler.forget(id);
      return;
    }
    const isNew = this.#scheduler.get(id) === undefined;
    trySchedule(this.#scheduler, stored, this.#deps.clock(), this.#deps.log);
    if (isNew) this.#align(id);
    this.#loop.wake();
  }

  /** Skips the monitor's next tick if no change is pending, and `isOwed` says so. */
  yieldTick(id: string, isOwed: () => boolean): void {
    const scheduled = this.#scheduler.get(id);
    if (scheduled === undefined) return;
    const { state, nextTickAt, definition } = scheduled;
    const isIdle = state.round === null && state.streak === null;
    if (isIdle && isOwed())
      this.#scheduler.adopt(id, { ...scheduled, nextTickAt: nextTickAt + definition.intervalMs });
  }

  takeVotes(keepalive: Keepalive): void {
    const { keyRings, clock } = this.#deps;
    const voter = keyRings.ring.voters().find(({ agent }) => agent === keepalive.agent);
    if (voter === undefined) return;
    this.#loop.offerUnsigned(readUnsigned(keepalive, voter.region, clock()));
  }

  /** The next rounds then confirm whatever the router has missed, be it an outage or a recovery. */
  #align(id: string): void {
    const scheduled = this.#scheduler.get(id);
    const incident = this.#deps.findOutage(id);
    if (scheduled === undefined || scheduled.state.incident?.kind === incident?.kind) return;
    const standing = incident?.kind ?? 'up';
    const state = {
      ...suspend(scheduled.state),
      incident,
      standing,
      verdict: standing,
      streak: null,
    } as const;
    this.#scheduler.adopt(id, { state, nextTickAt: this.#deps.clock(), attempts: NO_ATTEMPTS });
  }
}

/** Without the database there is no quarantine, so a region that is not heard counts as drained. */
function withoutSilentRegions({ exclusions, keyRings, roster }: MemoryLoopDeps): Exclusions {
  return {
    get regions() {
      return exclusions.regions;
    },
    get drained() {
      const regions = keyRings.members.map(({ region }) => region);
      const silent = regions.filter((region) => !roster.hears(region));
      return new Set([...exclusions.drained, ...silent]);
    },
    unable: (check) => exclusions.unable?.(check) ?? new Set(),
    unaware: (monitor) => exclusions.unaware?.(monitor) ?? new Set(),
    isProbation: () => false,
  };
}
