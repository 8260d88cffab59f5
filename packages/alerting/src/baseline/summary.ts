/** A readable summary of a monitor's latency baseline, one line per region. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import type { LatencyState } from './latency.ts';
import { hourlyAt } from './region.ts';
import { sinceMinute } from './window.ts';

export interface BaselineSummary {
  readonly region: string;
  /** Null while the region learns. */
  readonly usual: UsualLatency | null;
  /** When the oldest answer came that the window holds; null when it holds none. */
  readonly sinceMs: number | null;
  /** How many deviations the latest response is above the baseline. Null while learning. */
  readonly z: number | null;
}

export interface UsualLatency {
  readonly medianUs: number;
  /** What one standard deviation adds to the median. */
  readonly deviationUs: number;
  readonly meanUs: number;
  readonly samples: number;
  /** The baseline for this hour on other days; null without enough data. */
  readonly hourly: { readonly medianUs: number; readonly deviationUs: number } | null;
}

/** In order of the regions' names. */
export function summariesOf(state: LatencyState, nowMs: number): BaselineSummary[] {
  return [...state.regions]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([region, { baseline, reading }]) => {
      const { estimate, window } = baseline;
      const since = sinceMinute(window);
      const hourly = hourlyAt(baseline, Math.floor(nowMs / MINUTE_MS));
      return {
        region,
        usual:
          estimate === null
            ? null
            : {
                ...inMicros(estimate),
                meanUs: estimate.meanUs,
                samples: estimate.samples,
                hourly: hourly === null ? null : inMicros(hourly),
              },
        sinceMs: since === null ? null : since * MINUTE_MS,
        z: reading?.z ?? null,
      };
    });
}

/** A median and what one deviation adds to it, in microseconds. */
export function inMicros({ center, spread }: { readonly center: number; readonly spread: number }) {
  const medianUs = Math.round(Math.exp(center));
  return { medianUs, deviationUs: Math.round(Math.exp(center + spread)) - medianUs };
}
