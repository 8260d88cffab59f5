/** Where every figure of uptime or downtime comes from. */
import {
  measureTimeline,
  sortSpans,
  type Availability,
  type Span,
  type Timeline,
  type TimelineSpan,
} from '@trustmonitor/evidence';
import type { Queryable } from '../../platform/store/database.ts';
import { endOpenSpan } from '../../platform/store/timeline.ts';
import { selectExcludedTimes, type ExcludedTime } from '../maintenance/occurrences-table.ts';
import { grouped } from '../rollups/summary.ts';
import { deriveSpans } from './legacy.ts';
import { selectTimelines, unpackChanges, type StoredTimeline } from './timeline-table.ts';

/** One read works out the legacy spans of so many monitors. Those of others are not measured until the backfill. */
const MOST_DERIVED = 25;

export interface Timelines {
  /** The maintenance that figures leave out. */
  readonly excluded: readonly ExcludedTime[];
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
): Promise<Timelines> {
  const past = { fromMs: period.fromMs, toMs: Math.min(period.toMs, nowMs) };
  const timelines = new Map<string, Timeline>();
  let derived = 0;
  for (const stored of await selectTimelines(db, monitors, past, nowMs)) {
    const { known, legacy } = listSpans(stored, past);
    timelines.set(stored.monitor, known);
    if (legacy.length === 0 || derived++ >= MOST_DERIVED) continue;
    const parts = [known];
    for (const span of legacy) parts.push(await deriveSpans(db, stored.monitor, span));
    timelines.set(stored.monitor, sortSpans(parts.flat()));
  }
  const excluded = monitors.length === 0 ? [] : await selectExcludedTimes(db, monitors, period);
  const windows = grouped(excluded, ({ monitor }) => monitor);
  const spans = (monitor: string): Timeline => timelines.get(monitor) ?? [];
  return {
    excluded,
    spans,
    measure: (monitor, part = period) =>
      measureTimeline(spans(monitor), windows.get(monitor) ?? [], part),
  };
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
