/** How long things are delayed: mostly by a little, and sometimes by a lot. */
import { hash } from 'node:crypto';

interface Odds {
  /** The limit of an ordinary delay. Most are far below it. */
  readonly littleMs: number;
  /** The share of delays that are stalls instead. */
  readonly stalls: number;
  readonly longestStallMs: number;
}

/**
 * The connections of a process stall one at a time, so the quickest round of the tests, of 1.2 s, keeps its votes.
 * A late message misses its round, but not the 10 s of a lease or of a lost agent: that would be a fault and no race.
 */
export const ODDS = {
  statement: { littleMs: 8, stalls: 0.01, longestStallMs: 400 },
  commit: { littleMs: 40, stalls: 0.05, longestStallMs: 500 },
  message: { littleMs: 30, stalls: 0.1, longestStallMs: 500 },
  lateMessage: { littleMs: 30, stalls: 0.5, longestStallMs: 4_500 },
  job: { littleMs: 200, stalls: 0.1, longestStallMs: 2_000 },
} as const satisfies Record<string, Odds>;

export type Delayed = keyof typeof ODDS;

/** After a stall, none follows for this many times its length, so that busy connections still make progress. */
const REST = 3;

/** Sources that share it never stall together. */
export class Rest {
  untilMs = -Infinity;
}

/** The delays of one source, such as a client of the broker. Equal seeds and names give equal draws. */
export class Delays {
  readonly #rest: Rest;
  #state: number;

  constructor(seed: number, name: string, rest = new Rest()) {
    this.#state = hash('sha256', `${seed} ${name}`, 'buffer').readUInt32BE();
    this.#rest = rest;
  }

  /** The next delay, in whole milliseconds. */
  next(delayed: Delayed, nowMs = performance.now()): number {
    const { littleMs, stalls, longestStallMs } = ODDS[delayed];
    const [chance, size] = [this.#draw(), this.#draw()];
    if (chance >= stalls || nowMs < this.#rest.untilMs) return Math.floor(littleMs * size ** 4);
    const stallMs = Math.floor(longestStallMs * Math.sqrt(size));
    this.#rest.untilMs = nowMs + stallMs * (1 + REST);
    return stallMs;
  }

  /** From 0 up to 1: a Weyl sequence, mixed by the finalizer of MurmurHash3. */
  #draw(): number {
    this.#state = (this.#state + 0x9e37_79b9) >>> 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 16), 0x85eb_ca6b);
    mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
    return ((mixed ^ (mixed >>> 16)) >>> 0) / 2 ** 32;
  }
}
