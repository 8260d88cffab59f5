/**
 * A generator derives odd but plausible servers from a seed, and compares the probe's result for
 * each with that of common clients.
 *
 * To add a kind: a file in `generators/` that exports a `Generator`,
 * and a line in `generators/index.ts`. Name every oddity, and let the first behaviours have one each,
 * so that a disagreement names its cause. Where the probe is right and a client is not, the oddity goes
 * into `disagreements.ts` with the reason; anything else that differs fails the test.
 *
 * Everything stays on loopback, including name resolution.
 */
export interface Generator {
  readonly name: string;
  /** Its share of all behaviours. */
  readonly share: number;
  /** Makes `count` behaviours: the same ones for the same seed. */
  readonly compare: (seed: number, count: number) => Promise<readonly Comparison[]>;
}

export interface Comparison {
  /** Empty for a well-behaved server. */
  readonly oddities: readonly string[];
  /** Compared deeply: include what matters to users, and omit what clients may do differently. */
  readonly ours: object;
  /** By the name of the client. */
  readonly theirs: Readonly<Record<string, object>>;
  /** For debugging a disagreement: what the server sent, and what the clients did. */
  readonly notes: string;
}

/** A seeded random number generator (mulberry32). */
export class Random {
  private state: number;

  constructor(seed: number) {
    this.state = seed;
  }

  /** In [0, 1). */
  next(): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let t = Math.imul(this.state ^ (this.state >>> 15), 1 | this.state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4_294_967_296;
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  pick<T>(from: readonly T[]): T {
    return from[Math.floor(this.next() * from.length)]!;
  }
}
