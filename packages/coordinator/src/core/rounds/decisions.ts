/**
 * What one turn of the loop decides. Due times (`advance-monitor.ts`) and votes (`votes/count-votes.ts`) go as events
 * to the quorum engine, a pure function in `packages/quorum`, which answers with effects:
 *
 *     a round is due                   -> ask one region, in turn (or all, if the monitor says so)
 *     that region votes up             -> the round closes: up
 *     it votes down, or is late        -> ask the others, in the same round
 *     a quorum of groups votes down    -> the round closes: down
 *     fewer than a quorum vote         -> unknown
 *     otherwise, if any vote is down   -> partial
 *     otherwise                        -> up, or degraded if most are slow
 *     a round would change an incident -> borrowed places, if any are set up, give a second opinion first,
 *                                         and can veto the change
 *     enough rounds in a row agree     -> an incident opens, is updated or is resolved
 *
 * A voting group is a set of regions with one vote, which counts for neither side if they disagree. By default, a
 * quorum is a majority of all groups, so silence never counts as down; `partial` opens no incident; and a change takes
 * two rounds that span 5 seconds, or more if the monitor flaps.
 * The rules are in the engine's `decide-round.ts` and `confirm-change.ts`.
 *
 * Its jobs are sent at once. Nothing else outside this object changes until `loop/commit.ts` has written it.
 */
import { isProbed, type Monitor } from '@trustmonitor/protocol';
import {
  roundOf,
  step,
  suspend,
  type Effect,
  type EngineEvent,
  type MonitorState,
} from '@trustmonitor/quorum';
import type { Loggable } from '../../platform/store/log.ts';
import type { BatchRow } from '../../platform/store/stored-batch.ts';
import type { ResultRow } from '../../platform/store/rounds/index.ts';
import type {
  MonitorEffect,
  Ask,
  Borrow,
  ClosedRoundEffect,
  HoldEnded,
  IncidentEffect,
  MonitoringEffect,
  RegionsEffect,
  VerdictEffect,
  VoteEffect,
} from './effects.ts';
import { classifyRefusal, withLastRoundOnly } from './past-rounds.ts';
import { NO_ATTEMPTS, type MonitorProgress, type ScheduledMonitor } from './scheduler.ts';

/** A deadline that is noticed this late has passed while the coordinator stood still. */
const STALLED_MS = 5_000;

/** Such a round starts again, in its server's turn. All that were open would otherwise ask their other regions at once. */
const wasStalled = ({ round }: MonitorState, atMs: number): boolean =>
  round?.phase === 'primary' && round.hold !== undefined && atMs - round.deadlineAt > STALLED_MS;

/** Votes that did not count, and rounds that did not open. */
export interface DecisionCounts {
  late: number;
  duplicate: number;
  foreign: number;
  /** Votes from agents with too much clock skew, which a verifier would also reject. */
  skewed: number;
  missedRounds: number;
  skippedRounds: number;
}

export interface RecoveryHolds {
  /** Whether the monitor's incident must stay open, because earlier votes are on their way. */
  holds(monitor: Monitor, state: MonitorState, atMs: number): boolean;
  /** Whether its rounds may have to end an outage that only those votes show, and so must ask every region. */
  needsQuorum(monitor: string): boolean;
  /** Whether those votes include failures, so that an outage that is confirmed now may have begun earlier. */
  awaitsFailures(monitor: string): boolean;
}

export class Decisions {
  /** By monitor. The scheduler adopts them after the commit. */
  readonly states = new Map<string, MonitorProgress>();
  /** The shards of those monitors, and of the batches. */
  readonly shards = new Set<number>();

  readonly asks: MonitorEffect<Ask>[] = [];
  readonly endedHolds: MonitorEffect<HoldEnded>[] = [];
  readonly borrows: MonitorEffect<Borrow>[] = [];
  readonly votes: MonitorEffect<VoteEffect>[] = [];
  readonly rounds: MonitorEffect<ClosedRoundEffect>[] = [];
  readonly verdicts: MonitorEffect<VerdictEffect>[] = [];
  readonly incidents: MonitorEffect<IncidentEffect>[] = [];
  readonly regions: MonitorEffect<RegionsEffect>[] = [];
  readonly monitoring: MonitorEffect<MonitoringEffect>[] = [];

  readonly batches: BatchRow[] = [];
  /** The same batches, as log entries. */
  readonly batchHeads: Loggable[] = [];
  readonly results: ResultRow[] = [];
  /** Of agents that were cut off. They say nothing about the present, so a turn only stores them. */
  readonly repeated: ResultRow[] = [];

  /** Scheduled times of the ticks that opened a round. */
  readonly ticks: number[] = [];
  /** How many late rounds began to ask early: see `hasAskedEarly`. */
  askedEarly = 0;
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
  /** Since when incidents have needed an extra round (see `fleet/brake/`); null if they do not. */
  readonly brakeSinceMs: number | null;

  readonly recoveries: RecoveryHolds | undefined;

  constructor(brakeSinceMs: number | null = null, recoveries?: RecoveryHolds) {
    this.recoveries = recoveries;
    this.brakeSinceMs = brakeSinceMs;
  }

  /** Whether there is anything that must be durable before it is acted on. */
  get mustBeWritten(): boolean {
    return this.results.length + this.batches.length + this.rounds.length > 0;
  }

  /** Runs one event through the quorum engine, and keeps the new state and the effects. */
  apply(scheduled: ScheduledMonitor, event: EngineEvent): readonly Effect[] {
    const { state: found, nextTickAt, attempts } = this.read(scheduled);
    const before = wasStalled(found, event.at) ? suspend(found) : found;
    // The brake makes agents test their own connection again. No agent checks a heartbeat, so it is not braked.
    const brakedSince = isProbed(scheduled.definition.check) ? this.brakeSinceMs : null;
    const isHeld = this.recoveries?.holds(scheduled.definition, before, event.at);
    const { state, effects } = step(before, event, brakedSince, isHeld);
    const isSameRound = state.round !== null && roundOf(before, state.round.id) !== undefined;
    this.write(scheduled, {
      state: withLastRoundOnly(state),
      nextTickAt,
      attempts: isSameRound ? attempts : NO_ATTEMPTS,
    });
    for (const effect of effects) this.#collect(scheduled, effect);
    return effects;
  }

  /** The monitor as this turn has left it so far. */
  read(scheduled: ScheduledMonitor): MonitorProgress {
    return this.states.get(scheduled.definition.id) ?? scheduled;
  }

  write({ definition, shard }: ScheduledMonitor, progress: MonitorProgress): void {
    this.states.set(definition.id, progress);
    this.shards.add(shard);
  }

  #collect(scheduled: ScheduledMonitor, effect: Effect): void {
    switch (effect.type) {
      case 'ask':
        this.asks.push({ scheduled, effect });
        return;
      case 'hold.ended':
        this.endedHolds.push({ scheduled, effect });
        return;
      case 'borrow':
        this.borrows.push({ scheduled, effect });
        return;
      case 'vote.counted':
        this.votes.push({ scheduled, effect });
        return;
      case 'vote.refused':
        this.counts[classifyRefusal(effect, this.read(scheduled).state)] += 1;
        return;
      case 'round.closed':
        this.rounds.push({ scheduled, effect });
        return;
      case 'round.skipped':
        this.counts.skippedRounds += 1;
        return;
      case 'verdict.changed':
        this.verdicts.push({ scheduled, effect });
        return;
      case 'incident':
        this.incidents.push({ scheduled, effect });
        return;
      case 'regions.changed':
        this.regions.push({ scheduled, effect });
        return;
      case 'monitoring.unknown':
      case 'monitoring.restored':
        this.monitoring.push({ scheduled, effect });
        return;
    }
  }
}
