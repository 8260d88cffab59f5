/**
 * Tracks each round from its first job to its verdict, and then emits its spans:
 *
 *     round
 *       job (one for each region that was asked; the agent's probe is below it)
 *       decide (until it was committed)
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Tracing } from '@trustmonitor/tracing';
import type { Decisions } from '../../../core/rounds/decisions.ts';
import { spansOfRound, type RoundTrace } from './spans.ts';

/** Limit on tracked rounds. Some never close here, so the oldest are evicted. */
const MAX_ROUNDS = 20_000;

export class RoundTracer {
  readonly #tracing: Tracing;
  readonly #open = new Map<Uuid7, RoundTrace>();

  constructor(tracing: Tracing) {
    this.#tracing = tracing;
  }

  /** Called for decisions that are committed. */
  observe(decisions: Decisions, committedAtMs: number): void {
    if (!this.#tracing.isOn) return;
    for (const { effect } of decisions.asks) {
      const { asked } = this.#of(effect.round);
      for (const region of effect.regions) {
        // A region's span starts with its first job, even if the job is resent.
        if (!asked.has(region)) asked.set(region, { atMs: effect.at, phase: effect.phase });
      }
    }
    for (const { effect } of decisions.votes) {
      const { at, vote, agent } = effect;
      this.#of(effect.round).votes.set(effect.region, { atMs: at, vote, agent });
    }
    for (const closed of decisions.rounds) {
      const { id } = closed.effect.round;
      const trace = this.#of(id);
      this.#open.delete(id);
      this.#tracing.record(() => spansOfRound(closed, trace, decisions, committedAtMs));
    }
  }

  #of(round: Uuid7): RoundTrace {
    const known = this.#open.get(round);
    if (known !== undefined) return known;
    const trace: RoundTrace = { asked: new Map(), votes: new Map() };
    this.#open.set(round, trace);
    if (this.#open.size > MAX_ROUNDS) {
      const [oldest] = this.#open.keys();
      if (oldest !== undefined) this.#open.delete(oldest);
    }
    return trace;
  }
}
