/**
 * The latency of one monitor as one region sees it.
 *
 *     learning -- twelve minutes with an answer ------------------> steady
 *     steady   -- an outlier -------------------------------------> suspect  (it is learnt: one in
 *                                                  many is usual, and the spread must reflect that)
 *     suspect  -- an outlier right after it ----------------------> held
 *     suspect  -- any other answer -------------------------------> steady
 *     held     -- an outlier -------------------------------------> held     (nothing is learnt: an
 *                                                  anomaly does not become its own baseline)
 *     held     -- any other answer -------------------------------> steady
 *     held     -- for an hour ------------------------------------> learning (a lasting level is the
 *                                                  new one: all that was known is forgotten)
 *
 * The estimate is recomputed each minute, from learnt values only.
 */
import { estimateOf, type Estimate } from './estimate.ts';
import { judge, type AnomalyLimits, type Reading } from './judge.ts';
import { EMPTY_WINDOW, MIN_SAMPLES, logsAt, withLatency, type LatencyWindow } from './window.ts';

export interface RegionBaseline {
  readonly window: LatencyWindow;
  /** Null while too little is known. */
  readonly estimate: Estimate | null;
  /** The minute in which the estimate was computed. */
  readonly estimatedAt: number;
  /** Outliers one after another, and since which minute. */
  readonly outliers: number;
  readonly outlierSince: number;
  /** Baselines for this hour of the day and the next; empty if unknown. */
  readonly hourly: readonly HourlyEstimate[];
}

export interface HourlyEstimate {
  /** Whole hours since 1970: it holds in this hour only. */
  readonly hour: number;
  readonly estimate: Estimate;
}

/** After this long, an anomalous level becomes the new baseline. */
const ACCEPTED_AFTER_MINUTES = 60;

export const UNKNOWN_REGION: RegionBaseline = {
  window: EMPTY_WINDOW,
  estimate: null,
  estimatedAt: 0,
  outliers: 0,
  outlierSince: 0,
  hourly: [],
};

export interface Observed {
  readonly baseline: RegionBaseline;
  /** Null while the region learns. */
  readonly reading: Reading | null;
}

/**
 * `minute`: whole minutes since 1970. The least time is judged, and the longest is learnt: a baseline of a busy
 * agent's least times would make the usual look slow afterwards.
 */
export function observeLatency(
  before: RegionBaseline,
  minute: number,
  latencyUs: number,
  limits: AnomalyLimits,
  longestUs = latencyUs,
): Observed {
  const baseline = reestimated(before, minute);
  if (baseline.estimate === null)
    return { baseline: learnt(baseline, minute, longestUs), reading: null };
  const reading = judge(
    Math.max(1, latencyUs),
    baseline.estimate,
    hourlyAt(baseline, minute),
    limits,
  );
  if (reading.level !== 'outlier') {
    const calm = baseline.outliers === 0 ? baseline : { ...baseline, outliers: 0 };
    return { baseline: learnt(calm, minute, longestUs), reading };
  }
  const outliers = baseline.outliers + 1;
  const outlierSince = outliers === 1 ? minute : baseline.outlierSince;
  if (minute - outlierSince >= ACCEPTED_AFTER_MINUTES) {
    const fresh = { ...UNKNOWN_REGION, hourly: baseline.hourly };
    return { baseline: learnt(fresh, minute, longestUs), reading: null };
  }
  const suspect = { ...baseline, outliers, outlierSince };
  return { baseline: outliers === 1 ? learnt(suspect, minute, longestUs) : suspect, reading };
}

/** Null where nothing is known of the hour. */
export function hourlyAt({ hourly }: RegionBaseline, minute: number): Estimate | null {
  const hour = Math.floor(minute / 60);
  return hourly.find((known) => known.hour === hour)?.estimate ?? null;
}

function learnt(baseline: RegionBaseline, minute: number, latencyUs: number): RegionBaseline {
  const { estimate, estimatedAt, outliers, outlierSince, hourly } = baseline;
  const window = withLatency(baseline.window, minute, latencyUs);
  return { window, estimate, estimatedAt, outliers, outlierSince, hourly };
}

/** While outliers are held, the earlier baseline stays in force. */
function reestimated(baseline: RegionBaseline, minute: number): RegionBaseline {
  if (baseline.estimatedAt === minute || baseline.outliers > 0) return baseline;
  const { window, outliers, outlierSince, hourly } = baseline;
  const logs = window.length < MIN_SAMPLES ? [] : logsAt(window, minute);
  const estimate = logs.length < MIN_SAMPLES ? null : estimateOf(logs);
  return { window, estimate, estimatedAt: minute, outliers, outlierSince, hourly };
}
