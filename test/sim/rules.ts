/** Product rules that a test may disable, to verify that the checker detects the consequences. */
export interface Rules {
  /** A deciding transaction checks its epochs. */
  readonly fencing: boolean;
  /** A split raises the epoch of the shard that it divides. */
  readonly fencesSplits: boolean;
  /** (round, agent, attempt) is unique. */
  readonly uniqueResults: boolean;
  /** A monitor has at most one open incident. */
  readonly oneOpenIncident: boolean;
  /** A retried transaction is recognised by its turn. */
  readonly knowsTurns: boolean;
  /** A vote counts in its own round only. */
  readonly bindsRounds: boolean;
  /** A batch is receipted after its commit. */
  readonly receiptsAfterCommit: boolean;
  /** An agent whose canaries fail abstains. */
  readonly asksCanaries: boolean;
  /** So does one whose resolver, IPv4 or IPv6 explains a failure. */
  readonly testsEachPart: boolean;
  /** While much of the fleet fails at once, an incident waits for one more round. */
  readonly brakesFleet: boolean;
  /** While the brake is on, agents recheck their canaries instead of using cached results. */
  readonly asksCanariesAgain: boolean;
  /** No round asks a region in quarantine. */
  readonly leavesOutQuarantined: boolean;
  /** An agent that could not give a target its whole timeout abstains. */
  readonly givesWholeTimeout: boolean;
  /** A time without watching is notified when it ends. */
  readonly reportsGaps: boolean;
  /** A flapping monitor's state is notified once it stands. */
  readonly restatesFlapping: boolean;
}

export const ALL_RULES: Rules = {
  fencing: true,
  fencesSplits: true,
  uniqueResults: true,
  oneOpenIncident: true,
  knowsTurns: true,
  bindsRounds: true,
  receiptsAfterCommit: true,
  asksCanaries: true,
  testsEachPart: true,
  brakesFleet: true,
  asksCanariesAgain: true,
  leavesOutQuarantined: true,
  givesWholeTimeout: true,
  reportsGaps: true,
  restatesFlapping: true,
};
