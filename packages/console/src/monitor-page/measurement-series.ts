/** Measurements: names, latest values and chart series. */
import {
  listLimits,
  showValues,
  type History,
  type Result,
  type RuledValue,
} from '@trustmonitor/protocol';
import type { Series } from '../model/latency.ts';
import { bytes, duration, latency } from '../model/words.ts';

export interface Measured {
  readonly name: string;
  readonly unit: string;
  /** The limits of a value. */
  readonly above?: number | undefined;
  readonly below?: number | undefined;
}

/** Distinct measurements, sorted by name. */
export function measuredIn({ buckets }: History): Measured[] {
  const units = new Map<string, string>();
  for (const { regions } of buckets) {
    for (const region of Object.values(regions)) {
      for (const [name, { unit }] of Object.entries(region?.measurements ?? {})) {
        units.set(name, unit);
      }
    }
  }
  return [...units]
    .map(([name, unit]) => ({ name, unit }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

export function measurementSeries(
  { buckets, regions }: History,
  { name, unit, above, below }: Measured,
  hasRegions: boolean,
): Series {
  return {
    times: buckets.map(({ at }) => Date.parse(at) / 1_000),
    lines: regions.map((region) => ({
      name: hasRegions ? region : name,
      values: buckets.map((bucket) => bucket.regions[region]?.measurements?.[name]?.mean ?? null),
    })),
    limits: Object.entries({ above, below }).flatMap(([side, value]) =>
      value === undefined ? [] : { value, words: `must stay ${side} ${figure(value, unit)}` },
    ),
    words: (value) => figure(value, unit),
    latest: 'Latest average',
  };
}

/** The latest value of each region that has one. */
export function newestFigures(
  { buckets, regions }: History,
  { name, unit }: Measured,
): { region: string; words: string }[] {
  return regions.flatMap((region) => {
    const last = buckets.findLast((bucket) => bucket.regions[region]?.measurements?.[name]);
    const mean = last?.regions[region]?.measurements?.[name]?.mean;
    return mean === undefined
      ? []
      : [{ region, words: `${figure(mean, unit)}${isUnitInFigures(unit) ? '' : ` ${unit}`}` }];
  });
}

/** By how authors and probes write them. */
const SECONDS: Readonly<Record<string, number>> = {
  s: 1,
  seconds: 1,
  ms: 0.001,
  milliseconds: 0.001,
};
const LARGE = [
  [1e12, 'tn'],
  [1e9, 'bn'],
  [1e6, 'M'],
] as const;

const isBytes = (unit: string): boolean => unit === 'B' || unit === 'bytes';

/** Whether figures show it. An axis has no room for other units, so the chart's heading names those. */
export const isUnitInFigures = (unit: string): boolean =>
  Object.hasOwn(SECONDS, unit) || isBytes(unit) || ['', 'c', '%'].includes(unit);

/** As the chart writes it, for the units that it scales. Null for others, whose digits all matter. */
const scaled = (value: number, unit = ''): string | null =>
  Object.hasOwn(SECONDS, unit) || isBytes(unit) ? figure(value, unit) : null;

interface Shown {
  readonly exact: string;
  readonly short: string | null;
}

function readFigure(result: Result, { name, unit }: RuledValue): Shown | null {
  const number =
    result.v === 1 ? undefined : result.measurements?.findLast((one) => one.name === name);
  const short = number && scaled(Number(number.value), unit ?? number.unit);
  if (number && short) return { exact: `${number.value} ${unit ?? number.unit}`, short };
  const text = showValues(result, [name])[0]?.text ?? null;
  return text === null ? null : { exact: text, short: null };
}

/**
 * What each result has for a value, or null if it is missing, and its limits, such as `below 50 GB`. If rounding
 * would make two of these figures look equal, all have their full digits.
 */
export function showValue(results: readonly Result[], value: RuledValue) {
  const readings = results.map((result) => readFigure(result, value));
  const limits = listLimits(value).map(({ side }) => {
    const limit = (side === 'above' ? value.above : value.below) ?? 0;
    return { side, exact: `${limit} ${value.unit ?? ''}`.trim(), short: scaled(limit, value.unit) };
  });
  const rounded = [...readings, ...limits].flatMap((one) => (one?.short ? one : []));
  const isDistinct =
    new Set(rounded.map(({ short }) => short)).size ===
    new Set(rounded.map(({ exact }) => Number.parseFloat(exact))).size;
  const show = ({ exact, short }: Shown): string => (isDistinct ? (short ?? exact) : exact);
  return {
    readings: readings.map((one) => one && show(one)),
    limits: limits.map((one) => `${one.side} ${show(one)}`),
  };
}

function figure(value: number, unit: string): string {
  if (Object.hasOwn(SECONDS, unit)) {
    const seconds = value * (SECONDS[unit] ?? 1);
    return seconds > 0 ? latency(seconds * 1_000_000) : duration(seconds * 1_000);
  }
  if (isBytes(unit)) return bytes(Math.round(value));
  return unit === '%' ? `${shorten(value)} %` : shorten(value);
}

/** Four digits, in the room that an axis has. */
function shorten(value: number): string {
  const size = Math.abs(value);
  if (size >= 1e15 || (size > 0 && size < 0.001)) return value.toExponential(1);
  const [scale, name] = LARGE.find(([least]) => size >= least) ?? [1, ''];
  return `${(value / scale).toLocaleString('en-GB', { maximumSignificantDigits: 4 })} ${name}`.trim();
}
