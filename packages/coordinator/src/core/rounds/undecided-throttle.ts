/**
 * Limits concurrent rounds of monitors that are new or whose last round was undecided. Such a round
 * uses every region, several times the probes of a steady one. Without a limit, overloaded agents
 * would get more jobs the fewer they complete, and never recover.
 *
 * A round holds a permit until it closes, so the rate follows the results: quick decisions free permits
 * quickly, and timeouts delay the others. As in congestion control, each `agent_overloaded` result
 * lowers the limit and every other result raises it. Monitors without a permit wait in FIFO order,
 * and the ticks they skip count as missed.
 */
import type { Result } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { Scheduler } from './scheduler.ts';

/** The limit without overload: enough to catch up in seconds after a brief outage. */
const MOST = 100;
const MOST_SHARE = 0.02;
/** A larger burst of jobs stalls the agents' event loops, and they abstain. */
const MOST_PER_TURN = 100;
const FEWEST = 5;
/** Factor applied per overloaded result. If half are overloaded, about ten permits remain. */
const DECREASE = 0.9;
const INCREASE = 1;

interface Turn {
  readonly states: ReadonlyMap<string, unknown>;
  readonly results: readonly { readonly result: Pick<Result, 'final' | 'failure'> }[];
}

export class UndecidedThrottle {
  readonly #scheduler: Pick<Scheduler, 'get' | 'size' | 'reschedule'>;
  readonly #open = new Set<string>();
  readonly #waiting = new Set<string>();
  #permits = Infinity;

  constructor(scheduler: Pick<Scheduler, 'get' | 'size' | 'reschedule'>) {
    this.#scheduler = scheduler;
  }

  /** Number of due monitors waiting for a permit. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /** Returns the due monitors that may proceed. The others wait for `release`. */
  admit(due: readonly string[]): string[] {
    let room = Math.min(MOST_PER_TURN, this.#room());
    return due.filter((id) => {
      const state = this.#scheduler.get(id)?.state;
      if (state === undefined || !isUndecided(state) || state.round !== null) return true;
      if (room > 0) this.#waiting.delete(id);
      else this.#waiting.add(id);
      room -= 1;
      return room >= 0;
    });
  }

  /** Updates the open rounds and the limit after a turn. */
  note({ states, results }: Turn): void {
    for (const id of states.keys()) {
      if (this.#hasPermit(id)) this.#open.add(id);
      else this.#open.delete(id);
    }
    for (const { result } of results) {
      if (!result.final) continue;
      const isOverloaded = result.failure?.class === 'agent_overloaded';
      const permits = Math.min(this.#permits, this.#most);
      this.#permits = isOverloaded ? Math.max(FEWEST, permits * DECREASE) : permits + INCREASE;
    }
  }

  /** Reschedules as many waiting monitors as there are free permits. */
  release(): void {
    if (this.#waiting.size === 0) return;
    const room = Math.min(MOST_PER_TURN, this.#room());
    const next: string[] = [];
    // Tens of thousands may wait, and this runs in every turn.
    for (const id of this.#waiting) {
      if (next.length >= room) break;
      next.push(id);
    }
    for (const id of next) this.#waiting.delete(id);
    this.#scheduler.reschedule(next);
  }

  get #most(): number {
    return Math.max(MOST, this.#scheduler.size * MOST_SHARE);
  }

  #room(): number {
    const limit = Math.floor(Math.min(this.#permits, this.#most));
    if (this.#open.size < limit) return limit - this.#open.size;
    // Some rounds may have been abandoned, or their monitors changed or moved.
    for (const id of this.#open) if (!this.#hasPermit(id)) this.#open.delete(id);
    return limit - this.#open.size;
  }

  #hasPermit(id: string): boolean {
    const state = this.#scheduler.get(id)?.state;
    return state !== undefined && isUndecided(state) && state.round !== null;
  }
}

function isUndecided({ unknown, verdict }: MonitorState): boolean {
  return unknown !== null || verdict === null;
}
