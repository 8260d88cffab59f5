/**
 * The monitors whose decisions the database refuses. They are checked and paged from memory, as all monitors are
 * while the database is away.
 *
 *     stored  -- the end of a round is refused, or two votes are --> refused  its round is abandoned
 *     refused -- the same happens in a trial ----------------------> refused  the next trial waits twice as long
 *     refused -- a round is stored, and no change is pending ------> stored
 *
 * One refused vote in a round may be its agent's fault, and the others can decide without it.
 * The loop in memory skips a tick for each round of a trial, so the target is checked no more often than before.
 */
import { isTrustMonitorError, traceIdOf } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { errorText } from '../../platform/runtime/errors.ts';
import type { Decisions } from '../rounds/decisions.ts';
import type { Ask, MonitorEffect } from '../rounds/effects.ts';
import type { Scheduler } from '../rounds/scheduler.ts';

const MAX_INTERVALS_BETWEEN_TRIALS = 8;

export interface Refusal {
  readonly monitor: string;
  readonly name: string;
  /** The first error. */
  readonly error: string;
  /** Whether a trial has failed too. */
  readonly isRepeated: boolean;
}

interface RefusalDeps extends Pick<TaskDeps, 'clock' | 'log'> {
  readonly scheduler: Pick<Scheduler, 'get' | 'giveUpRound'>;
}

export class Refusals {
  readonly #deps: RefusalDeps;
  readonly #refused = new Map<string, { readonly error: string; readonly intervals: number }>();
  /** By monitor: the one vote that was refused since its last decided round. */
  readonly #votes = new Map<string, string>();
  /** By monitor: the rounds of its trials for which no tick was skipped yet, and the latest one. */
  readonly #trials = new Map<string, { readonly latest: string; owed: number }>();

  constructor(deps: RefusalDeps) {
    this.#deps = deps;
  }

  /** Of the monitors that are still scheduled here. */
  get all(): Refusal[] {
    return [...this.#refused].flatMap(([monitor, { error, intervals }]) => {
      const name = this.#deps.scheduler.get(monitor)?.definition.name;
      return name === undefined ? [] : { monitor, name, error, isRepeated: intervals > 1 };
    });
  }

  noteAsked(asks: readonly MonitorEffect<Ask>[]): void {
    if (this.#refused.size === 0) return;
    for (const { scheduled, effect } of asks) {
      const { id } = scheduled.definition;
      const { latest, owed = 0 } = this.#trials.get(id) ?? {};
      if (this.#refused.has(id) && effect.round !== latest)
        this.#trials.set(id, { latest: effect.round, owed: owed + 1 });
    }
  }

  /** True once for each round of a trial. */
  takeTrialRound(monitor: string): boolean {
    const trials = this.#trials.get(monitor);
    if (trials === undefined || trials.owed === 0) return false;
    trials.owed -= 1;
    return true;
  }

  noteVote(monitor: string, agent: string, error: unknown): void {
    const round = this.#deps.scheduler.get(monitor)?.state.round?.id;
    if (round === undefined) return;
    const vote = `${round}/${agent}`;
    if ((this.#votes.get(monitor) ?? vote) === vote) this.#votes.set(monitor, vote);
    else this.abandonRound(monitor, error);
  }

  abandonRound(monitor: string, err: unknown): void {
    const { scheduler, clock, log } = this.#deps;
    const scheduled = scheduler.get(monitor);
    if (scheduled === undefined) return;
    const round = scheduled.state.round?.id;
    const trace = round === undefined ? {} : { round, traceId: traceIdOf(round) };
    log.error({ err, monitor, ...trace }, 'cannot store a decision; abandoning its round');
    const before = this.#refused.get(monitor);
    const intervals = before ? Math.min(2 * before.intervals, MAX_INTERVALS_BETWEEN_TRIALS) : 1;
    this.#refused.set(monitor, { error: before?.error ?? errorText(err), intervals });
    this.#votes.delete(monitor);
    const afterMs = clock() + (intervals - 1) * scheduled.definition.intervalMs;
    // If the votes of its earlier rounds are lost, no record can ever be signed with them.
    scheduler.giveUpRound(monitor, afterMs, { dropsStreak: isTrustMonitorError(err, 'internal') });
  }

  noteStored(decisions: Decisions): void {
    if (this.#refused.size + this.#votes.size === 0) return;
    for (const { scheduled, effect } of decisions.rounds) {
      const { id } = scheduled.definition;
      if (effect.round.verdict === 'unknown' && this.#votes.has(id)) continue;
      this.#votes.delete(id);
      if (decisions.read(scheduled).state.streak !== null) continue;
      this.#refused.delete(id);
      this.#trials.delete(id);
    }
  }
}
