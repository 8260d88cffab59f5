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
  { name, unit }: Measured,
  hasRegions: boolean,
): Series {
  return {
    times: buckets.map(({ at }) => Date.parse(at) / 1_000),
    lines: regions.map((region) => ({
      name: hasRegions ? region : name,
      values: buckets.map((bucket) => bucket.regions[region]?.measurements?.[name]?.mean ?? null),
    })),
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

/** What a result has for a value. Null if it is missing. */
export function showReading(result: Result, { name, unit }: RuledValue): string | null {
  const number =
    result.v === 1 ? undefined : result.measurements?.findLast((one) => one.name === name);
  const words = number && scaled(Number(number.value), unit ?? number.unit);
  return words ?? showValues(result, [name])[0]?.text ?? null;
}

/** `below 50 GB`, for each limit of a value. */
export const showLimits = (value: RuledValue): string[] =>
  listLimits(value).map(({ side, words }) => {
    const limit = scaled((side === 'above' ? value.above : value.below) ?? 0, value.unit);
    return limit === null ? words : `${side} ${limit}`;
  });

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
