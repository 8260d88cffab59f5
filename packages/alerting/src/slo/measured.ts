/** The good and bad parts of a period for an SLO. Unknown time counts as neither. */

/** The unit is milliseconds for availability, and responses for latency. */
export interface Measured {
  readonly good: number;
  readonly bad: number;
  /** A lower bound on the number of bad rounds. */
  readonly badRounds: number;
}

const NOTHING_MEASURED: Measured = { good: 0, bad: 0, badRounds: 0 };

export function addMeasured(parts: Iterable<Measured>): Measured {
  let sum = NOTHING_MEASURED;
  for (const { good, bad, badRounds } of parts) {
    sum = { good: sum.good + good, bad: sum.bad + bad, badRounds: sum.badRounds + badRounds };
  }
  return sum;
}

/** good / valid, from 0 to 1; null if nothing was measured. */
export function indicatorOf({ good, bad }: Measured): number | null {
  return good + bad === 0 ? null : good / (good + bad);
}
