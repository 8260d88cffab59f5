/** Reads timelines change by change, in pieces of bounded size. */
import type { Span, TimelineSpan } from '@trustmonitor/evidence';
import { startSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { endOpenSpan, type Change, type OpenSpan } from '../../platform/store/timeline.ts';
import { selectChanges, unpackChanges, type MonitorSpan } from './timeline-table.ts';

/** What one statement reads at most, in all and of one range. */
const MOST_RANGES = 250;
const MOST_CHANGES = 100_000;
const MOST_CHANGES_OF_RANGE = 10_000;

export interface Piece<Range> {
  readonly range: Range;
  readonly spans: TimelineSpan[];
}

/**
 * Covers each range with pieces, in no order. From a monitor's open span on, stored changes are ignored: they were
 * written after that was read. Without an open span, the last change lasts.
 */
export async function* readPieces<Range extends MonitorSpan>(
  db: Queryable,
  ranges: readonly Range[],
  openSpans: readonly OpenSpan[] = [],
): AsyncGenerator<Piece<Range>> {
  const waiting: (MonitorSpan & { readonly range: Range })[] = [];
  const byMonitor = new Map(openSpans.map((span) => [span.monitor, span]));
  let pause = startSlices();
  for (const range of ranges) {
    const { monitor, fromMs, toMs } = range;
    const open = byMonitor.get(monitor);
    const closedMs = Math.min(toMs, Math.max(fromMs, open?.atMs ?? Infinity));
    if (fromMs < closedMs) waiting.push({ range, monitor, fromMs, toMs: closedMs });
    if (open === undefined || closedMs >= toMs) continue;
    await pause();
    yield {
      range,
      spans: listSpans([open, ...endOpenSpan(open, toMs)], { fromMs: closedMs, toMs }),
    };
  }
  while (waiting.length > 0) {
    const asked = waiting.splice(-MOST_RANGES);
    const limit = Math.min(MOST_CHANGES_OF_RANGE, Math.floor(MOST_CHANGES / asked.length));
    const packed = await selectChanges(db, asked, limit);
    pause = startSlices();
    for (const [i, one] of asked.entries()) {
      await pause();
      const changes = unpackChanges(packed[i] ?? '');
      const toMs = changes[limit - 1]?.atMs ?? one.toMs;
      if (toMs < one.toMs) waiting.push({ ...one, fromMs: toMs });
      yield { range: one.range, spans: listSpans(changes, { fromMs: one.fromMs, toMs }) };
    }
  }
}

function listSpans(changes: readonly Change[], period: Span): TimelineSpan[] {
  const known: TimelineSpan[] = [];
  changes.forEach(({ atMs, state: verdict }, i) => {
    const fromMs = Math.max(atMs, period.fromMs);
    const toMs = Math.min(changes[i + 1]?.atMs ?? Infinity, period.toMs);
    if (fromMs >= toMs || verdict === 'unwatched') return;
    const last = known.at(-1);
    // A span is split where a region changes.
    if (last?.verdict === verdict && last.toMs === fromMs)
      known[known.length - 1] = { ...last, toMs };
    else known.push({ verdict, fromMs, toMs });
  });
  return known;
}
