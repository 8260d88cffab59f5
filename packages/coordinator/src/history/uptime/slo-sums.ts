/**
 * Sums minute, hour and day rollups for many monitors, over several windows with a common end
 * (`alerting/src/slo/windows.ts`). A monitor's segment may have several sums, which add up.
 */
import type { Grid } from '@trustmonitor/alerting';
import { intersection } from '@trustmonitor/evidence';
import { MINUTE_MS, type Verdict } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { readStored, replaceDue, sumLatencies } from '../../platform/store/rollups/index.ts';
import type { ExcludedTime } from '../maintenance/occurrences-table.ts';
import { byVerdict, sum } from '../rollups/sums.ts';

export interface SumsOf {
  readonly grid: Grid;
  /** The minutes that lie wholly within these count as neither good nor bad. */
  readonly excluded: readonly ExcludedTime[];
}

export type Counted = Exclude<Verdict, 'unknown'>;

/** The number of rounds for each verdict. */
export type VerdictSums = {
  readonly monitor: string;
  /** Index of the beginning in the grid's `startsMs`. */
  readonly segment: number;
} & Readonly<Record<Verdict, number>>;

export async function selectVerdictSums(
  db: Queryable,
  monitors: readonly string[],
  of: SumsOf,
): Promise<VerdictSums[]> {
  const sums: VerdictSums[] = [];
  const stretches = await listStretches(db, monitors, of);
  for await (const { monitor, segment, verdicts } of readStored(db, stretches, 'verdicts')) {
    if (verdicts.length > 0)
      sums.push({ monitor, segment, ...byVerdict((one) => sum(verdicts, (row) => row[one])) });
  }
  return sums;
}

/** Counts of successful responses, and of the slow ones among them. */
export interface AnswerSums {
  readonly monitor: string;
  readonly bucket: number;
  readonly segment: number;
  readonly all: number;
  readonly slow: number;
  /** Rollup rows with a slow response: a lower bound for the number of slow rounds. */
  readonly slowRows: number;
}

export interface LatencyLimit {
  readonly monitor: string;
  /** The highest histogram bucket that meets the threshold. */
  readonly bucket: number;
}

/** A timeout counts as a slow answer. */
export async function selectAnswerSums(
  db: Queryable,
  limits: readonly LatencyLimit[],
  of: SumsOf,
): Promise<AnswerSums[]> {
  const limitsOf = Map.groupBy(limits, ({ monitor }) => monitor);
  const stretches = (await listStretches(db, [...limitsOf.keys()], of)).flatMap((stretch) => {
    const buckets = new Set(limitsOf.get(stretch.monitor)?.map(({ bucket }) => bucket));
    return [...buckets].map((bucket) => ({ bucket, ...stretch }));
  });
  return (await sumLatencies(db, stretches)).map(
    ([{ monitor, bucket, segment }, { answers, timeouts, slow, slowRows }]) => ({
      monitor,
      bucket,
      segment,
      all: answers + timeouts,
      slow,
      slowRows,
    }),
  );
}

/** The number of answers from all regions, and the sum of their latencies. */
export interface LatencySums {
  readonly monitor: string;
  readonly segment: number;
  readonly answers: number;
  readonly totalUs: number;
}

export async function selectLatencySums(
  db: Queryable,
  monitors: readonly string[],
  of: SumsOf,
): Promise<LatencySums[]> {
  const sums = await sumLatencies(db, await listStretches(db, monitors, of));
  return sums.map(([{ monitor, segment }, { answers, totalUs }]) => ({
    monitor,
    segment,
    answers,
    totalUs,
  }));
}

/** What to read of each monitor, cut so that each stretch lies in one segment. */
function listStretches(db: Queryable, monitors: readonly string[], { grid, excluded }: SumsOf) {
  const levels = [
    { level: 'day', fromMs: -Infinity, toMs: grid.hoursFromMs },
    { level: 'hour', fromMs: grid.hoursFromMs, toMs: grid.minutesFromMs },
    { level: 'minute', fromMs: grid.minutesFromMs, toMs: grid.toMs },
  ] as const;
  const pieces = grid.startsMs
    .map((fromMs, segment) => ({ segment, fromMs, toMs: grid.startsMs[segment + 1] ?? grid.toMs }))
    .flatMap((whole) => levels.map((one) => ({ ...whole, ...one, ...intersection(whole, one) })))
    .filter(({ fromMs, toMs }) => fromMs < toMs);
  const minutes = excluded
    .map(({ monitor, fromMs, toMs }) => ({
      monitor,
      fromMs: Math.ceil(fromMs / MINUTE_MS) * MINUTE_MS,
      toMs: Math.floor(toMs / MINUTE_MS) * MINUTE_MS,
    }))
    .filter(({ fromMs, toMs }) => fromMs < toMs);
  const stretches = [...new Set(monitors)].flatMap((monitor) =>
    pieces.map((one) => ({ monitor, ...one })),
  );
  return replaceDue(
    db,
    stretches,
    Map.groupBy(minutes, ({ monitor }) => monitor),
  );
}

/** Monitors with a timeout or a response above their latency limit in the span. */
export async function selectSlowMonitors(
  db: Queryable,
  limits: readonly LatencyLimit[],
  fromMs: number,
  toMs: number,
): Promise<Set<string>> {
  const stretches = limits.map((limit) => ({ ...limit, level: 'minute' as const, fromMs, toMs }));
  const sums = await sumLatencies(db, stretches);
  return new Set(sums.flatMap(([{ monitor }, { slow }]) => (slow > 0 ? monitor : [])));
}
