/** A region's uplink. Its failures are not the target's. */
import type { Rng } from '../kernel/rng.ts';

export interface RegionNoise {
  /** The share of requests that fail independently. */
  readonly loss: number;
  /** Mean length of a burst of failures, and how much of the time there is one (Gilbert-Elliott). */
  readonly burstMs: number;
  readonly burstShare: number;
}

export const QUIET: RegionNoise = { loss: 0, burstMs: 0, burstShare: 0 };

export class Region {
  readonly name: string;
  readonly group: string;
  /** The number of faults that blackhole the uplink. */
  dead = 0;
  /** The number of faults that make canaries return cached results unless rechecked. */
  staleCanaries = 0;
  roundTripMs = 0;
  noise: RegionNoise;
  readonly #rng: Rng;
  #inBurst = false;
  #changesAt = 0;

  constructor(name: string, group: string, noise: RegionNoise, rng: Rng) {
    this.name = name;
    this.group = group;
    this.noise = noise;
    this.#rng = rng;
  }

  /** Whether the uplink fails a request at `at`. Calls must be in time order. */
  fails(at: number): boolean {
    return this.dead > 0 || this.#bursts(at) || this.#rng.chance(this.noise.loss);
  }

  /** Whether an agent relies on a cached, successful canary result. */
  believesCanaries(isRecheck: boolean): boolean {
    return this.staleCanaries > 0 && !isRecheck;
  }

  /** Whether the connectivity checks pass when they are asked at `at`. */
  canariesAnswer(at: number): boolean {
    return !(this.dead > 0 || this.#bursts(at));
  }

  #bursts(at: number): boolean {
    const { burstMs, burstShare } = this.noise;
    if (burstShare <= 0) return false;
    while (this.#changesAt <= at) {
      const isFirst = this.#changesAt === 0;
      this.#inBurst = isFirst ? this.#rng.chance(burstShare) : !this.#inBurst;
      const mean = this.#inBurst ? burstMs : (burstMs * (1 - burstShare)) / burstShare;
      this.#changesAt = (isFirst ? at : this.#changesAt) + this.#rng.exponential(mean);
    }
    return this.#inBurst;
  }
}
