/**
 * Spends a free allowance so that it never runs out. A token bucket holds 30 % of an hour's allowance and refills 60 %
 * an hour, so no hour takes more than 90 %. The lower half of the bucket is kept for the first look at a failure:
 * recoveries, repeated looks and flapping monitors cannot empty it.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';

const HELD_SHARE = 0.3;
const REFILLED_SHARE = 0.6;
/** Left for others who share the address or the token, such as another coordinator. */
const SPARED_SHARE = 0.1;
/** A smaller allowance would never cover the request that learns a better one. */
const SMALLEST_LIMIT = 20;

export class Budget {
  readonly #clock: Clock;
  #perHour: number;
  #held: number;
  #heldAtMs: number;
  #pausedUntilMs = 0;

  constructor(perHour: number, clock: Clock) {
    this.#clock = clock;
    this.#perHour = perHour;
    this.#held = perHour * HELD_SHARE;
    this.#heldAtMs = clock();
  }

  get left(): number {
    const pauseMs = this.#pausedUntilMs - this.#clock();
    // A longer pause means that the clock was set back.
    return pauseMs > 0 && pauseMs <= HOUR_MS ? 0 : Math.floor(this.#refill());
  }

  /** False if the cost is not covered; nothing is taken then. */
  take(cost: number, isFirstLook: boolean): boolean {
    const reserve = isFirstLook ? 0 : (this.#perHour * HELD_SHARE) / 2;
    if (this.left - cost < reserve) return false;
    this.#held -= cost;
    return true;
  }

  /** For what was taken and never charged. */
  giveBack(cost: number): void {
    this.#held += cost;
  }

  /** Takes in what the service says about the allowance. */
  follow({
    limit,
    remaining,
    resetMs,
  }: {
    limit: number;
    remaining: number;
    resetMs: number;
  }): void {
    if (Number.isSafeInteger(limit) && limit >= SMALLEST_LIMIT) this.#perHour = limit;
    if (remaining <= limit * SPARED_SHARE) this.pause(resetMs);
  }

  pause(forMs: number): void {
    this.#pausedUntilMs = this.#clock() + Math.min(forMs, HOUR_MS);
  }

  #refill(): number {
    const nowMs = this.#clock();
    const gained = (Math.max(0, nowMs - this.#heldAtMs) / HOUR_MS) * this.#perHour * REFILLED_SHARE;
    this.#held = Math.min(this.#held + gained, this.#perHour * HELD_SHARE);
    this.#heldAtMs = nowMs;
    return this.#held;
  }
}
