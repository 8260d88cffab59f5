/**
 * I9: a round does not count a region that its coordinator knew to be quarantined when it opened.
 * Judged by the rows that the coordinator read, not by its own state.
 */
import type { ResultRow } from '../../../packages/coordinator/src/platform/store/rounds/index.ts';
import { Breach } from './breach.ts';

const NONE: ReadonlySet<string> = new Set();

export class RegionCheck {
  /** Quarantined regions as known to each coordinator, and as known when each round opened. */
  readonly #known = new Map<string, ReadonlySet<string>>();
  readonly #outOf = new Map<string, ReadonlySet<string>>();

  known(owner: string, out: ReadonlySet<string>): void {
    this.#known.set(owner, out);
  }

  roundDecided(round: string, owner: string): void {
    if (!this.#outOf.has(round)) this.#outOf.set(round, this.#known.get(owner) ?? NONE);
  }

  voteCounted({ result }: ResultRow): void {
    if (this.#outOf.get(result.round)?.has(result.region) !== true) return;
    const { agent, region, round } = result;
    throw new Breach('I9', `${agent} of ${region}, in quarantine, counts in round ${round}`);
  }
}
