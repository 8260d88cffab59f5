/** Sums up one minute of a monitor. Only results of closed rounds count, so an agent cannot invent a round. */
import { histogramOf } from '@trustmonitor/alerting';
import { DAY_MS, type Result } from '@trustmonitor/protocol';
import { grouped } from '../../platform/runtime/grouped.ts';
import type {
  MinuteSums,
  RegionRow,
  StoredFigure,
} from '../../platform/store/blocks/rollup-rows.ts';
import { isAnswer } from '../../platform/store/latency.ts';
import type { WholeRound } from '../../platform/store/stored-round.ts';
import { listFinalResults, type MonitorBucket } from '../../platform/store/whole-rounds.ts';
import { addFigures, byVerdict } from './summary.ts';

/** An agent may sign any duration. A day's sum must fit a `bigint`, or it would stop all rollups and packing. */
const LONGEST_US = 30 * DAY_MS * 1_000;

export type SummedMinute = MonitorBucket & MinuteSums;

interface Seen {
  readonly result: Result;
  readonly isSlow: boolean;
}

export function sumMinute(rounds: readonly WholeRound[]): MinuteSums {
  const seen = rounds.flatMap((whole) =>
    listFinalResults(whole).map(({ result, counted }) => ({
      result,
      isSlow:
        counted && whole.round.votes.some(({ agent, slow }) => slow && agent === result.agent),
    })),
  );
  return {
    verdicts: byVerdict((verdict) => count(rounds, ({ round }) => round.verdict === verdict)),
    regions: [...grouped(seen, ({ result }) => result.region)].map(([region, own]) =>
      sumRegion(region, own),
    ),
  };
}

function sumRegion(region: string, seen: readonly Seen[]): Omit<RegionRow, 'atMs'> {
  const results = seen.map(({ result }) => result);
  const latenciesUs = results
    .filter(isAnswer)
    .map(({ phases }) => Math.min(phases.totalUs, LONGEST_US));
  const { buckets, counts } = histogramOf(latenciesUs);
  return {
    region,
    up: count(results, ({ outcome }) => outcome === 'up'),
    down: count(results, ({ outcome }) => outcome === 'down'),
    abstain: count(results, ({ outcome }) => outcome === 'abstain'),
    slow: count(seen, ({ isSlow }) => isSlow),
    failures: countFailures(results),
    totalUs: latenciesUs.reduce((sum, us) => sum + us, 0),
    buckets,
    counts,
    measurements: sumMeasurements(results),
  };
}

function countFailures(results: readonly Result[]): RegionRow['failures'] {
  const classes = results.flatMap(({ failure }) => failure?.class ?? []);
  if (classes.length === 0) return null;
  return Object.fromEntries([...grouped(classes, String)].map(([name, all]) => [name, all.length]));
}

function sumMeasurements(results: readonly Result[]): Record<string, StoredFigure> | null {
  const all = results.flatMap((result) => ('measurements' in result && result.measurements) || []);
  if (all.length === 0) return null;
  const figures = [...grouped(all, ({ name }) => storable(name))].map(([name, own]) => {
    const each = own.map(({ unit, value }): StoredFigure => {
      const sum = Number(value);
      return { unit: storable(unit), n: 1, sum, min: sum, max: sum };
    });
    return [name, each.reduce(addFigures)] as const;
  });
  return Object.fromEntries(figures);
}

/** `jsonb` takes neither NUL nor half a surrogate pair, and one refusal would stop all rollups. */
const storable = (text: string): string => Buffer.from(text).toString().replaceAll('\0', '\uFFFD');

const count = <T>(all: readonly T[], isCounted: (one: T) => boolean): number =>
  all.reduce((sum, one) => sum + Number(isCounted(one)), 0);
