/** Sums rollup rows of any level into the API's format. */
import { countOf, mergeHistograms, quantile } from '@trustmonitor/alerting';
import type { Availability } from '@trustmonitor/evidence';
import type { LatencySummary, QuorumHistory, RegionHistory, Verdict } from '@trustmonitor/protocol';
import type { RegionRow, StoredFigure } from '../../platform/store/blocks/rollup-rows.ts';
import { countTimeouts } from '../../platform/store/latency.ts';
import type { HistoryRows } from './history-table.ts';

export function regionHistory(rows: readonly RegionRow[]): RegionHistory | null {
  let [up, down, abstain, slow] = [0, 0, 0, 0];
  for (const row of rows) {
    up += row.up;
    down += row.down;
    abstain += row.abstain;
    slow += row.slow;
  }
  const all = up + down + abstain;
  if (all === 0) return null;
  return {
    up,
    down,
    abstain,
    slow,
    failures: failuresOf(rows),
    uptime: shareOf(up, up + down),
    unknownShare: abstain / all,
    latency: latencyOf(rows),
    ...timeoutsOf(rows),
    ...measurementsOf(rows),
  };
}

export type Times = Availability & Pick<QuorumHistory, 'excludedTimeMs'>;

/** Counts and latencies from the rollups, and times from the timeline. Null if neither has anything. */
export function quorumHistory(
  { verdicts, regions }: HistoryRows,
  { timeMs, measuredMs, excludedMs, excludedTimeMs, unmeasuredMs, uptime }: Times,
): QuorumHistory | null {
  if (verdicts.length === 0 && measuredMs + excludedMs + timeMs.unknown === 0) return null;
  return {
    rounds: byVerdict((verdict) => sum(verdicts, (row) => row[verdict])),
    timeMs,
    measuredMs,
    ...(excludedMs > 0 && { excludedMs }),
    ...(excludedMs > 0 && excludedTimeMs && { excludedTimeMs }),
    unknownShare: shareOf(unmeasuredMs, measuredMs + unmeasuredMs) ?? 0,
    uptime,
    latency: latencyOf(regions),
    ...timeoutsOf(regions),
  };
}

function failuresOf(rows: readonly RegionRow[]): RegionHistory['failures'] {
  const failures: Record<string, number> = {};
  for (const row of rows) {
    if (row.failures === null) continue;
    for (const [name, count] of Object.entries(row.failures)) {
      failures[name] = (failures[name] ?? 0) + count;
    }
  }
  return failures;
}

function timeoutsOf(rows: readonly RegionRow[]): Pick<RegionHistory, 'timeouts'> {
  const timeouts = sum(rows, ({ failures }) => countTimeouts(failures));
  return timeouts === 0 ? {} : { timeouts };
}

/** Absent where no plugin reported any. */
function measurementsOf(rows: readonly RegionRow[]): Pick<RegionHistory, 'measurements'> {
  if (!rows.some(({ measurements }) => measurements)) return {};
  const sums = new Map<string, StoredFigure>();
  for (const row of rows) {
    for (const [name, one] of Object.entries(row.measurements ?? {})) {
      const before = sums.get(name);
      sums.set(name, before === undefined ? one : addFigures(before, one));
    }
  }
  if (sums.size === 0) return {};
  const shown = [...sums].map(([name, { unit, n, sum: all, min, max }]) => {
    return [name, { unit, mean: all / n, min, max }] as const;
  });
  return { measurements: Object.fromEntries(shown) };
}

export function addFigures(a: StoredFigure, b: StoredFigure): StoredFigure {
  return {
    unit: b.unit,
    n: a.n + b.n,
    sum: a.sum + b.sum,
    min: Math.min(a.min, b.min),
    max: Math.max(a.max, b.max),
  };
}

function latencyOf(rows: readonly RegionRow[]): LatencySummary | null {
  const merged = (rows.length === 1 ? rows[0] : undefined) ?? mergeHistograms(rows);
  const count = countOf(merged);
  const at = (q: number) => quantile(merged, q, count) ?? 0;
  if (count === 0) return null;
  const meanUs = Math.round(sum(rows, ({ totalUs }) => totalUs) / count);
  return { count, meanUs, p50Us: at(0.5), p95Us: at(0.95), p99Us: at(0.99) };
}

export function byVerdict<T>(of: (verdict: Verdict) => T): Record<Verdict, T> {
  return {
    up: of('up'),
    degraded: of('degraded'),
    partial: of('partial'),
    down: of('down'),
    unknown: of('unknown'),
  };
}

const shareOf = (part: number, whole: number): number | null => (whole === 0 ? null : part / whole);

const sum = <T>(rows: readonly T[], of: (row: T) => number): number =>
  rows.reduce((total, row) => total + of(row), 0);
