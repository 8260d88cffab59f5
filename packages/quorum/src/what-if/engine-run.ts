/** Drives the engine through a stretch of time, as the coordinator's loop does. The engine chooses when to ask whom. */
import type { Member } from '@trustmonitor/protocol';
import type { Effect, EngineEvent } from '../events.ts';
import { spareIdAt } from '../overlap-timeouts.ts';
import { nextWake, step } from '../step.ts';
import type { MonitorState } from '../types.ts';
import type { Answer } from './answers.ts';

/** What surrounds the engine. */
export interface Surroundings {
  /** Undefined if the region stays silent. */
  answer(region: string, at: number, round: string): Answer | undefined;
  /** Sorted by region. */
  membersAt(at: number): readonly Member[];
  /** The region whose turn it is, if that is not for the engine to say. */
  primaryAt?(at: number): string | undefined;
}

type Arrival = Extract<EngineEvent, { type: 'vote' }>;

export class EngineRun {
  /** The steps of incidents and the closed rounds, in order. */
  readonly effects: Extract<Effect, { type: 'incident' | 'round.closed' }>[] = [];
  readonly #around: Surroundings;
  #state: MonitorState;
  /** Votes on their way, the earliest first. */
  readonly #arrivals: Arrival[] = [];
  #rounds = 0;
  #openedAt = -Infinity;

  constructor(state: MonitorState, around: Surroundings) {
    this.#state = state;
    this.#around = around;
  }

  /** Whether no round is open or wanted, and none has opened since that time. */
  isIdleSince(at: number): boolean {
    const { round, wantsRoundAt } = this.#state;
    return round === null && wantsRoundAt === null && this.#openedAt < at;
  }

  /** Runs everything that happens before that time, including the rounds that the engine wants. */
  advanceTo(until: number): void {
    for (;;) {
      const [arrival] = this.#arrivals;
      const { round, wantsRoundAt, clock } = this.#state;
      const wakeAt = (round === null ? wantsRoundAt : nextWake(this.#state)) ?? Infinity;
      const at = Math.max(clock, Math.min(arrival?.at ?? Infinity, wakeAt));
      if (at >= until) return;
      if (arrival !== undefined && arrival.at <= wakeAt) {
        this.#arrivals.shift();
        this.#apply(arrival);
      } else if (round === null) this.openRound(at);
      else {
        const isLate = spareIdAt(this.#state, at) !== null;
        this.#apply({ type: 'time', at, ...(isLate && { spare: this.#newId() }) });
      }
    }
  }

  /** The engine skips the round if another is open. */
  openRound(at: number): void {
    const members = this.#around.membersAt(at);
    const primary = this.#around.primaryAt?.(at);
    const rotation = members.findIndex(({ region }) => region === primary);
    if (this.#state.round === null) {
      this.#openedAt = at;
      if (rotation >= 0) this.#state = { ...this.#state, rotation };
    }
    this.#apply({ type: 'round.due', at, round: this.#newId(), members });
  }

  #newId(): string {
    this.#rounds += 1;
    return `round-${this.#rounds}`;
  }

  #apply(event: EngineEvent): void {
    const { state, effects } = step(this.#state, event);
    this.#state = state;
    for (const effect of effects) {
      if (effect.type === 'ask') this.#ask(effect);
      if (effect.type === 'incident' || effect.type === 'round.closed') this.effects.push(effect);
    }
  }

  #ask({ round, regions, at }: Extract<Effect, { type: 'ask' }>): void {
    for (const region of regions) {
      // An agent refuses a job that is sent again while it probes.
      if (this.#arrivals.some((one) => one.round === round && one.region === region)) continue;
      const answer = this.#around.answer(region, at, round);
      if (answer === undefined) continue;
      // No answer is instant, or a streak of rounds would never let time pass.
      const arrivesAt = at + Math.max(answer.tookMs, 1);
      this.#arrivals.push({ ...answer.vote, type: 'vote', round, at: arrivesAt });
    }
    this.#arrivals.sort((a, b) => a.at - b.at);
  }
}
