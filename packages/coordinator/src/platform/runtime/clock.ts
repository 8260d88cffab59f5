/** The network's time, by which everything is scheduled, dated and signed: see `clocks/index.ts`. */

/** Milliseconds since the Unix epoch. It never goes back while the coordinator's parts run. */
export type Clock = () => number;

export interface Clocks {
  readonly clock: Clock;
  /**
   * The time that has certainly come: `clock` without the jumps that are not confirmed yet. Use it
   * for what cannot be undone, such as dropping data or closing a day.
   */
  readonly settled: Clock;
}
