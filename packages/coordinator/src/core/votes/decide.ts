/**
 * Runs one turn's events through the engine and collects the effects. Nothing changes externally
 * until `commit.ts` has written them in one transaction. A failed write is retried with the same
 * decisions.
 */
import {
  isCutShort,
  isCutShortInV1,
  type OpenedBatch,
  type OpenedLeaf,
} from '@trustmonitor/evidence';
import { isProbed, isOneOff, type Member, type Result, type Uuid7 } from '@trustmonitor/protocol';
import {
  roundOf,
  spareIdAt,
  step,
  type Effect,
  type EngineEvent,
  type Excluded,
  type MonitorState,
} from '@trustmonitor/quorum';
import type { Loggable } from '../signing/log.ts';
import { readVote, isTimely } from './read-vote.ts';
import type {
  About,
  Ask,
  Borrow,
  ClosedRoundEffect,
  IncidentEffect,
  MonitoringEffect,
  VerdictEffect,
  VoteEffect,
} from '../rounds/effects.ts';
import { classifyRefusal, withLastRoundOnly } from '../rounds/past-rounds.ts';
import { regionsFor, type Guard, type Lender } from '../rounds/round-members.ts';
import { missedTicks, nextTick } from '../rounds/schedule.ts';
import type { BatchRow, ResultRow } from '../../platform/store/results.ts';
import {
  NONE_HEARD,
  hasAskedEarly,
  type ScheduledMonitor,
  type Scheduler,
} from '../rounds/scheduler.ts';

export interface DecisionCounts {
  late: number;
  duplicate: number;
  foreign: number;
  /** Votes from agents with too much clock skew, which a verifier would also reject. */
  skewed: number;
  missedRounds: number;
  skippedRounds: number;
}

/** A monitor's new state, adopted after the commit. */
export interface Decided {
  readonly state: MonitorState;
  readonly nextTickAt: number;
  readonly heard: ReadonlySet<string>;
}

/** Selects all of a batch's results or one monitor's, and whether they may vote. */
export interface BatchPart {
  readonly monitor: string | null;
  readonly counts: boolean;
}

const WHOLE_BATCH: BatchPart = { monitor: null, counts: true };

export class Decisions {
  readonly states = new Map<string, Decided>();
  readonly votes: About<VoteEffect>[] = [];
  readonly verdicts: About<VerdictEffect>[] = [];
  readonly rounds: About<ClosedRoundEffect>[] = [];
  readonly incidents: About<IncidentEffect>[] = [];
  readonly monitoring: About<MonitoringEffect>[] = [];
  readonly asks: About<Ask>[] = [];
  readonly borrows: About<Borrow>[] = [];
  /** Scheduled times of the ticks that opened a round. */
  readonly ticks: number[] = [];
  readonly results: ResultRow[] = [];
  readonly batches: BatchRow[] = [];
  /** The same batches, as log entries. */
  readonly batchHeads: Loggable[] = [];
  /** Votes that an agent sent again, or that belong to no open round of their monitor. */
  readonly repeats: { readonly agent: string; readonly atMs: number }[] = [];
  readonly counts: DecisionCounts = {
    late: 0,
    duplicate: 0,
    foreign: 0,
    skewed: 0,
    missedRounds: 0,
    skippedRounds: 0,
  };
  readonly #scheduler: Pick<Scheduler, 'get' | 'slotMs'>;
  #roomForEarly: number;
  readonly #enrolled: readonly Member[];
  readonly #newRoundId: (atMs: number) => Uuid7;
  readonly #guard: Guard;
  readonly #lender: Lender | undefined;
  /** Since when incidents have needed an extra round (see `brake/`); null if they do not. */
  readonly heldSinceMs: number | null;

  constructor(
    scheduler: Pick<Scheduler, 'get' | 'roomForEarly' | 'slotMs'>,
    enrolled: readonly Member[],
    newRoundId: (atMs: number) => Uuid7,
    guard: Guard,
    heldSinceMs: number | null = null,
    lender?: Lender,
  ) {
    this.#scheduler = scheduler;
    this.#roomForEarly = scheduler.roomForEarly;
    this.#enrolled = enrolled;
    this.#newRoundId = newRoundId;
    this.#guard = guard;
    this.#lender = lender;
    this.heldSinceMs = heldSinceMs;
  }

  /** Whether there is anything that must be durable before it is acted on. */
  get mustBeWritten(): boolean {
    return this.results.length + this.batches.length + this.rounds.length > 0;
  }

  /** Shards of the monitors with a new state. */
  shards(): Set<number> {
    const shards = new Set<number>();
    for (const id of this.states.keys()) {
      const shard = this.#scheduler.get(id)?.shard;
      if (shard !== undefined) shards.add(shard);
    }
    return shards;
  }

  /** Stores every result of a verified batch, and counts the votes for open rounds. */
  takeBatch(opened: OpenedBatch, arrivedAtMs: number, part = WHOLE_BATCH): void {
    this.batches.push({
      digest: opened.digest,
      agent: opened.batch.agent,
      seq: opened.batch.seq,
      envelope: JSON.stringify(opened.envelope),
      leafHashes: opened.leaves.map((leaf) => leaf.hash),
    });
    // A resent batch can appear twice in one turn, and the log rejects duplicate leaves.
    if (!this.batchHeads.some(({ digest }) => digest === opened.digest)) {
      this.batchHeads.push({
        kind: 'batch',
        digest: opened.digest,
        envelope: opened.envelope,
        publicKeys: [opened.key.publicKey],
      });
    }
    for (const leaf of opened.leaves) {
      if (part.monitor !== null && leaf.result.monitor !== part.monitor) continue;
      this.results.push({
        result: leaf.result,
        leaf: leaf.text,
        batch: opened.digest,
        index: leaf.index,
        counted: this.#countVote(leaf, opened, arrivedAtMs, part),
      });
    }
  }

  /** Handles a due monitor: deadlines first, then a new round if none is open. */
  takeDue(id: string, nowMs: number): void {
    const scheduled = this.#scheduler.get(id);
    if (scheduled === undefined) return;
    const { opinion } = scheduled;
    if (opinion !== undefined && opinion.at <= nowMs) this.#apply(scheduled, opinion);
    this.#apply(scheduled, { type: 'time', at: nowMs, ...this.#spareFor(scheduled, nowMs) });
    const { state, nextTickAt } = this.#current(scheduled);
    const isWanted = state.wantsRoundAt !== null && state.wantsRoundAt <= nowMs;
    const isTick = nextTickAt <= nowMs;
    if (!isWanted && !isTick) return;
    if (isTick) this.#advanceTick(scheduled, nowMs);
    this.#openRound(scheduled, nowMs);
  }

  /** A late round gets an id to ask ahead with, unless too many are late. */
  #spareFor(scheduled: ScheduledMonitor, nowMs: number): Excluded & { spare?: Uuid7 } {
    const { state } = this.#current(scheduled);
    const idAt = spareIdAt(state, Math.max(nowMs, state.clock));
    if (idAt === null) return {};
    if (!hasAskedEarly(state) && (this.#roomForEarly -= 1) < 0) return {};
    const { quarantined, drained } = regionsFor(scheduled.definition, this.#enrolled, this.#guard);
    return { spare: this.#newRoundId(idAt), quarantined, drained };
  }

  #openRound(scheduled: ScheduledMonitor, nowMs: number): void {
    const { definition } = scheduled;
    const regions = regionsFor(definition, this.#enrolled, this.#guard);
    // The engine's time may be ahead of a clock that was set back; the id must match it.
    const at = Math.max(nowMs, this.#current(scheduled).state.clock);
    const round = this.#newRoundId(at);
    const borrowed = this.#lender?.borrowedFor(definition);
    this.#apply(scheduled, { type: 'round.due', at, round, borrowed, ...regions });
  }

  #advanceTick(scheduled: ScheduledMonitor, nowMs: number): void {
    const { id, intervalMs } = scheduled.definition;
    const { state, nextTickAt, heard } = this.#current(scheduled);
    this.ticks.push(nextTickAt);
    this.counts.missedRounds += missedTicks(intervalMs, nextTickAt, nowMs);
    const next = nextTick(id, intervalMs, nowMs, this.#scheduler.slotMs);
    this.states.set(id, { state, nextTickAt: next, heard });
  }

  #countVote(
    { result }: OpenedLeaf,
    { batch }: OpenedBatch,
    arrivedAtMs: number,
    { counts }: BatchPart,
  ): boolean {
    // One-off checks and probation rounds never affect a verdict.
    if (isOneOff(result) || this.#guard.isProbation(result.round)) return false;
    const scheduled = this.#scheduler.get(result.monitor);
    // Every attempt of an open round is noted, whether it votes or not.
    const isNew = scheduled === undefined || this.#hear(scheduled, result);
    if (!counts || !result.final) return false;
    if (!isNew) {
      this.counts.duplicate += 1;
      this.repeats.push({ agent: result.agent, atMs: arrivedAtMs });
      return false;
    }
    if (scheduled === undefined || result.check !== scheduled.checkDigest) {
      this.counts.foreign += 1;
      this.repeats.push({ agent: result.agent, atMs: arrivedAtMs });
      return false;
    }
    // Agents of this release abstain instead.
    const { check } = scheduled.definition;
    if (isCutShort(result, check) || isCutShortInV1(result, check)) {
      this.counts.late += 1;
      return false;
    }
    if (!isTimely(result, batch.sealedAt, arrivedAtMs, this.#current(scheduled).state)) {
      this.counts.skewed += 1;
      return false;
    }
    const vote = { at: arrivedAtMs, round: result.round, ...readVote(result, check) };
    const effects = this.#apply(scheduled, { type: 'vote', ...vote });
    return effects.some((effect) => effect.type === 'vote.counted');
  }

  /**
   * Records an attempt of the open round, and returns false for a duplicate. The store keeps only
   * the first, so a conflicting second one must not produce a verdict that no stored result
   * supports.
   */
  #hear(scheduled: ScheduledMonitor, { round, agent, attempt }: Result): boolean {
    const { state, nextTickAt, heard } = this.#current(scheduled);
    if (roundOf(state, round) === undefined) return true;
    const name = `${round}/${agent}/${attempt}`;
    if (heard.has(name)) return false;
    this.states.set(scheduled.definition.id, {
      state,
      nextTickAt,
      heard: new Set(heard).add(name),
    });
    return true;
  }

  #current(scheduled: ScheduledMonitor): Decided {
    return this.states.get(scheduled.definition.id) ?? scheduled;
  }

  #apply(scheduled: ScheduledMonitor, event: EngineEvent): readonly Effect[] {
    const { state: before, nextTickAt, heard } = this.#current(scheduled);
    // Agents' canaries are irrelevant to heartbeat monitors.
    const heldSince = isProbed(scheduled.definition.check) ? this.heldSinceMs : null;
    const { state, effects } = step(before, event, heldSince);
    const isSameRound = state.round !== null && roundOf(before, state.round.id) !== undefined;
    this.states.set(scheduled.definition.id, {
      state: withLastRoundOnly(state),
      nextTickAt,
      heard: isSameRound ? heard : NONE_HEARD,
    });
    for (const effect of effects) this.#collect(scheduled, effect);
    return effects;
  }

  #collect(scheduled: ScheduledMonitor, effect: Effect): void {
    switch (effect.type) {
      case 'ask':
        this.asks.push({ scheduled, effect });
        return;
      case 'borrow':
        this.borrows.push({ scheduled, effect });
        return;
      case 'round.closed':
        this.rounds.push({ scheduled, effect });
        return;
      case 'incident':
        this.incidents.push({ scheduled, effect });
        return;
      case 'monitoring.unknown':
      case 'monitoring.restored':
        this.monitoring.push({ scheduled, effect });
        return;
      case 'round.skipped':
        this.counts.skippedRounds += 1;
        return;
      case 'vote.refused':
        this.counts[classifyRefusal(effect, this.#current(scheduled).state)] += 1;
        return;
      case 'vote.counted':
        this.votes.push({ scheduled, effect });
        return;
      case 'verdict.changed':
        this.verdicts.push({ scheduled, effect });
        return;
    }
  }
}
