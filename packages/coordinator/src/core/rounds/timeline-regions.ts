/**
 * Marks a timeline's spans with the regions that differ from them.
 *
 * A region's state applies from the first round that showed it. It is confirmed later, so the latest spans are
 * marked again, and one is split where only a region changes.
 */
import { isDeepStrictEqual } from 'node:util';
import { uuid7Time } from '@trustmonitor/protocol';
import type { RegionChange } from '@trustmonitor/quorum';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectMarkedChanges,
  type MonitorChange,
  type OpenSpan,
  type RegionMarks,
  type TimelineState,
} from '../../platform/store/timeline.ts';

/** What a turn has for one monitor's timeline. */
export interface Extension {
  readonly open: OpenSpan;
  readonly changes: readonly MonitorChange[];
  /** The regions' states before the turn, and their changes in it. */
  readonly known: readonly RegionChange[];
  readonly changed: readonly RegionChange[];
}

interface DatedState extends Omit<RegionChange, 'round'> {
  readonly atMs: number;
}

/** Returns all changes to store. Reads only where a region's change is older than the open span. */
export async function markRegions(
  tx: Queryable,
  all: readonly Extension[],
  nowMs: number,
): Promise<MonitorChange[]> {
  const ranges = all.flatMap(({ open: { monitor, atMs: toMs }, changed }) => {
    const fromMs = Math.min(...changed.map(({ round }) => uuid7Time(round)));
    return fromMs < toMs ? { monitor, fromMs, toMs } : [];
  });
  const earlier = Map.groupBy(await selectMarkedChanges(tx, ranges), ({ monitor }) => monitor);
  return all.flatMap((extension) => {
    const { open, changes } = extension;
    const states = listStates(extension, nowMs);
    if (states.length === 0) return changes;
    const spans = [...(earlier.get(open.monitor) ?? []), open, ...changes];
    return [...changes, ...remark(spans, states)];
  });
}

/** A later one overrides an earlier one. */
function listStates({ open, known, changed }: Extension, nowMs: number): DatedState[] {
  // The engine's state is gone, as after an earlier release had the monitor.
  const forgotten = Object.keys(open.regions ?? {})
    .filter((region) => known.every((one) => one.region !== region))
    .map((region) => ({ region, state: null, atMs: Math.max(open.atMs, open.tracedAtMs ?? 0) }));
  const dated = [...known, ...changed].map(({ region, state, round }) => ({
    region,
    state,
    atMs: uuid7Time(round),
  }));
  // After the clock was set back.
  return [...forgotten, ...dated].map((one) =>
    one.atMs > nowMs ? { ...one, atMs: open.atMs } : one,
  );
}

/** Returns the spans that are new or have other marks. `spans` begins with the earliest stored one, after which it lacks none. */
function remark(spans: readonly MonitorChange[], states: readonly DatedState[]): MonitorChange[] {
  const starts = new Map(spans.map((span) => [span.atMs, span]));
  const cutsMs = states.map(({ atMs }) => atMs).filter((atMs) => atMs > (spans[0]?.atMs ?? 0));
  const written: MonitorChange[] = [];
  let span: MonitorChange | undefined;
  let previous: RegionMarks | null = null;
  for (const atMs of [...new Set([...starts.keys(), ...cutsMs])].toSorted((a, b) => a - b)) {
    span = starts.get(atMs) ?? span;
    if (span === undefined) continue;
    const { monitor, state, regions: stored = null } = span;
    const regions = applyStates(
      span,
      states.filter((one) => one.atMs <= atMs),
    );
    if (!isDeepStrictEqual(regions, starts.has(atMs) ? stored : previous))
      written.push({ monitor, atMs, state, regions });
    previous = regions;
  }
  return written;
}

/** The span's marks once the regions have these states. */
export function applyStates(
  span: Pick<MonitorChange, 'state' | 'regions'>,
  states: readonly Omit<RegionChange, 'round'>[],
): RegionMarks | null {
  const marks = new Map(Object.entries(span.regions ?? {}));
  for (const { region, state } of states) {
    const mark = state === null ? undefined : MARKS[span.state]?.[state];
    if (mark === undefined) marks.delete(region);
    else marks.set(region, mark);
  }
  return marks.size === 0 ? null : Object.fromEntries(marks);
}

type Marks = Partial<Record<NonNullable<RegionChange['state']>, RegionMarks[string]>>;

/** A round is up only without a failing vote, so it has not seen the failure of a region that is down. */
const WHILE_UP: Marks = { down: 'unknown', refused: 'unknown', unobserved: 'unknown' };

/** By the span's state, then by the region's. Time that is not measured has no marks. */
const MARKS: Partial<Record<TimelineState, Marks>> = {
  up: WHILE_UP,
  degraded: WHILE_UP,
  partial: { ...WHILE_UP, down: 'down' },
  down: { up: 'up', unobserved: 'unknown' },
};
