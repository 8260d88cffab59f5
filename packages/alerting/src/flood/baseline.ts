/** A service's traffic baseline: its last half hour, and the hourly peaks of the last week. */
import { HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';

export type FloodSource = 'address' | 'network' | 'all';

/** Requests in a minute: of the busiest address, of the busiest network, and in total. */
export type Rates = Readonly<Record<FloodSource, number>>;

export interface Minute extends Rates {
  /** Requests answered with 4xx. */
  readonly errors: number;
  /** Distinct counts. */
  readonly addresses: number;
  readonly networks: number;
}

export interface FloodBaseline {
  /** When a minute was last added. */
  readonly atMs: number;
  /** Without the requests of floods; oldest first. */
  readonly recent: readonly Minute[];
  /** Includes floods, so that a nightly job is learnt. `hour` counts from the epoch; oldest first. */
  readonly peaks: readonly (Rates & { readonly hour: number })[];
  /** Consecutive minutes of a distributed flood. */
  readonly floodedMinutes: number;
}

export const NO_BASELINE: FloodBaseline = { atMs: 0, recent: [], peaks: [], floodedMinutes: 0 };

const KEPT_MINUTES = 30;
const KEPT_HOURS = 7 * 24;
const MIN_DAYS = 3;
/** A level that lasts this long is the new normal. */
const ACCEPT_AFTER_MINUTES = 60;

export interface Lesson {
  readonly peak: Rates;
  /** The minute without the addresses and networks that flood. */
  readonly rest: Minute;
  /** Whether even the rest is a flood. */
  readonly isDistributed: boolean;
}

/** Call once a minute. */
export function learnMinute(baseline: FloodBaseline, lesson: Lesson, atMs: number): FloodBaseline {
  const { peak, rest, isDistributed } = lesson;
  const floodedMinutes = isDistributed ? baseline.floodedMinutes + 1 : 0;
  const isUsual = !isDistributed || floodedMinutes > ACCEPT_AFTER_MINUTES;
  const recent = recentMinutes(baseline, atMs);
  const hour = Math.floor(atMs / HOUR_MS);
  const known = baseline.peaks.findLast((one) => one.hour === hour) ?? peak;
  const highest = (source: FloodSource): number => Math.max(known[source], peak[source]);
  return {
    atMs,
    floodedMinutes,
    recent: isUsual ? [...recent, rest].slice(-KEPT_MINUTES) : recent,
    peaks: [
      ...baseline.peaks.filter((one) => one.hour < hour && one.hour >= hour - KEPT_HOURS),
      { hour, address: highest('address'), network: highest('network'), all: highest('all') },
    ],
  };
}

/** Empty after a long pause, when the baseline is stale. */
export function recentMinutes(baseline: FloodBaseline, atMs: number): readonly Minute[] {
  return atMs - baseline.atMs > KEPT_MINUTES * MINUTE_MS ? [] : baseline.recent;
}

/** The rate that most earlier days reached at this hour; 0 until three days are known. */
export function peakOfHour({ peaks }: FloodBaseline, source: FloodSource, atMs: number): number {
  const now = Math.floor(atMs / HOUR_MS);
  const days = peaks
    .filter(({ hour }) => hour < now && (now - hour) % 24 === 0)
    .map((peak) => peak[source])
    .toSorted((a, b) => a - b);
  return days.length < MIN_DAYS ? 0 : (days[Math.floor((days.length - 1) / 2)] ?? 0);
}
