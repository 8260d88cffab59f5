/**
 * Decides when to alert on an error budget's burn rate. Pure.
 *
 * Each pair of windows is evaluated separately:
 *
 *     quiet  -- the long window has spent the pair's share of the whole budget, the short one
 *               burns above the factor, in more than one round -----------------> firing
 *     firing -- the short window was measured, and burns below the factor ------> quiet
 *
 * A window without data neither starts nor ends an alert.
 *
 * Only the most severe firing pair is notified:
 *
 *     silent   -- a pair fires ---------------------------------> notified  "burning"
 *     notified -- a more severe pair fires ---------------------> notified  "burning", worse
 *     notified -- no pair of that severity or above fires ------> silent    "recovered"
 *
 * Slow pairs keep firing for hours after a short outage. So a page ends with the fast pairs, and
 * while silent, a pair alerts only if it is more severe than those still firing at the recovery.
 */
import { BURN_PAIRS, burnRateOf, type BurnPair, type BurnPairName } from './burn.ts';
import type { Measured } from './measured.ts';

export interface BurnAlertState {
  readonly firing: readonly BurnPairName[];
  /** The pair last notified; null if no alert is open. */
  readonly told: BurnPairName | null;
  /** The pair that has kept firing since the recovery. It does not alert again. */
  readonly known: BurnPairName | null;
}

export const NOT_BURNING: BurnAlertState = { firing: [], told: null, known: null };

/**
 * The rates of one window pair; null without data. The long rate is scaled by coverage, so it reflects the share of
 * budget spent.
 */
export interface BurnRates {
  readonly pair: BurnPair;
  readonly long: number | null;
  readonly short: number | null;
  /** Whether more than one bad round is behind it: see `isConfirmed`. */
  readonly isConfirmed: boolean;
}

export interface BurnInput {
  readonly targetPercent: number;
  /** The longest interval among the SLO's monitors. */
  readonly slowestIntervalMs: number;
  /** Pairs that look back further than the objective itself are left out. */
  readonly windowMs: number;
  /** Measurements of the last `spanMs`. */
  readonly measured: (spanMs: number) => Measured;
  /**
   * The window's coverage, from 0 to 1 (default 1). A new monitor can fail for most of its life and still spend
   * almost no budget.
   */
  readonly covered?: (spanMs: number) => number;
}

export interface BurnNews {
  readonly type: 'burning' | 'recovered';
  /** The burning pair; for a recovery, the pair that was notified. */
  readonly pair: BurnPairName;
}

export interface BurnStep {
  readonly state: BurnAlertState;
  readonly news: BurnNews | null;
}

/** A window of this many intervals holds enough rounds wherever it starts. */
const ENOUGH_INTERVALS = 3;

export function burnRatesOf(input: BurnInput): BurnRates[] {
  const { targetPercent, windowMs, measured, covered = () => 1 } = input;
  return BURN_PAIRS.filter(({ longMs }) => longMs <= windowMs).map((pair) => {
    const long = measured(pair.longMs);
    const short = measured(pair.shortMs);
    const longRate = burnRateOf(long, targetPercent);
    return {
      pair,
      long: longRate === null ? null : longRate * covered(pair.longMs),
      short: burnRateOf(short, targetPercent),
      isConfirmed: isConfirmed(pair, long, short, input),
    };
  });
}

/**
 * One bad round never pages, however much time it covers. Two are required in the short window, or in
 * the long one if the short cannot hold two rounds.
 */
function isConfirmed(
  { shortMs }: BurnPair,
  long: Measured,
  short: Measured,
  { slowestIntervalMs }: BurnInput,
): boolean {
  const holdsTwo = shortMs >= ENOUGH_INTERVALS * slowestIntervalMs;
  return (holdsTwo ? short : long).badRounds >= 2;
}

export function stepBurnAlert(before: BurnAlertState, rates: readonly BurnRates[]): BurnStep {
  const firing = rates.filter((rate) => fires(rate, before)).map(({ pair }) => pair.name);
  const [highest = null] = firing;
  if (before.told === null) return whileSilent(before, firing, highest);
  if (highest !== null && isAbove(highest, before.told)) return startAlert(firing, highest);
  const notified = before.told;
  const continues = firing.some(
    (name) => isAbove(name, notified) || severityOf(name) === severityOf(notified),
  );
  if (continues) return { state: { firing, told: notified, known: null }, news: null };
  return {
    state: { firing, told: null, known: highest },
    news: { type: 'recovered', pair: notified },
  };
}

/** Ends the alert of an SLO that was deleted or is no longer monitored. */
export function endBurnAlert({ told: pair }: BurnAlertState): BurnStep {
  return { state: NOT_BURNING, news: pair === null ? null : { type: 'recovered', pair } };
}

function whileSilent(
  { known }: BurnAlertState,
  firing: BurnPairName[],
  highest: BurnPairName | null,
): BurnStep {
  if (highest === null) return { state: NOT_BURNING, news: null };
  const isNews = known === null || isAbove(highest, known);
  if (isNews) return startAlert(firing, highest);
  return { state: { firing, told: null, known: highest }, news: null };
}

function startAlert(firing: BurnPairName[], pair: BurnPairName): BurnStep {
  return { state: { firing, told: pair, known: null }, news: { type: 'burning', pair } };
}

function fires(rates: BurnRates, before: BurnAlertState): boolean {
  const { pair, long, short } = rates;
  if (before.firing.includes(pair.name)) return short === null || short >= pair.factor;
  if (long === null || short === null) return false;
  return long > pair.factor && short > pair.factor && rates.isConfirmed;
}

const rankOf = (name: BurnPairName): number => BURN_PAIRS.findIndex((pair) => pair.name === name);

const isAbove = (a: BurnPairName, b: BurnPairName): boolean => rankOf(a) < rankOf(b);

export function burnPairOf(name: BurnPairName): BurnPair {
  const found = BURN_PAIRS.find((pair) => pair.name === name);
  if (found === undefined) throw new RangeError(`there is no pair ${name}`);
  return found;
}

const severityOf = (name: BurnPairName): BurnPair['severity'] => burnPairOf(name).severity;
