/** Rollups as their readers see them, whatever form they are stored in. */
import type { Histogram } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS, MINUTE_MS, type Verdict } from '@trustmonitor/protocol';

export const WIDTH_MS = { minute: MINUTE_MS, hour: HOUR_MS, day: DAY_MS } as const;
export type Level = keyof typeof WIDTH_MS;

/** The level that each coarse level is summed from. */
export const PARTS = { hour: 'minute', day: 'hour' } as const;
export type CoarseLevel = keyof typeof PARTS;

export const VERDICTS: readonly Verdict[] = ['up', 'degraded', 'partial', 'down', 'unknown'];

/** Only releases without timelines filled in the times. */
type VerdictColumn = Verdict | `${Verdict}_ms`;
export const VERDICT_COLUMNS = [...VERDICTS, ...VERDICTS.map((one) => `${one}_ms` as const)];

/** The values of one measurement in a bucket. */
export interface StoredFigure {
  readonly unit: string;
  readonly n: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
}

/** The latencies of some answers. */
export interface Latencies extends Histogram {
  readonly totalUs: number;
}

export interface LongestTimes extends Latencies {
  /** The answers of which much time may be the agent's own. */
  readonly busy: number;
}

/** What one region saw in a bucket. Its own latencies are the least, for whatever blames the target. */
export interface RegionSums extends Latencies {
  readonly region: string;
  readonly up: number;
  readonly down: number;
  readonly abstain: number;
  readonly slow: number;
  readonly failures: Readonly<Record<string, number>> | null;
  /** Absent if the longest times are the least. */
  readonly longest?: LongestTimes;
  /** By name; null where no plugin reported any. */
  readonly measurements?: Readonly<Record<string, StoredFigure>> | null;
}

/** The latencies to show. */
export const longestOf = (sums: Omit<RegionSums, 'region'>): Latencies => sums.longest ?? sums;

export type RegionRow = { readonly atMs: number } & RegionSums;
export type VerdictRow = { readonly atMs: number } & Readonly<Record<VerdictColumn, number>>;

/** In no order. */
export interface Rollups {
  readonly regions: readonly RegionRow[];
  readonly verdicts: readonly VerdictRow[];
}

/** The buckets of one monitor and level that start in the span. */
export interface Stretch extends Span {
  readonly monitor: string;
  readonly level: Level;
}

export interface LimitedStretch extends Stretch {
  /** The highest histogram bucket that is not slow. Without it, only timeouts are slow. */
  readonly bucket?: number;
}

/** Over all regions. */
export interface LatencyTotals {
  readonly answers: number;
  /** The total of the answers' longest times. */
  readonly totalUs: number;
  readonly timeouts: number;
  /** Timeouts, and answers whose least time is above the limit. */
  readonly slow: number;
  /** The minutes, hours or days that have one of those. */
  readonly slowRows: number;
}

export function buildVerdictRow(
  atMs: number,
  read: (column: VerdictColumn, place: number) => number,
): VerdictRow {
  const row: Record<string, number> = { atMs };
  VERDICT_COLUMNS.forEach((column, place) => (row[column] = read(column, place)));
  return row as VerdictRow;
}
