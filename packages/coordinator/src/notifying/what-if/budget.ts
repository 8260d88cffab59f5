/** The time that a replay may take. It runs in slices, newest first, so what does not fit is the oldest past. */
import { startSlices } from '../../platform/runtime/yield.ts';

/** So many steps are always done, about 0.1 s of work. A starved server would otherwise refuse the smallest replay. */
const LEAST_STEPS = 3_000;
/** An attempt waits for the database. */
const ATTEMPT_STEPS = 300;

class OutOfTime extends Error {}

export class Budget {
  readonly #endsAt: number;
  readonly #slice = startSlices();
  #steps = 0;

  constructor(ms: number) {
    this.#endsAt = performance.now() + ms;
  }

  /** A share of the time that is left. */
  take(share: number): Budget {
    return new Budget((this.#endsAt - performance.now()) * share);
  }

  /** Null if the time ran out before the work was done. The work must call `pause` or `finish`. */
  async attempt<T>(work: () => Promise<T>): Promise<T | null> {
    this.#steps += ATTEMPT_STEPS;
    try {
      await this.pause();
      return await work();
    } catch (error) {
      if (error instanceof OutOfTime) return null;
      throw error;
    }
  }

  pause(): Promise<void> {
    this.#steps += 1;
    const isOver = this.#steps > LEAST_STEPS && performance.now() >= this.#endsAt;
    return isOver ? Promise.reject(new OutOfTime()) : this.#slice();
  }

  async finish<T>(work: Generator<void, T>): Promise<T> {
    for (let next = work.next(); ; next = work.next()) {
      if (next.done) return next.value;
      await this.pause();
    }
  }
}
