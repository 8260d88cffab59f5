/** The rows of rollups, which sheets and blocks hold in less space. */
import type { Verdict } from '@trustmonitor/protocol';

export type RollupTable = 'rollup' | 'verdict';

export const COUNT_COLUMNS = ['up', 'down', 'abstain', 'slow', 'total_us'];
export const VERDICTS: readonly Verdict[] = ['up', 'degraded', 'partial', 'down', 'unknown'];
export const VERDICT_COLUMNS = [...VERDICTS, ...VERDICTS.map((verdict) => `${verdict}_ms`)];

/** After `monitor` and `at`. */
export const VALUE_COLUMNS = {
  rollup: ['region', ...COUNT_COLUMNS, 'failures', 'buckets', 'counts', 'measurements'].join(),
  verdict: VERDICT_COLUMNS.join(),
};

/** The values of one measurement in a bucket. */
export interface StoredFigure {
  readonly unit: string;
  readonly n: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
}

/** A rollup row. For a due hour or day, this is one of its parts. */
export interface RegionRow {
  readonly atMs: number;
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

export type VerdictRow = { readonly atMs: number } & Readonly<Record<Verdict, number>>;

export interface MinuteSums {
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly regions: readonly Omit<RegionRow, 'atMs'>[];
}
