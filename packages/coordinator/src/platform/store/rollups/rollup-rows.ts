/** Rollups as their readers see them, whatever form they are stored in. */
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

/** What one region saw in a bucket. */
export interface RegionSums {
  readonly region: string;
  readonly up: number;
  readonly down: number;
  readonly abstain: number;
  readonly slow: number;
  readonly failures: Readonly<Record<string, number>> | null;
  /** Total latency of the answers. */
  readonly totalUs: number;
  readonly buckets: readonly number[];
  readonly counts: readonly number[];
  /** By name; null where no plugin reported any. */
  readonly measurements?: Readonly<Record<string, StoredFigure>> | null;
}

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
  /** Total latency of the answers. */
  readonly totalUs: number;
  readonly timeouts: number;
  /** Timeouts, and answers above the limit. */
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
