/**
 * The coordinator's main loop. Each turn takes the received batches and due monitors, decides,
 * commits, and only then sends anything:
 *
 *     waiting -> taking in -> deciding -> committing -> carrying out -> waiting
 *                                             |  ^
 *                                             v  | (database unavailable: same decisions)
 *                                           retrying
 *
 * Turns never overlap, so a burst is committed as a group and the database sets the pace. While it
 * is unavailable, no round opens or closes and no receipt is sent. Batches queue here up to a
 * limit, and beyond that in the agents' spools.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Bus } from '@trustmonitor/bus';
import { isProbed, isTrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { Backlog } from './backlog.ts';
import { BatchAnswers } from './batch-answers.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { CommitContext } from './commit.ts';
import { countTurn, type CycleStats } from './cycle-stats.ts';
import { Decisions } from '../votes/decide.ts';
import type { About, Ask } from '../rounds/effects.ts';
import type { Lender } from '../rounds/round-members.ts';
import type { JobSender } from './job-sender.ts';
import type { ReportKey } from '../keys/report-key.ts';
import { RingSuperseded, type KeyRings, type KeyRingSnapshot } from '../keys/keyrings.ts';
import { verifyBatch, type ReceivedBatch } from '../votes/verify-batch.ts';
import { Isolation, isPassing, type Turn } from './isolation.ts';
import type { ShardOwnership } from './shard-ownership.ts';
import type { Brake, HeartbeatVoter, Quarantine } from './plug-ins.ts';
import { listObservations, type Observation } from '../votes/observations.ts';
import { TurnWriter } from './turn-writer.ts';
import { UnknownLimit } from '../rounds/unknown-limit.ts';
import type { Scheduler } from '../rounds/scheduler.ts';
import { newRoundId } from '../rounds/round-id.ts';
import { Wakeup } from '../../platform/runtime/wakeup.ts';

const MAX_BATCHES_PER_TURN = 400;
const MAX_BYTES_PER_TURN = 4 * 1024 * 1024;
/**
 * Open no more rounds than one turn can take the results of, even if every region responds. When
 * turns slow down, rounds then open late instead of timing out and escalating to all regions.
 */
const MAX_DUE_PER_TURN = 500;
/** Due rounds wait 1 ms per 1,000 monitors, so that many share a turn and a message. */
const LONGEST_GRACE_MS = 50;
/** In a small network, a batch waits this long for those of other regions: a commit costs more than its results. */
const GATHER_MS = 15;
const RETRY_MS = 500;
/** The timer is never set for longer, so that a missed wake-up costs a second at most. */
const LONGEST_WAIT_MS = 1_000;

export interface CycleDeps {
  readonly scheduler: Scheduler;
  /** The held shards. Changes are applied between turns. */
  readonly ownership: ShardOwnership;
  /** Whether the leases are known to be valid. The loop pauses while they are not. */
  readonly isFresh: () => boolean;
  readonly stats: CycleStats;
  /** Which keys may vote, and where their regions are. */
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
  readonly bus: Bus;
  readonly jobs: Pick<JobSender, 'send'>;
  /** Regions to exclude. Observes every stored result. */
  readonly quarantine: Quarantine;
  /** Asks borrowed places. Observes every turn. */
  readonly opinions?: Lender & { observe(turn: Decisions): void };
  /** Delays incidents during a fleet-wide change. Observes every closed round. */
  readonly brake: Brake;
  /** Votes on heartbeat monitors; null if unavailable. */
  readonly push: HeartbeatVoter | null;
  readonly clock: Clock;
  readonly commit: Omit<CommitContext, 'ring' | 'signer' | 'isDateDoubtful'> & {
    readonly reportKey: Pick<ReportKey, 'forRecords'>;
  };
  readonly log: Logger;
  /** Called with observations of agents from each commit and each rejected batch. */
  readonly onSeen: (seen: readonly Observation[]) => void;
  /** Called with all applied decisions, whether or not they needed a write. */
  readonly onDecided: (decisions: Decisions) => void;
  /** Called after each commit. */
  readonly onCommitted: (written: Decisions) => void;
  /** Called when an early round is requested for a monitor that is not watched here. */
  readonly onForeign: (monitor: string) => void;
}

export class Cycle {
  readonly stats: CycleStats;
  readonly #deps: CycleDeps;
  readonly #backlog = new Backlog<ReceivedBatch>();
  readonly #wakeup = new Wakeup();
  readonly #writer: TurnWriter;
  readonly #unknownLimit: UnknownLimit;
  readonly #answers: BatchAnswers;
  readonly #isolation: Isolation;
  /** When the turn in progress began; null between turns. */
  #turnSince: number | null = null;
  #queued: { readonly atMs: number; readonly resolve: () => void } | null = null;
  #stopping = false;
  #running: Promise<void> = Promise.resolve();

  constructor(deps: CycleDeps) {
    this.#deps = deps;
    this.stats = deps.stats;
    this.#writer = new TurnWriter(deps);
    this.#unknownLimit = new UnknownLimit(deps.scheduler);
    this.#answers = new BatchAnswers(deps);
    this.#isolation = new Isolation({
      ...deps,
      answers: this.#answers,
      isHeld: (batch) => this.#isHeld(batch),
      turn: (turn) => this.#turn(turn),
      decide: (turn, fill) => this.#decide(turn, fill),
      carryOut: (decisions) => this.#carryOut(decisions, []),
      refreshedKeys: () => this.#refreshedKeys(),
    });
    deps.ownership.onNews = () => this.wake();
  }

  /** True while decisions cannot be written. */
  get databaseAway(): boolean {
    return this.#writer.isAway;
  }

  /** Age of the current turn or delay of the most overdue monitor, whichever is greater. */
  get lagMs(): number {
    const { clock, scheduler } = this.#deps;
    const now = clock();
    return now - Math.min(now, this.#turnSince ?? now, scheduler.nextDueAt ?? now);
  }

  /** The shard that is handed over last. Results sent there reach this coordinator. */
  get firstShard(): number {
    return Math.min(...this.#deps.ownership.held.keys());
  }

  start(): void {
    this.#running = this.#run();
  }

  /** Stops after the current turn. Open rounds are abandoned. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.#writer.stop();
    this.#wakeup.wake();
    await this.#running;
  }

  wake(): void {
    this.#wakeup.wake();
  }

  /**
   * Queues a batch, or drops it if the backlog is full or its shard is not held. A dropped batch
   * gets no receipt, so the agent resends it.
   */
  offer(batch: ReceivedBatch): boolean {
    if (this.#stopping || !this.#isHeld(batch) || !this.#backlog.add(batch)) {
      this.stats.turnedAwayBatches += 1;
      return false;
    }
    this.#wakeup.wake();
    return true;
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

  /** Reports created, changed or deleted monitors. Their coordinators are notified too. */
  monitorsChanged(ids: Iterable<string>): void {
    this.#deps.ownership.monitorsChanged(ids);
  }

  async #run(): Promise<void> {
    while (!this.#stopping) {
      await this.#wakeup.wait(this.#waitMs());
      if (this.#backlog.size === 1 && this.#deps.scheduler.slotMs > 0) await sleep(GATHER_MS);
      await this.#deps.ownership.settle();
      if (!this.#deps.isFresh()) continue;
      this.#turnSince = this.#deps.clock();
      await this.#turn(this.#gather());
      this.#turnSince = null;
      const nextDueAt = this.#deps.scheduler.nextDueAt ?? Infinity;
      if (this.#queued !== null && nextDueAt >= this.#queued.atMs) this.#queued.resolve();
    }
  }

  #waitMs(): number {
    const { ownership, isFresh, scheduler, clock } = this.#deps;
    if (ownership.hasNews) return 0;
    if (!isFresh()) return LONGEST_WAIT_MS;
    if (this.#backlog.size > 0) return 0;
    const dueAt = scheduler.nextDueAt;
    if (dueAt === null) return LONGEST_WAIT_MS;
    const graceMs = Math.min(LONGEST_GRACE_MS, Math.floor(scheduler.size / 1_000));
    return Math.min(dueAt + graceMs - clock(), LONGEST_WAIT_MS);
  }

  /**
   * Collects the next turn's input. If batches remain queued, the turn's time is the arrival of the
   * oldest of them, so a vote that arrived in time is never overtaken by its deadline.
   */
  #gather(): Turn {
    const { clock, scheduler, keyRings } = this.#deps;
    const keys = keyRings.current;
    const received = this.#backlog.take(MAX_BATCHES_PER_TURN, MAX_BYTES_PER_TURN);
    const atMs = this.#backlog.oldestAtMs ?? clock();
    this.#unknownLimit.release();
    const due = this.#unknownLimit.admit(scheduler.takeDue(atMs, MAX_DUE_PER_TURN));
    this.stats.waitingUnknown = this.#unknownLimit.waiting;
    return {
      keys,
      intakes: received.map((batch) => verifyBatch(batch, keys.ring)),
      due,
      atMs,
    };
  }

  async #turn(turn: Turn): Promise<void> {
    if (turn.intakes.length + turn.due.length === 0) return;
    try {
      this.#carryOut(await this.#write(turn), turn.due);
    } catch (error) {
      if (isPassing(error)) throw error;
      if (error instanceof RingSuperseded) await this.#turn(await this.#verifyAgain(turn));
      else await this.#isolation.isolate(turn, error);
      return;
    }
    this.#answers.answer(turn.intakes.filter((intake) => this.#isHeld(intake)));
  }

  /** Verifies the same input against the new key ring. */
  async #verifyAgain(turn: Turn): Promise<Turn> {
    const keys = await this.#refreshedKeys();
    return {
      ...turn,
      keys,
      intakes: turn.intakes.map(({ received }) => verifyBatch(received, keys.ring)),
    };
  }

  async #refreshedKeys(): Promise<KeyRingSnapshot> {
    const { keyRings, commit } = this.#deps;
    for (;;) {
      try {
        await keyRings.refresh(commit.database);
        return keyRings.current;
      } catch (error) {
        if (this.#stopping || !isTrustMonitorError(error, 'postgres.unavailable')) throw error;
        await sleep(RETRY_MS);
      }
    }
  }

  /** Votes go first: one that arrived before its deadline counts even if the turn runs later. */
  #write(turn: Turn): Promise<Decisions> {
    return this.#decide(turn, (decisions) => {
      const intakes = turn.intakes.filter((intake) => this.#isHeld(intake));
      for (const intake of intakes) {
        if (intake.accepted) decisions.takeBatch(intake.opened, intake.arrivedAtMs);
      }
      for (const id of turn.due) decisions.takeDue(id, turn.atMs);
      return intakes.map(({ shard }) => shard);
    });
  }

  /** Decides and writes, retrying without any lost shards. `fill` returns the batches' shards. */
  #decide(
    { keys }: Pick<Turn, 'keys'>,
    fill: (decisions: Decisions) => number[],
  ): Promise<Decisions> {
    const { scheduler, commit, quarantine, brake, opinions } = this.#deps;
    const { version, digest } = keys.ring;
    return this.#writer.write(
      () => {
        const decisions = new Decisions(
          scheduler,
          keys.members,
          newRoundId,
          quarantine,
          brake.sinceMs,
          opinions,
        );
        return { decisions, shards: fill(decisions) };
      },
      { ...commit, ...commit.reportKey.forRecords, ring: { version, digest } },
    );
  }

  #isHeld({ shard }: { readonly shard: number }): boolean {
    return this.#deps.ownership.held.has(shard);
  }

  /** Applies committed decisions: first in memory, then on the bus. */
  #carryOut(decisions: Decisions, due: readonly string[]): void {
    const { scheduler, push, clock, onCommitted } = this.#deps;
    for (const [id, decided] of decisions.states) scheduler.adopt(id, decided);
    scheduler.reschedule(due.filter((id) => !decisions.states.has(id)));
    this.#unknownLimit.note(decisions);
    countTurn(this.stats, decisions);
    this.#deps.onSeen(listObservations(decisions));
    this.#deps.onDecided(decisions);
    this.#deps.quarantine.observe(decisions.results);
    this.#deps.brake.observe(decisions.rounds);
    const now = clock();
    for (const tick of decisions.ticks) this.stats.lateness.observe(now - tick);
    this.#deps.jobs.send(
      decisions.asks.filter((ask) => !isHeartbeat(ask)),
      decisions,
    );
    this.#deps.opinions?.observe(decisions);
    push?.ask(decisions.asks.filter(isHeartbeat));
    if (decisions.mustBeWritten) onCommitted(decisions);
  }
}

function isHeartbeat({ scheduled }: About<Ask>): boolean {
  return !isProbed(scheduled.definition.check);
}
