/** Sums rollup rows of any level into the API's format. */
import { countOf, quantile } from '@trustmonitor/alerting';
import type { Availability } from '@trustmonitor/evidence';
import type { QuorumHistory, RegionHistory, Qualifiers } from '@trustmonitor/protocol';
import { countFailures, countTimeouts } from '../../platform/store/latency.ts';
import {
  longestOf,
  type RegionRow,
  type RegionSums,
  type Rollups,
} from '../../platform/store/rollups/index.ts';
import { addRegions, byVerdict, sum } from './sums.ts';

/** Counts and latencies from the rollups, and times from the timeline. */
export function regionHistory(
  rows: readonly RegionRow[],
  { uptime, measuredMs, downMs, qualifiers }: Times,
): RegionHistory | null {
  const sums = addRegions(rows);
  const { up, down, abstain, slow } = sums;
  const all = up + down + abstain;
  if (all === 0) return null;
  const measurements = Object.entries(sums.measurements ?? {}).map(
    ([name, { unit, n, sum: total, min, max }]) =>
      [name, { unit, mean: total / n, min, max }] as const,
  );
  return {
    up,
    down,
    abstain,
    slow,
    failures: countFailures(sums),
    // The verdict does not stand for a region that has only abstained.
    ...(up + down + downMs === 0
      ? { uptime: null, measuredMs: 0, downMs }
      : { uptime, measuredMs, downMs, ...qualifiers }),
    unknownShare: abstain / all,
    ...latencyOf(sums),
    ...(measurements.length > 0 && { measurements: Object.fromEntries(measurements) }),
  };
}

export type Times = Availability &
  Pick<QuorumHistory, 'excludedTimeMs'> & { readonly qualifiers?: Qualifiers };

/** Counts and latencies from the rollups, and times from the timeline. Null if neither has anything. */
export function quorumHistory(
  { verdicts, regions }: Rollups,
  { timeMs, measuredMs, excludedMs, excludedTimeMs, unmeasuredMs, uptime, qualifiers }: Times,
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
    ...qualifiers,
    ...latencyOf(addRegions(regions)),
  };
}

export function latencyOf(
  sums: Omit<RegionSums, 'region'>,
): Pick<RegionHistory, 'latency' | 'timeouts'> {
  const times = longestOf(sums);
  const [count, timeouts] = [countOf(times), countTimeouts(sums.failures)];
  const at = (q: number) => quantile(times, q, count) ?? 0;
  const meanUs = Math.round(times.totalUs / count);
  return {
    // Heartbeats and composites probe nothing, so their results take no time.
    latency:
      count === 0 || times.totalUs === 0
        ? null
        : { count, meanUs, p50Us: at(0.5), p95Us: at(0.95), p99Us: at(0.99) },
    ...(timeouts > 0 && { timeouts }),
  };
}

const shareOf = (part: number, whole: number): number | null => (whole === 0 ? null : part / whole);
