/** The time that a replay may take. It runs in slices, newest first, so what does not fit is the oldest past. */
import { startSlices } from '../../platform/runtime/yield.ts';

class OutOfTime extends Error {}

export class Budget {
  readonly #endsAt: number;
  readonly #slice = startSlices();

  constructor(ms: number) {
    this.#endsAt = performance.now() + ms;
  }

  /** A share of the time that is left. */
  take(share: number): Budget {
    return new Budget((this.#endsAt - performance.now()) * share);
  }

  /** Null if the time ran out before the work was done. The work must call `pause` or `finish`. */
  async attempt<T>(work: () => Promise<T>): Promise<T | null> {
    try {
      await this.pause();
      return await work();
    } catch (error) {
      if (error instanceof OutOfTime) return null;
      throw error;
    }
  }

  pause(): Promise<void> {
    return performance.now() < this.#endsAt ? this.#slice() : Promise.reject(new OutOfTime());
  }

  async finish<T>(work: Generator<void, T>): Promise<T> {
    for (let next = work.next(); ; next = work.next()) {
      if (next.done) return next.value;
      await this.pause();
    }
  }
}
