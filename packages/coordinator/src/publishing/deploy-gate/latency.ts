/** The latencies that the gate judges. */
import {
  boundsOf,
  histogramOf,
  interpolatedQuantile,
  mergeHistograms,
  type Histogram,
} from '@trustmonitor/alerting';
import {
  checkKindOf,
  HOUR_MS,
  isProbed,
  leastLatencyUsOf,
  type GateLatency,
} from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { hasLatency } from '../../platform/store/latency.ts';
import { readStored } from '../../platform/store/rollups/index.ts';
import { listFinalResults, phaseMs, selectClosedSince } from '../../platform/store/rounds/index.ts';
import type { GateViewMonitor } from './gate-table.ts';

const QUANTILE = 0.99;
/** With fewer samples, the 99th percentile is just about the maximum. */
const ENOUGH_SAMPLES = 10;
/** Verdicts with successful probes, and therefore a latency. */
const ANSWERING: readonly unknown[] = ['up', 'degraded', 'partial'];
const WINDOWS_MS: readonly number[] = [30_000, 120_000, 600_000, 3_600_000];

/** Up to two hours of their rounds are in memory together. */
const MONITORS_AT_ONCE = 25;

export interface LatencyDelta {
  /** Buckets ascend. */
  readonly counts: readonly { readonly bucket: number; readonly count: number }[];
  /** The monitors with samples. */
  readonly monitors: ReadonlySet<string>;
}

/**
 * Uses the shortest window with enough samples. The slowest monitor may be the least frequent, so the window then
 * widens for those that answer and have no sample yet, and only for them. The last window covers two checks of every
 * monitor. Null if no monitor has a response time.
 */
export async function measureLatency(
  db: Queryable,
  watched: readonly GateViewMonitor[],
): Promise<GateLatency | null> {
  let asked = watched.filter(
    ({ check }) =>
      isProbed(check) && check.expect !== 'down' && checkKindOf(check).timesProgram !== true,
  );
  const slowestMs = 2 * Math.max(...asked.map(({ intervalMs }) => intervalMs));
  const longest = WINDOWS_MS.at(-1) ?? 0;
  const windows = slowestMs > longest ? [...WINDOWS_MS, slowestMs] : WINDOWS_MS;
  let latency: GateLatency | null = null;
  let settled: LatencyDelta['counts'] = [];
  for (const windowMs of windows) {
    if (asked.length === 0) break;
    const ids = asked.map(({ monitor }) => monitor);
    const { counts, monitors } = await selectLatencyDelta(db, ids, windowMs);
    const all = addCounts(settled, counts);
    const buckets = all.map(({ bucket, count }) => ({ ...boundsOf(bucket), count }));
    const p99Us = interpolatedQuantile(buckets, QUANTILE);
    const samples = all.reduce((sum, { count }) => sum + count, 0);
    latency = {
      p99Us: p99Us === null ? null : Math.round(p99Us),
      samples,
      windowMs,
      widened: windowMs !== windows[0],
    };
    if (samples < ENOUGH_SAMPLES) continue;
    settled = all;
    asked = asked.filter((one) => ANSWERING.includes(one.verdict) && !monitors.has(one.monitor));
  }
  return latency;
}

/** The latency histogram of the answers in rounds that closed within the window. Older hours are read from minute rollups. */
export async function selectLatencyDelta(
  db: Queryable,
  monitors: readonly string[],
  windowMs: number,
): Promise<LatencyDelta> {
  const { rows } = await db.query<{ now: Date }>('select $now as now');
  const since = new Date((rows[0]?.now.getTime() ?? 0) - windowMs);
  let all: Histogram = { buckets: [], counts: [] };
  const sampled = new Set<string>();
  const sorted = monitors.toSorted((a, b) => phaseMs(a) - phaseMs(b));
  for (const some of partsOf(sorted, MONITORS_AT_ONCE)) {
    const { rounds, olderHours } = await selectClosedSince(db, some, since);
    const answers = rounds
      .flatMap(listFinalResults)
      .flatMap(({ result }) => (hasLatency(result) ? result : []));
    for (const { monitor } of answers) sampled.add(monitor);
    all = mergeHistograms([all, histogramOf(answers.map(leastLatencyUsOf))]);
    const stretches = olderHours.map(({ monitor, at }) => {
      const fromMs = Math.max(at.getTime(), since.getTime());
      return { monitor, level: 'minute' as const, fromMs, toMs: at.getTime() + HOUR_MS };
    });
    for await (const { monitor, regions } of readStored(db, stretches, 'regions')) {
      if (regions.some(({ counts }) => counts.length > 0)) sampled.add(monitor);
      all = mergeHistograms([all, ...regions]);
    }
  }
  const counts = all.buckets.map((bucket, i) => ({ bucket, count: all.counts[i] ?? 0 }));
  return { counts, monitors: sampled };
}

function addCounts(...parts: LatencyDelta['counts'][]): LatencyDelta['counts'] {
  return [...Map.groupBy(parts.flat(), ({ bucket }) => bucket)]
    .map(([bucket, some]) => ({ bucket, count: some.reduce((sum, { count }) => sum + count, 0) }))
    .toSorted((a, b) => a.bucket - b.bucket);
}
