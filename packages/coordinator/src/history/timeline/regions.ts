/** Time by region: a monitor's own time in each state, corrected by the spans in which regions differ from it. */
import { intersection, type Availability, type Span } from '@trustmonitor/evidence';
import type { Verdict } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { endOpenSpan, type OpenSpan, type RegionMarks } from '../../platform/store/timeline.ts';
import { selectMarkedSpans } from './regions-table.ts';
import { Tally, VERDICTS } from './tally.ts';

const SPANS_AT_ONCE = 5_000;

/** The time of all spans that have the same marks. */
export interface Difference {
  readonly marks: ReadonlyMap<string, RegionMarks[string]>;
  readonly tally: Tally;
}

/** Cut like the monitor's own tally. */
export async function readDifferences(
  db: Queryable,
  open: OpenSpan,
  period: Span,
  own: { readonly tally: Tally; readonly excluded: readonly Span[] },
): Promise<Difference[]> {
  const cutsMs = own.tally.segments.map(({ fromMs }) => fromMs);
  const toMs = Math.min(period.toMs, endOpenSpan(open, period.toMs)[0]?.atMs ?? Infinity);
  const found = new Map<string, Difference>();
  for (let { fromMs } = period; fromMs < toMs;) {
    const range = { monitor: open.monitor, fromMs, toMs };
    const stored = await selectMarkedSpans(db, range, SPANS_AT_ONCE);
    const spans = stored.map((span) => ({ ...span, ...intersection(span, range) }));
    for (const [key, same] of Map.groupBy(spans, ({ regions }) => JSON.stringify(regions))) {
      const marks = new Map(Object.entries(same[0]?.regions ?? {}));
      const difference = found.getOrInsertComputed(key, () => ({
        marks,
        tally: new Tally(period, cutsMs),
      }));
      difference.tally.addSpans(same, own.excluded);
    }
    fromMs = spans[SPANS_AT_ONCE - 1]?.toMs ?? toMs;
  }
  return [...found.values()];
}

/** From worst to best. Several regions are down while any of them is, and unknown only while all are. */
const PRECEDENCE: readonly Verdict[] = ['down', 'partial', 'degraded', 'up', 'unknown'];

export function correctTimes(
  own: Availability['timeMs'],
  differences: readonly Difference[],
  regions: readonly string[],
  part: Span,
): Availability['timeMs'] {
  const timeMs = { ...own };
  for (const { marks, tally } of differences) {
    const marked = tally.sum(part);
    for (const verdict of VERDICTS) {
      const states = regions.map((region) => marks.get(region) ?? verdict);
      // A round may have closed between the two reads.
      const ms = Math.min(marked[verdict], timeMs[verdict]);
      timeMs[verdict] -= ms;
      timeMs[PRECEDENCE.find((one) => states.includes(one)) ?? verdict] += ms;
    }
  }
  return timeMs;
}
