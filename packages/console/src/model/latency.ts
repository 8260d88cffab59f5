/** Latency as chart series and table rows. */
import {
  isMistimed,
  latencyUsOf,
  type History,
  type LatencySummary,
  type RoundDetail,
  type Uptime,
} from '@trustmonitor/protocol';

export type Quantile = 'p50Us' | 'p95Us' | 'p99Us';

/** A shaded stretch of time, or a moment if it has no length. Seconds since 1970. */
export interface ChartMark {
  readonly kind: 'outage' | 'planned' | 'deployment' | 'flood';
  readonly from: number;
  readonly to: number;
  readonly words: string;
}

export interface Series {
  /** Seconds since 1970. */
  readonly times: readonly number[];
  /** Null breaks a line. Undefined does not: it was another region's turn. */
  readonly lines: readonly {
    readonly name: string;
    readonly values: readonly (number | null | undefined)[];
  }[];
  readonly marks?: readonly ChartMark[];
  /** What the legend calls the last point. */
  readonly latest?: string;
  /** The ends of the time axis, if they are not those of `times`. */
  readonly span?: readonly [from: number, to: number];
  /** How many probes timed out at each of `times`. */
  readonly timeouts?: readonly number[];
  /** The axis reaches at least this high. */
  readonly top?: number;
  /** Called with the one of `times` that was clicked. */
  readonly onPick?: (at: number) => void;
  /** Formats a value. */
  readonly words: (value: number) => string;
}

export function latencySeries({ buckets, regions }: History, quantile: Quantile): Series {
  return {
    times: buckets.map(({ at }) => Date.parse(at) / 1_000),
    lines: regions.map((region) => ({
      name: region,
      values: buckets.map((bucket) => {
        const own = bucket.regions[region] ?? null;
        const us = own?.latency?.[quantile];
        if (us !== undefined) return us / 1_000;
        // Checks that passed without a time are no gap in the line.
        if (own !== null && own.up > 0 && own.down === 0) return undefined;
        return own === null && (bucket.quorum?.measuredMs ?? 0) > 0 ? undefined : null;
      }),
    })),
    timeouts: buckets.map((bucket) =>
      regions.reduce((sum, region) => sum + (bucket.regions[region]?.timeouts ?? 0), 0),
    ),
    words: milliseconds,
  };
}

/** One point for each check, for a monitor that is too young for rollups. `rounds` are oldest first. */
export function checkSeries(rounds: readonly RoundDetail[]): Series {
  const regions = new Set(rounds.flatMap(({ votes }) => votes.map(({ region }) => region)));
  return {
    times: rounds.map(({ openedAt }) => Date.parse(openedAt) / 1_000),
    lines: [...regions].toSorted().map((name) => ({
      name,
      values: rounds.map(({ results }) => {
        const own = results.findLast(({ result }) => result.region === name && result.final);
        if (own === undefined) return undefined;
        if (own.result.outcome !== 'up') return null;
        return isMistimed(own.result) ? undefined : latencyUsOf(own.result) / 1_000;
      }),
    })),
    words: milliseconds,
  };
}

export const milliseconds = (value: number): string =>
  `${Number(value.toFixed(value < 1 ? 2 : value < 100 ? 1 : 0))} ms`;

interface LatencyRow extends Partial<LatencySummary> {
  readonly region: string;
  readonly timeouts: number;
}

/** Includes only regions with an answer or a timeout. */
export function latencyTable({ regions }: Uptime): LatencyRow[] {
  return Object.entries(regions).flatMap(([region, { latency, timeouts = 0 }]) =>
    latency === null && timeouts === 0 ? [] : [{ region, ...latency, timeouts }],
  );
}
