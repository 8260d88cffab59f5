/**
 * Where every figure of uptime or downtime comes from.
 *
 * A caller says where it will cut the period. Whole days between two cuts come from their totals (`totals.ts`), and the
 * rest from the changes, which are summed piece by piece and not kept.
 */
import {
  availabilityOf,
  excludedMs,
  intersection,
  outsideOf,
  sortSpans,
  type Availability,
  type Span,
  type Timeline,
  type TimelineSpan,
} from '@trustmonitor/evidence';
import { DAY_MS, pickQualifiers, type Qualifiers } from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectOpenSpans } from '../../platform/store/timeline.ts';
import { selectExcludedTimes, type ExcludedTime } from '../maintenance/occurrences-table.ts';
import { readPieces } from './pieces.ts';
import { selectMarkedMonitors } from './regions-table.ts';
import { correctTimes, readDifferences, type Difference } from './regions.ts';
import { Tally, VERDICTS } from './tally.ts';
import type { MonitorSpan } from './timeline-table.ts';
import { selectOutlines, type Outline } from './totals-table.ts';
import { selectCorrectedTimes } from './corrections-table.ts';

/** Each may have a total and a maintenance window for every day. */
const MONITORS_AT_ONCE = 200;

export interface ReadOptions {
  /** Where the parts begin and end that will be measured. Default: only the whole period is. */
  readonly cutsMs?: (monitor: string) => readonly number[];
  /** Leaves no maintenance out. */
  readonly countsMaintenance?: boolean;
  /** Leaves no corrected outage out. */
  readonly ignoresCorrections?: boolean;
  /** The monitors that will be measured in regions. */
  readonly byRegion?: readonly string[];
}

export interface Timelines {
  /** The maintenance and the corrected outages that figures leave out. */
  readonly excluded: readonly ExcludedTime[];
  /** Over the period that was read, or a part of it. Throws if the part ends within the period, and not at a cut. */
  readonly measure: (monitor: string, part?: Span, regions?: readonly string[]) => Availability;
  /** What has to stand beside the figure of these monitors together. */
  readonly qualify: (
    monitors: readonly string[],
    part?: Span,
    regions?: readonly string[],
  ) => Qualifiers;
}

/** Nothing after `nowMs` is measured. */
export async function readTimelines(
  db: Queryable,
  monitors: readonly string[],
  period: Span,
  nowMs: number,
  {
    cutsMs = () => [],
    countsMaintenance = false,
    ignoresCorrections = false,
    byRegion = [],
  }: ReadOptions = {},
): Promise<Timelines> {
  const past = { fromMs: period.fromMs, toMs: Math.min(period.toMs, nowMs) };
  const accounts = new Map<string, Account>();
  for (const some of partsOf([...new Set(monitors)], MONITORS_AT_ONCE)) {
    const times = countsMaintenance ? [] : await selectExcludedTimes(db, some, period);
    const windows = Map.groupBy(times, ({ monitor }) => monitor);
    const outages = ignoresCorrections ? [] : await selectCorrectedTimes(db, some, period);
    const corrected = Map.groupBy(outages, ({ monitor }) => monitor);
    const opened = await mapInSlices(some, (monitor) =>
      openAccount(
        monitor,
        new Tally(past, cutsMs(monitor)),
        windows.get(monitor),
        corrected.get(monitor),
      ),
    );
    await fillAccounts(db, opened, past, nowMs);
    for (const account of opened) accounts.set(account.monitor, account);
  }
  const differences = new Map<string, Difference[]>();
  const marked = await selectMarkedMonitors(db, [...new Set(byRegion)], past);
  for (const open of await selectOpenSpans(db, marked, nowMs)) {
    const account = accounts.get(open.monitor);
    if (account) differences.set(open.monitor, await readDifferences(db, open, past, account));
  }
  const measure: Timelines['measure'] = (monitor, part = period, regions) => {
    const { tally, excluded = [] } = accounts.get(monitor) ?? {};
    const own = tally?.sum(part) ?? NO_TIME;
    const timeMs = regions ? correctTimes(own, differences.get(monitor) ?? [], regions, part) : own;
    return availabilityOf(timeMs, part, excludedMs(part, excluded));
  };
  return {
    excluded: [...accounts.values()].flatMap(({ excluded }) => excluded),
    measure,
    qualify: (ids, part = period, regions) =>
      qualify(
        ids.flatMap((id) => accounts.get(id) ?? []),
        part,
        (id) => measure(id, part, regions),
      ),
  };
}

/** The time before a monitor's first check is no gap. */
function qualify(
  accounts: readonly Account[],
  part: Span,
  measure: (monitor: string) => Availability,
): Qualifiers {
  let [gapsMs, correctedMs] = [0, 0];
  for (const { monitor, firstMs, excluded, corrected } of accounts) {
    const before = { fromMs: part.fromMs, toMs: Math.min(firstMs, part.toMs) };
    const beforeMs =
      firstMs > part.fromMs ? before.toMs - before.fromMs - excludedMs(before, excluded) : 0;
    gapsMs += measure(monitor).unmeasuredMs - beforeMs;
    correctedMs += excludedMs(part, corrected);
  }
  return pickQualifiers(gapsMs, correctedMs);
}

const NO_TIME = { up: 0, degraded: 0, partial: 0, down: 0, unknown: 0 };

/** Between two cuts, the timeline has the right time in each state, maintenance included, but not their order. */
export async function readSummedTimeline(
  db: Queryable,
  monitor: string,
  period: Span,
  nowMs: number,
  cutsMs: readonly number[],
): Promise<Timeline> {
  const past = { fromMs: period.fromMs, toMs: Math.min(period.toMs, nowMs) };
  const tally = new Tally(past, cutsMs);
  await fillAccounts(db, [openAccount(monitor, tally)], past, nowMs);
  return sortSpans(tally.segments.flatMap((segment) => lineUp(segment, tally.sum(segment))));
}

function lineUp(segment: Span, timeMs: Availability['timeMs']): TimelineSpan[] {
  let atMs = segment.fromMs;
  return VERDICTS.map((verdict) => ({ verdict, fromMs: atMs, toMs: (atMs += timeMs[verdict]) }));
}

export interface Spans {
  readonly spans: (monitor: string) => Timeline;
}

/** Every span within the ranges, which may overlap. For short times, such as outages: figures use `readTimelines`. */
export async function readSpans(
  db: Queryable,
  ranges: readonly MonitorSpan[],
  nowMs: number,
): Promise<Spans> {
  const byMonitor = Map.groupBy(ranges, ({ monitor }) => monitor);
  const past = { fromMs: 0, toMs: nowMs };
  const merged = [...byMonitor].flatMap(([monitor, own]) =>
    outsideOf(past, outsideOf(past, own)).map((span) => ({ monitor, ...span })),
  );
  const open = await selectOpenSpans(db, [...byMonitor.keys()], nowMs);
  const found = new Map([...byMonitor.keys()].map((monitor) => [monitor, [] as Timeline[]]));
  for await (const { range, spans } of readPieces(db, merged, open)) {
    found.get(range.monitor)?.push(spans);
  }
  const timelines = new Map([...found].map(([monitor, all]) => [monitor, sortSpans(all.flat())]));
  return { spans: (monitor) => timelines.get(monitor) ?? [] };
}

interface Account {
  readonly monitor: string;
  readonly tally: Tally;
  /** In order, and without overlaps. */
  readonly excluded: readonly ExcludedTime[];
  /** The part of that which only corrections leave out. */
  readonly corrected: readonly Span[];
  /** When the monitor was first measured. */
  firstMs: number;
}

function openAccount(
  monitor: string,
  tally: Tally,
  windows: readonly ExcludedTime[] = [],
  outages: readonly Span[] = [],
): Account {
  const corrected: ExcludedTime[] = [];
  for (const outage of outages)
    corrected.push(
      ...outsideOf(outage, [...windows, ...corrected]).map((span) => ({ monitor, ...span })),
    );
  return {
    monitor,
    tally,
    excluded: sortSpans([...windows, ...corrected]),
    corrected,
    firstMs: Infinity,
  };
}

/** Time whose changes are added to an account, or maintenance whose changes are taken from a total. */
interface Entry extends MonitorSpan {
  readonly account: Account;
  readonly sign: 1 | -1;
}

async function fillAccounts(
  db: Queryable,
  accounts: readonly Account[],
  period: Span,
  nowMs: number,
): Promise<void> {
  const byMonitor = new Map(accounts.map((account) => [account.monitor, account]));
  const outlines = await selectOutlines(db, [...byMonitor.keys()], period, nowMs);
  const entries = await mapInSlices(outlines, (outline) => {
    const account = byMonitor.get(outline.monitor);
    if (account === undefined) return [];
    account.firstMs = outline.firstMs ?? Infinity;
    return addTotals(account, outline, period);
  });
  for await (const { range, spans } of readPieces(db, entries.flat(), outlines)) {
    const { tally, excluded } = range.account;
    tally.addSpans(spans, range.sign === 1 ? excluded : [], range.sign);
  }
}

/** Returns what remains to be read. */
function addTotals(account: Account, { totals }: Outline, period: Span): Entry[] {
  const { monitor, tally, excluded } = account;
  const summed: Span[] = [];
  const subtracted: Span[] = [];
  for (const [fromMs, toMs, ...timesMs] of totals ?? []) {
    const days = { fromMs, toMs };
    const within = excluded.filter((window) => window.fromMs < toMs && window.toMs > fromMs);
    // Several days have so few changes that reading them all costs less than finding those of each window.
    if (!tally.isUncut(days) || (within.length > 0 && toMs - fromMs > DAY_MS)) continue;
    tally.addTotal(days, timesMs);
    summed.push(days);
    subtracted.push(...within.map((window) => intersection(window, days)));
  }
  return [
    ...outsideOf(period, summed).map((span): Entry => ({ ...span, monitor, account, sign: 1 })),
    ...subtracted.map((span): Entry => ({ ...span, monitor, account, sign: -1 })),
  ];
}
