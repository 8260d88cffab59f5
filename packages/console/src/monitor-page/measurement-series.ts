/** Measurements: names, latest values and chart series. */
import type { History } from '@trustmonitor/protocol';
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

export function measurementSeries({ buckets, regions }: History, { name, unit }: Measured): Series {
  return {
    times: buckets.map(({ at }) => Date.parse(at) / 1_000),
    lines: regions.map((region) => ({
      name: region,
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
    return mean === undefined ? [] : [{ region, words: figure(mean, unit) }];
  });
}

function figure(value: number, unit: string): string {
  if (unit === 's') return value > 0 ? latency(value * 1_000_000) : duration(value * 1_000);
  if (unit === 'B') return bytes(Math.round(value));
  const short = Number(value.toPrecision(4)).toLocaleString('en-GB');
  return unit === '' || unit === 'c' ? short : `${short} ${unit}`;
}
