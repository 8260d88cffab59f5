/** Chooses by their rollups which hours of single checks are worth unpacking. */
import {
  USUAL_MIN_CHECKS,
  countOf,
  learnStandIn,
  learnUsual,
  median,
  type RegionSum,
  type Usual,
} from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  WIDTH_MS,
  longestOf,
  readRows,
  type Latencies,
  type Level,
  type RegionRow,
} from '../../platform/store/rollups/index.ts';
import { sum } from '../rollups/sums.ts';
import { MAX_CHECKS, floorTo, listStarts, readChecks } from './checks.ts';

export const USUAL_SPAN_MS = 7 * DAY_MS;
/** Enough checks of each region for a median, and to show how often one is slow by chance. */
const USUAL_CHECKS = 240;
const MAX_USUAL_HOURS = 24;
/** A period that touches no more hours is read whole, whatever it holds. */
const FEW_HOURS = 2;
const MAX_HOURS = 60;

/** A monitor, and the time for which it has single checks. */
export interface Subject extends Span {
  readonly id: string;
}

export async function readRegionRows(
  db: Queryable,
  monitor: string,
  level: Level,
  { fromMs, toMs }: Span,
): Promise<readonly RegionRow[]> {
  if (fromMs >= toMs) return [];
  const stretch = { monitor, level, fromMs: floorTo(fromMs, WIDTH_MS[level]), toMs };
  // The current hour or day comes in its parts.
  return (await readRows(db, stretch)).regions;
}

export const meanOf = (rows: readonly RegionRow[]): number | null =>
  meanOfTimes(rows.map(longestOf));

/** Of rows themselves, it is the mean of the least times. */
export function meanOfTimes(rows: readonly Latencies[]): number | null {
  const [count, totalUs] = [sum(rows, countOf), sum(rows, (row) => row.totalUs)];
  return count === 0 || totalUs === 0 ? null : Math.round(totalUs / count);
}

/** One for each region and step. */
export function sumRegions(rows: readonly RegionRow[], stepMs: number): RegionSum[] {
  const groups = Map.groupBy(rows, ({ atMs, region }) => `${floorTo(atMs, stepMs)} ${region}`);
  return [...groups.values()].map((own) => ({
    atMs: floorTo(own[0]?.atMs ?? 0, stepMs),
    region: own[0]?.region ?? '',
    up: sum(own, ({ up }) => up),
    down: sum(own, ({ down }) => down),
    meanUs: meanOf(own),
    leastMeanUs: meanOfTimes(own),
  }));
}

interface Hour {
  readonly atMs: number;
  readonly count: number;
  readonly down: number;
  readonly meanUs: number;
}

function listHours(rows: readonly RegionRow[]): Hour[] {
  return [...Map.groupBy(rows, ({ atMs }) => floorTo(atMs, HOUR_MS))].map(([atMs, own]) => ({
    atMs,
    count: sum(own, ({ up, down, abstain }) => up + down + abstain),
    down: sum(own, ({ down }) => down),
    meanUs: meanOf(own) ?? 0,
  }));
}

export interface Sample {
  readonly hoursMs: readonly number[];
  /** Each hour is the worst of so many. 1: every check is read. */
  readonly oneIn: number;
}

/** All hours of the span if they are few enough, or else the worst of each part: by failures, and then by mean time. */
export function chooseHours(rows: readonly RegionRow[], span: Span): Sample {
  const [all, hours] = [listStarts(span), listHours(rows)];
  const isQuick = sum(hours, ({ count }) => count) <= MAX_CHECKS && all.length <= MAX_HOURS;
  if (all.length <= FEW_HOURS || isQuick) return { hoursMs: all, oneIn: 1 };
  const needed = Math.max(sum(hours, ({ count }) => count) / MAX_CHECKS, all.length / MAX_HOURS);
  const oneIn = [2, 3, 4, 6, 12].find((one) => one >= needed) ?? Math.ceil(needed / 24) * 24;
  const parts = Map.groupBy(hours, ({ atMs }) => floorTo(atMs, oneIn * HOUR_MS));
  const hoursMs = [...parts.values()].flatMap(
    (own) => own.toSorted((a, b) => b.down - a.down || b.meanUs - a.meanUs)[0]?.atMs ?? [],
  );
  return { hoursMs, oneIn };
}

/** The hours whose mean time is nearest to the median of all, so that no slow spell is taken for the usual. */
function chooseTypical(rows: readonly RegionRow[], span: Span): number[] {
  const hours = listHours(rows).filter(({ meanUs }) => meanUs > 0);
  // A young monitor's checks are not rolled up yet.
  if (hours.length <= FEW_HOURS)
    return [...hours.map(({ atMs }) => atMs), ...listStarts(span).slice(-FEW_HOURS)];
  const middleUs = median(hours.map(({ meanUs }) => meanUs));
  let count = 0;
  return hours
    .toSorted((a, b) => Math.abs(a.meanUs - middleUs) - Math.abs(b.meanUs - middleUs))
    .slice(0, MAX_USUAL_HOURS)
    .filter((hour) => (count += hour.count) - hour.count < USUAL_CHECKS)
    .map(({ atMs }) => atMs);
}

/** The first hours that have checks, until these are enough. */
function chooseEarliest(rows: readonly RegionRow[], span: Span): number[] {
  const wanted = USUAL_MIN_CHECKS * new Set(rows.map(({ region }) => region)).size;
  let count = 0;
  const hours = listHours(rows)
    .toSorted((a, b) => a.atMs - b.atMs)
    .filter((hour) => (count += hour.count) - hour.count < wanted)
    .map(({ atMs }) => atMs);
  return hours.length > 0 ? hours : listStarts(span).slice(-FEW_HOURS);
}

/** From the week before the period. If that has too few checks, the week from the period's start gives a stand-in. */
export async function readUsual(db: Queryable, subject: Subject, period: Span): Promise<Usual> {
  const startMs = Math.max(period.fromMs, subject.fromMs);
  const readUntil = async (toMs: number) => {
    const fromMs = Math.max(startMs - USUAL_SPAN_MS, subject.fromMs);
    const span = { fromMs, toMs: Math.min(toMs, subject.toMs) };
    const rows = await readRegionRows(db, subject.id, 'hour', span);
    return (choose: typeof chooseTypical) => readChecks(db, subject.id, choose(rows, span), span);
  };
  const before = await (await readUntil(startMs))(chooseTypical);
  const usual = learnUsual(before);
  if (usual.regions.size > 0 && before.length >= USUAL_MIN_CHECKS * usual.regions.size)
    return usual;
  const read = await readUntil(startMs + USUAL_SPAN_MS);
  return learnStandIn(await read(chooseTypical), await read(chooseEarliest));
}
