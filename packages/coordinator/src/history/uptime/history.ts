/** A monitor's history, in aligned buckets and over windows. */
import type { Span } from '@trustmonitor/evidence';
import {
  TrustMonitorError,
  formatTimestamp,
  type History,
  type HistoryQuery,
  type Uptime,
  type UptimeWindow,
} from '@trustmonitor/protocol';
import type { Database } from '../../platform/store/database.ts';
import {
  readRows,
  WIDTH_MS,
  type Level,
  type RegionRow,
  type Rollups,
} from '../../platform/store/rollups/index.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { byVerdict } from '../rollups/sums.ts';
import type { HistorySubject } from './subject-table.ts';
import { quorumHistory, regionHistory, type Times } from '../rollups/summary.ts';
import { readTimelines } from '../timeline/timelines.ts';

/** Each step's level of rollups, and how many of them make a bucket. */
const STEPS: Readonly<Record<History['step'], readonly [Level, number]>> = {
  '1m': ['minute', 1],
  '5m': ['minute', 5],
  '15m': ['minute', 15],
  '1h': ['hour', 1],
  '6h': ['hour', 6],
  '1d': ['day', 1],
};

const HOUR_MS = WIDTH_MS.hour;
const DAY_MS = WIDTH_MS.day;
const DEFAULT_SPAN_MS = 24 * HOUR_MS;

/** Two months of hours, a day of minutes. */
const MOST_BUCKETS = 1_500;
/** `auto` picks the finest step whose buckets fit a chart. */
const ENOUGH_BUCKETS = 400;

/** Approximate delay between the end of a minute and its rollup. */
const ROLLING_MS = 60_000;

const floorTo = (at: number, width: number): number => Math.floor(at / width) * width;

export interface Measure {
  readonly quorum: (part: Span) => Times;
  readonly region: (region: string, part: Span) => Times;
}

/** Time before the monitor was created does not count as unknown. */
export async function readTimes(
  database: Database,
  { definition: { id }, createdAt }: HistorySubject,
  period: Span,
  nowMs: number,
  startsMs: readonly number[] = [],
): Promise<Measure> {
  const cutsMs = () => [...startsMs, createdAt.getTime()];
  const { measure, qualify, excluded } = await readTimelines(database, [id], period, nowMs, {
    cutsMs,
    byRegion: [id],
  });
  const whole =
    excluded.length === 0
      ? { measure }
      : await readTimelines(database, [id], period, nowMs, {
          cutsMs,
          countsMaintenance: true,
          ignoresCorrections: true,
        });
  const quorum = ({ fromMs, toMs }: Span): Times => {
    const counted = measure(id, { fromMs, toMs });
    const { timeMs } = whole.measure(id, { fromMs, toMs });
    const lived = { fromMs: Math.max(fromMs, createdAt.getTime()), toMs };
    return {
      ...counted,
      qualifiers: qualify([id], { fromMs, toMs }),
      // A round may have closed between the two reads.
      excludedTimeMs: byVerdict((one) => Math.max(0, timeMs[one] - counted.timeMs[one])),
      unmeasuredMs: measure(id, lived).unmeasuredMs,
    };
  };
  return {
    quorum,
    region: (region, part) => ({
      ...measure(id, part, [region]),
      qualifiers: qualify([id], part, [region]),
    }),
  };
}

/** Throws `input.invalid` if the range is invalid, empty or has too many buckets. */
export async function historyOf(
  database: Database,
  monitor: HistorySubject,
  query: HistoryQuery & { readonly fromMs: number | null; readonly toMs: number | null },
  nowMs: number,
): Promise<History> {
  const { id } = monitor.definition;
  const askedMs = query.toMs ?? nowMs;
  const startMs = query.fromMs ?? askedMs - DEFAULT_SPAN_MS;
  if (!(startMs < askedMs)) throw refused('/from', 'from must be before to');
  const step = query.step ?? 'auto';
  const chosen = step === 'auto' ? stepFor(askedMs - startMs) : step;
  const [level, parts] = STEPS[chosen];
  const width = WIDTH_MS[level] * parts;
  const fromMs = floorTo(startMs, width);
  const toMs = Math.max(fromMs, Math.min(askedMs, nowMs));
  if ((toMs - fromMs) / WIDTH_MS[level] > MOST_BUCKETS) {
    throw refused('/step', `this step makes more than ${MOST_BUCKETS / parts} buckets`);
  }
  const countedMs = Math.max(fromMs, Math.min(toMs, floorTo(nowMs - ROLLING_MS, WIDTH_MS.minute)));
  const rows = await readRows(database, { monitor: id, level, fromMs, toMs: countedMs });
  const length = Math.ceil((toMs - fromMs) / width);
  const startsMs = Array.from({ length }, (_, i) => fromMs + i * width);
  const measure = await readTimes(database, monitor, { fromMs, toMs }, nowMs, startsMs);
  const regions = regionsOf(rows.regions).filter((region) => (query.region ?? region) === region);
  return {
    monitor: id,
    step: chosen,
    from: formatTimestamp(fromMs),
    to: formatTimestamp(toMs),
    countedTo: formatTimestamp(countedMs),
    regions,
    buckets: await bucketsOf(rows, regions, { startsMs, width, toMs }, measure),
  };
}

function bucketsOf(
  rows: Rollups,
  regions: readonly string[],
  { startsMs, width, toMs }: { startsMs: readonly number[]; width: number; toMs: number },
  measure: Measure,
): Promise<History['buckets']> {
  const bucketOf = ({ atMs }: { readonly atMs: number }) => floorTo(atMs, width);
  const verdicts = Map.groupBy(rows.verdicts, bucketOf);
  const results = Map.groupBy(rows.regions, bucketOf);
  return mapInSlices(startsMs, (at) => {
    const here = { verdicts: verdicts.get(at) ?? [], regions: results.get(at) ?? [] };
    const byRegion = Map.groupBy(here.regions, ({ region }) => region);
    const part = { fromMs: at, toMs: Math.min(at + width, toMs) };
    return {
      at: formatTimestamp(at),
      quorum: quorumHistory(here, measure.quorum(part)),
      regions: Object.fromEntries(
        regions.map((region) => [
          region,
          regionHistory(byRegion.get(region) ?? [], measure.region(region, part)),
        ]),
      ),
    };
  });
}

const WINDOWS: Readonly<Record<UptimeWindow, { spanMs: number; level: Level }>> = {
  '1h': { spanMs: HOUR_MS, level: 'minute' },
  '24h': { spanMs: 24 * HOUR_MS, level: 'hour' },
  '7d': { spanMs: 7 * DAY_MS, level: 'hour' },
  '30d': { spanMs: 30 * DAY_MS, level: 'day' },
  '90d': { spanMs: 90 * DAY_MS, level: 'day' },
};

/** Times are exact. Counts and latencies begin with the minute, hour or day in which the window does. */
export async function uptimeOf(
  database: Database,
  monitor: HistorySubject,
  window: UptimeWindow,
  nowMs: number,
): Promise<Uptime> {
  const { spanMs, level } = WINDOWS[window];
  const { id } = monitor.definition;
  const [fromMs, toMs] = [nowMs - spanMs, nowMs];
  const [{ regions, verdicts }, measure] = await Promise.all([
    readRows(database, { monitor: id, level, fromMs: floorTo(fromMs, WIDTH_MS[level]), toMs }),
    readTimes(database, monitor, { fromMs, toMs }, nowMs),
  ]);
  const byRegion = Map.groupBy(regions, ({ region }) => region);
  return {
    monitor: id,
    window,
    from: formatTimestamp(fromMs),
    to: formatTimestamp(toMs),
    quorum: quorumHistory({ verdicts, regions }, measure.quorum({ fromMs, toMs })),
    regions: Object.fromEntries(
      regionsOf(regions).flatMap((region) => {
        const history = regionHistory(
          byRegion.get(region) ?? [],
          measure.region(region, { fromMs, toMs }),
        );
        return history === null ? [] : [[region, history]];
      }),
    ),
  };
}

function stepFor(spanMs: number): History['step'] {
  if (spanMs / WIDTH_MS.minute <= ENOUGH_BUCKETS) return '1m';
  return spanMs / WIDTH_MS.hour <= ENOUGH_BUCKETS ? '1h' : '1d';
}

const regionsOf = (regions: readonly RegionRow[]): string[] =>
  [...new Set(regions.map(({ region }) => region))].toSorted();

function refused(where: string, message: string): TrustMonitorError {
  return new TrustMonitorError('input.invalid', message, {
    where,
    hint: `Ask for a shorter time or a wider step; at most ${MOST_BUCKETS} buckets are given.`,
  });
}
