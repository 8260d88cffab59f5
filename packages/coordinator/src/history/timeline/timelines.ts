/** Where every figure of uptime or downtime comes from. */
import {
  measureTimeline,
  sortSpans,
  type Availability,
  type Span,
  type Timeline,
  type TimelineSpan,
} from '@trustmonitor/evidence';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { endOpenSpan } from '../../platform/store/timeline.ts';
import { selectExcludedTimes, type ExcludedTime } from '../maintenance/occurrences-table.ts';
import { lockMonitors } from '../rollups/share-table.ts';
import { grouped } from '../../platform/runtime/grouped.ts';
import { deriveSpans } from './legacy.ts';
import { selectTimelines, unpackChanges, type StoredTimeline } from './timeline-table.ts';

export interface Effort {
  /** For how many monitors a read works out the spans that await the backfill, which is slow. Default: all. */
  readonly mostDerived?: number;
}

/** For views of many monitors. Nothing may be signed or decided by what such a read leaves `incomplete`. */
export const QUICK: Effort = { mostDerived: 25 };

export interface Timelines {
  /** The maintenance that figures leave out. */
  readonly excluded: readonly ExcludedTime[];
  /** The monitors beyond `mostDerived`, whose earlier time seems not measured. */
  readonly incomplete: ReadonlySet<string>;
  readonly spans: (monitor: string) => Timeline;
  /** Over the period that was read, or a part of it. */
  readonly measure: (monitor: string, part?: Span) => Availability;
}

/** No span reaches beyond `nowMs`. */
export async function readTimelines(
  db: Queryable,
  monitors: readonly string[],
  period: Span,
  nowMs: number,
  { mostDerived = Infinity }: Effort = {},
): Promise<Timelines> {
  const past = { fromMs: period.fromMs, toMs: Math.min(period.toMs, nowMs) };
  const timelines = new Map<string, Timeline>();
  const incomplete = new Set<string>();
  let derived = 0;
  for (const stored of await selectTimelines(db, monitors, past, nowMs)) {
    const { known, legacy } = listSpans(stored, past);
    timelines.set(stored.monitor, known);
    if (legacy.length === 0) continue;
    if (derived++ >= mostDerived) {
      incomplete.add(stored.monitor);
      continue;
    }
    const parts = [known];
    for (const span of legacy) parts.push(await deriveSpans(db, stored.monitor, span));
    timelines.set(stored.monitor, sortSpans(parts.flat()));
  }
  const excluded = monitors.length === 0 ? [] : await selectExcludedTimes(db, monitors, period);
  const windows = grouped(excluded, ({ monitor }) => monitor);
  const spans = (monitor: string): Timeline => timelines.get(monitor) ?? [];
  return {
    excluded,
    incomplete,
    spans,
    measure: (monitor, part = period) =>
      measureTimeline(spans(monitor), windows.get(monitor) ?? [], part),
  };
}

/** For what is signed only once: packing and retention cannot move the rounds from which it works out the past. */
export async function readStableTimeline(
  database: Database,
  monitor: string,
  period: Span,
  nowMs: number,
): Promise<Timeline> {
  const stored = await readTimelines(database, [monitor], period, nowMs, { mostDerived: 0 });
  if (stored.incomplete.size === 0) return stored.spans(monitor);
  return database.transaction(async (tx) => {
    await shareLock(tx, 'history');
    await lockMonitors(tx, [monitor]);
    return (await readTimelines(tx, [monitor], period, nowMs)).spans(monitor);
  });
}

function listSpans(
  stored: StoredTimeline,
  period: Span,
): { known: TimelineSpan[]; legacy: Span[] } {
  const changes = unpackChanges(stored);
  changes.push(...endOpenSpan(stored, period.toMs));
  const known: TimelineSpan[] = [];
  const legacy: Span[] = [];
  changes.forEach(({ atMs, state: verdict }, i) => {
    const fromMs = Math.max(atMs, period.fromMs);
    const toMs = Math.min(changes[i + 1]?.atMs ?? Infinity, period.toMs);
    if (fromMs >= toMs || verdict === 'unwatched') return;
    if (verdict === 'legacy') legacy.push({ fromMs, toMs });
    else known.push({ verdict, fromMs, toMs });
  });
  return { known, legacy };
}
