/**
 * Reads a time range from the requested level, using the level below for due buckets. The current
 * hour is always due, so it is read from minutes, and the current day from hours and minutes.
 */
import type { Span } from '@trustmonitor/evidence';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectDue,
  selectRows,
  type DueBucket,
  type HistoryRows,
  type Level,
  type Source,
} from './history-table.ts';
import { LEVELS } from './rollups-table.ts';

export const WIDTH_MS = { minute: 60_000, hour: 3_600_000, day: 86_400_000 } as const;

export interface Stretch {
  readonly monitor: string;
  readonly level: Level;
  /** Aligned to the level. */
  readonly fromMs: number;
  readonly toMs: number;
}

export async function readRows(db: Queryable, stretch: Stretch): Promise<HistoryRows> {
  const { monitor, level } = stretch;
  const due = level === 'minute' ? [] : await selectDue(db, monitor, stretch);
  return selectRows(db, monitor, sourcesOf(level, [stretch], due));
}

/** Cuts the due buckets out of the spans, and reads those from the level below. */
function sourcesOf(level: Level, spans: readonly Span[], due: readonly DueBucket[]): Source[] {
  if (level === 'minute') return [{ level, spans }];
  const written: Span[] = [];
  const outdated: Span[] = [];
  for (const { fromMs, toMs } of spans) {
    let readMs = fromMs;
    for (const { level: dueLevel, atMs } of due) {
      if (dueLevel !== level || atMs < fromMs || atMs >= toMs) continue;
      append(written, readMs, atMs);
      readMs = Math.min(atMs + WIDTH_MS[level], toMs);
      append(outdated, atMs, readMs);
    }
    append(written, readMs, toMs);
  }
  return [{ level, spans: written }, ...sourcesOf(LEVELS[level].parts, outdated, due)];
}

/** Drops an empty span, and joins adjacent ones. */
function append(spans: Span[], fromMs: number, toMs: number): void {
  if (fromMs >= toMs) return;
  const adjacent = spans.at(-1)?.toMs === fromMs ? spans.pop() : undefined;
  spans.push({ fromMs: adjacent?.fromMs ?? fromMs, toMs });
}
