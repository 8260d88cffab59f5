/** The latencies that the gate judges. */
import { histogramOf, mergeHistograms, type Histogram } from '@trustmonitor/alerting';
import { HOUR_MS, leastLatencyUsOf } from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { hasLatency } from '../../platform/store/latency.ts';
import { readStored } from '../../platform/store/rollups/index.ts';
import { listFinalResults, phaseMs, selectClosedSince } from '../../platform/store/rounds/index.ts';

/** Up to two hours of their rounds are in memory together. */
const MONITORS_AT_ONCE = 25;

export interface LatencyDelta {
  /** Buckets ascend. */
  readonly counts: readonly { readonly bucket: number; readonly count: number }[];
  /** The monitors with samples. */
  readonly monitors: ReadonlySet<string>;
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
