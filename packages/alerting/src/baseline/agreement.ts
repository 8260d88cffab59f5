/**
 * Decides when enough regions have seen unusual responses for long enough. What counts as unusual is
 * defined elsewhere (`latency.ts`, `shape.ts`).
 *
 *     normal    -- enough rounds of outliers, for half a minute, and most regions agree --> anomalous
 *     anomalous -- as many rounds in which most regions do not agree any more -----------> normal
 *
 * A region agrees while its last answer in this run of rounds was an outlier. Enough regions are more
 * than half of those that have a baseline and reported recently, and two wherever there are two. A
 * rotating round asks one region, so a run goes on over rounds of different regions: it ends as soon
 * as enough regions have answered as usual that the others are too few, or when more than one round
 * in three was usual; and each such round requires one more outlier round.
 *
 * Enough rounds are those that the monitor asks for, or more where outliers are usual: a service
 * whose cache misses one time in six has three of them in a row every few hours. The number is chosen
 * so that chance alone, at the share of outliers that was seen lately, makes such a run less than
 * once a year.
 *
 * An anomaly ends with hysteresis (`raised`), or once regions adopt the new state as their baseline:
 * a learning region never agrees.
 */

/** `raised` is too much for the end of an anomaly, and too little for its beginning. */
export type Level = 'usual' | 'raised' | 'outlier';

/** One region, by its newest answer. */
export interface Voter {
  /** Whether it knows what is usual. */
  readonly hasBaseline: boolean;
  /** Null where that answer could not be judged. */
  readonly level: Level | null;
  /** The round that the answer is of. */
  readonly lastRound: number;
}

export interface Agreement {
  readonly isAnomalous: boolean;
  /** While normal: the rounds of outliers that may be the beginning. While anomalous: of its end. */
  readonly run: Run | null;
  /** Rounds with an answer so far. */
  readonly rounds: number;
  /** Share of the recent rounds that were outliers while nothing was anomalous. */
  readonly outlierShare: number;
}

interface Run {
  readonly sinceMs: number;
  /** The run's first round; earlier responses do not belong to it. */
  readonly sinceRound: number;
  readonly hits: number;
  readonly misses: number;
  /** Hits that it takes. */
  readonly needed: number;
}

export interface AgreementRules {
  /** Rounds that an anomaly must be seen in. */
  readonly rounds: number;
}

export interface AgreementStep<S extends Agreement> {
  readonly state: S;
  /** What this round changed; null: nothing. */
  readonly change: 'began' | 'ended' | null;
}

export const NO_AGREEMENT: Agreement = {
  isAnomalous: false,
  run: null,
  rounds: 0,
  outlierShare: 0,
};

/** The minimum duration of an anomaly, however short the interval. */
const HELD_MS = 30_000;
/** A region that has not reported for this many rounds is treated as removed. */
const FORGOTTEN_AFTER = 1_000;
/** Rounds that the share of outliers is remembered for. */
const SHARE_ROUNDS = 300;
/** How likely a run may be by chance; a year has a million rounds of 30 s. */
const CHANCE = 1e-7;
const MOST_ROUNDS = 20;

/** Regions of which something was heard lately enough to remember them in this round. */
export function remembered<R extends { readonly lastRound: number }>(
  regions: ReadonlyMap<string, R>,
  round: number,
): Map<string, R> {
  const recent = new Map<string, R>();
  for (const [name, region] of regions) {
    if (round - region.lastRound < FORGOTTEN_AFTER) recent.set(name, region);
  }
  return recent;
}

/**
 * Restores the run of an anomaly after a restart. Each of these regions must report after
 * `sinceRound` before the anomaly can end.
 */
export function reopenedRun(
  sinceMs: number,
  sinceRound: number,
  regions: number,
  { rounds }: AgreementRules,
): Run {
  return { sinceMs, sinceRound, hits: 0, misses: 0, needed: rounds + regions };
}

/** `state.rounds` counts the round just heard; `all`: every region that is remembered. */
export function agree<S extends Agreement>(
  state: S,
  all: readonly Voter[],
  atMs: number,
  rules: AgreementRules,
): AgreementStep<S> {
  const regionsInRound = new RegionsInRound(state.rounds, all, rules);
  return state.isAnomalous
    ? ending(state, regionsInRound, atMs, rules)
    : beginning(state, regionsInRound, atMs, rules);
}

function beginning<S extends Agreement>(
  before: S,
  regionsInRound: RegionsInRound,
  atMs: number,
  rules: AgreementRules,
): AgreementStep<S> {
  const isHit = regionsInRound.isOutlierRound();
  if (isHit === null) return { state: before, change: null };
  const run = extended(before, atMs, isHit, rules);
  const outlierShare = before.outlierShare + (Number(isHit) - before.outlierShare) / SHARE_ROUNDS;
  const state = { ...before, outlierShare, run };
  if (run === null) return { state, change: null };
  if (isBroken(run, regionsInRound)) return { state: { ...state, run: null }, change: null };
  const isLong = run.hits >= run.needed + run.misses && atMs - run.sinceMs >= HELD_MS;
  if (!isLong || regionsInRound.agreeing(run.sinceRound, 'outlier') < regionsInRound.needed) {
    return { state, change: null };
  }
  return { state: { ...state, isAnomalous: true, run: null }, change: 'began' };
}

function extended(
  { run, rounds, outlierShare }: Agreement,
  atMs: number,
  isHit: boolean,
  rules: AgreementRules,
): Run | null {
  if (run !== null) {
    return isHit ? { ...run, hits: run.hits + 1 } : { ...run, misses: run.misses + 1 };
  }
  if (!isHit) return null;
  const needed = Math.max(rules.rounds, roundsAgainstChance(outlierShare));
  return { sinceMs: atMs, sinceRound: rounds, hits: 1, misses: 0, needed };
}

function roundsAgainstChance(share: number): number {
  if (share <= 0) return 0;
  return Math.min(MOST_ROUNDS, Math.ceil(Math.log(CHANCE) / Math.log(Math.min(share, 0.9))));
}

function isBroken(run: Run, regionsInRound: RegionsInRound): boolean {
  const against = regionsInRound.heardSince(run.sinceRound).filter((level) => level !== 'outlier');
  return (
    against.length > regionsInRound.voters.length - regionsInRound.needed ||
    run.misses * 2 > run.hits
  );
}

function ending<S extends Agreement>(
  state: S,
  regionsInRound: RegionsInRound,
  atMs: number,
  rules: AgreementRules,
): AgreementStep<S> {
  if (regionsInRound.agreeing(0, 'raised') >= regionsInRound.needed) {
    return { state: { ...state, run: null }, change: null };
  }
  const run = state.run ?? {
    sinceMs: atMs,
    sinceRound: state.rounds,
    hits: 0,
    misses: 0,
    needed: rules.rounds,
  };
  const longer = { ...run, hits: run.hits + 1 };
  if (longer.hits < longer.needed || atMs - longer.sinceMs < HELD_MS) {
    return { state: { ...state, run: longer }, change: null };
  }
  return { state: { ...state, isAnomalous: false, run: null }, change: 'ended' };
}

/** The regions, in one round. */
class RegionsInRound {
  /** With a baseline; one that is not heard any more is not waited for. */
  readonly voters: readonly Voter[];
  readonly #round: number;
  readonly #all: readonly Voter[];

  constructor(round: number, all: readonly Voter[], { rounds }: AgreementRules) {
    const lately = 2 * all.length + rounds;
    this.#round = round;
    this.#all = all;
    this.voters = all.filter((one) => one.hasBaseline && round - one.lastRound <= lately);
  }

  /** How many have to agree. */
  get needed(): number {
    const { length } = this.voters;
    return length < 2 ? 1 : Math.max(2, Math.floor(length / 2) + 1);
  }

  /** How many say at least this, in their newest answer since a round. */
  agreeing(sinceRound: number, least: 'raised' | 'outlier'): number {
    return this.heardSince(sinceRound).filter((level) => level === 'outlier' || level === least)
      .length;
  }

  heardSince(sinceRound: number): Level[] {
    return this.voters.flatMap(({ level, lastRound }) =>
      level !== null && lastRound >= sinceRound ? [level] : [],
    );
  }

  /** Null if no region that responded has a baseline. */
  isOutlierRound(): boolean | null {
    const judged = this.#all.filter((one) => one.level !== null && one.lastRound === this.#round);
    if (judged.length === 0) return null;
    return judged.filter(({ level }) => level === 'outlier').length * 2 > judged.length;
  }
}
