/** A monitor's history, in aligned buckets and over windows. */
import {
  TrustMonitorError,
  formatTimestamp,
  type History,
  type HistoryQuery,
  type Uptime,
  type UptimeWindow,
} from '@trustmonitor/protocol';
import type { Database } from '../../platform/store/database.ts';
import { excludedTimes } from './excluded-times.ts';
import { selectVerdictSums, type VerdictSums } from './slo-sums-table.ts';
import type { HistoryRows, HistorySubject, Level, RegionRow } from '../rollups/history-table.ts';
import { WIDTH_MS, readRows, type Stretch } from '../rollups/read.ts';
import { grouped, quorumHistory, regionHistory } from '../rollups/summary.ts';
import type { ExcludedTime } from '../maintenance/occurrences-table.ts';

const LEVELS = { '1m': 'minute', '1h': 'hour', '1d': 'day' } as const satisfies Record<
  History['step'],
  Level
>;

const HOUR_MS = WIDTH_MS.hour;
const DAY_MS = WIDTH_MS.day;
const DEFAULT_SPAN_MS = 24 * HOUR_MS;

/** Two months of hours, a day of minutes. */
const MOST_BUCKETS = 1_500;
/** `auto` picks the finest step whose buckets fit a chart. */
const ENOUGH_BUCKETS = 400;

/** Approximate delay between the end of a minute and its rollup. */
const ROLLING_MS = 60_000;
const LONGEST_GRACE_MS = HOUR_MS;

const floorTo = (at: number, width: number): number => Math.floor(at / width) * width;

/**
 * The end of settled history: a verdict's duration is known only when the next round closes. For
 * monitors with long intervals, the most recent time shows as unknown rather than being omitted.
 */
function settledUntil({ definition }: HistorySubject, nowMs: number) {
  const grace = Math.min(2 * definition.intervalMs, LONGEST_GRACE_MS) + ROLLING_MS;
  return floorTo(nowMs - grace, WIDTH_MS.minute);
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
  const level = LEVELS[chosen];
  const width = WIDTH_MS[level];
  const fromMs = floorTo(startMs, width);
  const toMs = Math.max(fromMs, Math.min(askedMs, settledUntil(monitor, nowMs)));
  if ((toMs - fromMs) / width > MOST_BUCKETS) {
    throw refused('/step', `this step makes more than ${MOST_BUCKETS} buckets`);
  }
  const rows = await readRows(database, { monitor: id, level, fromMs, toMs });
  const regions = regionsOf(rows.regions).filter((region) => (query.region ?? region) === region);
  return {
    monitor: id,
    step: chosen,
    from: formatTimestamp(fromMs),
    to: formatTimestamp(toMs),
    regions,
    buckets: bucketsOf(rows, regions, width, { fromMs, toMs, bornMs: monitor.createdAt.getTime() }),
  };
}

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  /** Time before the monitor was created does not count as unknown. */
  readonly bornMs: number;
}

function bucketsOf(
  rows: HistoryRows,
  regions: readonly string[],
  width: number,
  { fromMs, toMs, bornMs }: Span,
): History['buckets'] {
  const bucketOf = ({ atMs }: { readonly atMs: number }) => floorTo(atMs, width);
  const verdicts = grouped(rows.verdicts, bucketOf);
  const results = grouped(rows.regions, bucketOf);
  const buckets: History['buckets'] = [];
  for (let at = fromMs; at < toMs; at += width) {
    const here = { verdicts: verdicts.get(at) ?? [], regions: results.get(at) ?? [] };
    const byRegion = grouped(here.regions, ({ region }) => region);
    buckets.push({
      at: formatTimestamp(at),
      quorum: quorumHistory(here, Math.min(at + width, toMs) - Math.max(at, bornMs)),
      regions: Object.fromEntries(
        regions.map((region) => [region, regionHistory(byRegion.get(region) ?? [])]),
      ),
    });
  }
  return buckets;
}

const WINDOWS: Readonly<Record<UptimeWindow, { spanMs: number; level: Level }>> = {
  '1h': { spanMs: HOUR_MS, level: 'minute' },
  '24h': { spanMs: 24 * HOUR_MS, level: 'hour' },
  '7d': { spanMs: 7 * DAY_MS, level: 'hour' },
  '30d': { spanMs: 30 * DAY_MS, level: 'day' },
  '90d': { spanMs: 90 * DAY_MS, level: 'day' },
};

/**
 * A window starts on a UTC minute, hour or day, so it may be up to that much longer. Excluded
 * maintenance is not counted, as in SLOs and reports.
 */
export async function uptimeOf(
  database: Database,
  monitor: HistorySubject,
  window: UptimeWindow,
  nowMs: number,
): Promise<Uptime> {
  const { spanMs, level } = WINDOWS[window];
  const { id } = monitor.definition;
  const toMs = settledUntil(monitor, nowMs);
  const fromMs = floorTo(toMs - spanMs, WIDTH_MS[level]);
  const stretch = { monitor: id, level, fromMs, toMs };
  const [{ regions, verdicts: all }, excluded] = await Promise.all([
    readRows(database, stretch),
    excludedTimes(database, [id], stretch),
  ]);
  const verdicts = excluded.length === 0 ? all : await verdictsWithout(database, stretch, excluded);
  const excludedMs = excluded.reduce((sum, span) => sum + span.toMs - span.fromMs, 0);
  const livedMs = toMs - Math.max(fromMs, monitor.createdAt.getTime());
  const byRegion = grouped(regions, ({ region }) => region);
  return {
    monitor: id,
    window,
    from: formatTimestamp(fromMs),
    to: formatTimestamp(toMs),
    quorum: quorumHistory({ verdicts, regions }, livedMs - excludedMs),
    regions: Object.fromEntries(
      regionsOf(regions).flatMap((region) => {
        const history = regionHistory(byRegion.get(region) ?? []);
        return history === null ? [] : [[region, history]];
      }),
    ),
  };
}

/** Only where needed: this statement is planned over every partition of the window. */
function verdictsWithout(
  database: Database,
  { monitor, level, fromMs, toMs }: Stretch,
  excluded: readonly ExcludedTime[],
): Promise<VerdictSums[]> {
  const grid = {
    toMs,
    minutesFromMs: level === 'minute' ? fromMs : floorTo(toMs, HOUR_MS),
    hoursFromMs: floorTo(level === 'day' ? toMs : fromMs, DAY_MS),
    startsMs: [fromMs],
  };
  return selectVerdictSums(database, [monitor], { grid, excluded });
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
