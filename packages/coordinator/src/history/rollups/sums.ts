/** Sums rounds into a minute, and rows into a coarser one. Only results of closed rounds count, so an agent cannot invent a round. */
import { histogramOf, mergeHistograms } from '@trustmonitor/alerting';
import {
  DAY_MS,
  isValuesResult,
  leastLatencyUsOf,
  longestLatencyUsOf,
  wasAgentBusy,
  type Measurement,
  type Result,
  type Verdict,
} from '@trustmonitor/protocol';
import { hasLatency } from '../../platform/store/latency.ts';
import {
  buildVerdictRow,
  longestOf,
  type FilledBucket,
  type Latencies,
  type MinuteSums,
  type RegionSums,
  type StoredFigure,
} from '../../platform/store/rollups/index.ts';
import { listResults, type WholeRound } from '../../platform/store/rounds/index.ts';

/** An agent may sign any duration. A day's sum must fit a `bigint`, or it would stop all rollups and packing. */
const MAX_US = 30 * DAY_MS * 1_000;

interface Seen {
  readonly result: Result;
  readonly isSlow: boolean;
  /** The result beside it, which has the monitor's values. */
  readonly values: Result | undefined;
}

export function sumMinute(rounds: readonly WholeRound[]): MinuteSums {
  const seen: Seen[] = [];
  for (const whole of rounds) {
    const all = listResults(whole);
    for (const { result, counted } of all.filter((one) => one.result.final)) {
      const isSlow = whole.round.votes.some(({ agent, slow }) => slow && agent === result.agent);
      const beside = all.find(
        (one) => isValuesResult(one.result) && one.result.agent === result.agent,
      );
      seen.push({ result, isSlow: counted && isSlow, values: beside?.result });
    }
  }
  return {
    verdicts: byVerdict((verdict) => count(rounds, ({ round }) => round.verdict === verdict)),
    regions: [...Map.groupBy(seen, ({ result }) => result.region)].map(([region, own]) =>
      sumRegion(region, own),
    ),
  };
}

function sumRegion(region: string, seen: readonly Seen[]): RegionSums {
  const results = seen.map(({ result }) => result);
  const answers = results.filter(hasLatency);
  const least = sumLatencies(answers.map(leastLatencyUsOf));
  const longest = sumLatencies(answers.map(longestLatencyUsOf));
  const failures = results.map(({ failure }) => failure && { [failure.class]: 1 });
  return {
    region,
    up: count(results, ({ outcome }) => outcome === 'up'),
    down: count(results, ({ outcome }) => outcome === 'down'),
    abstain: count(results, ({ outcome }) => outcome === 'abstain'),
    slow: count(seen, ({ isSlow }) => isSlow),
    failures: addByName(failures, (a, b) => a + b),
    ...least,
    ...(longest.totalUs > least.totalUs && {
      longest: { ...longest, busy: count(answers, wasAgentBusy) },
    }),
    measurements: sumMeasurements(seen.flatMap(listMeasurements)),
  };
}

function sumLatencies(signedUs: readonly number[]): Latencies {
  const latenciesUs = signedUs.map((us) => Math.min(us, MAX_US));
  return { totalUs: sum(latenciesUs, (us) => us), ...histogramOf(latenciesUs) };
}

const addLatencies = (all: readonly Latencies[]): Latencies => ({
  totalUs: sum(all, (one) => one.totalUs),
  ...mergeHistograms(all),
});

/** A value yields to a measurement of the check that has its name, and perhaps another unit. */
function listMeasurements({ result, values }: Seen): Measurement[] {
  const own = (result.v !== 1 && result.measurements) || [];
  if (values === undefined || values.v === 1) return own;
  const { measurements = [] } = values;
  return [...own, ...measurements.filter(({ name }) => !own.some((one) => one.name === name))];
}

function sumMeasurements(all: readonly Measurement[]): Record<string, StoredFigure> | null {
  const figures = all.map(({ name, unit, value: text }) => {
    const value = Number(text);
    return { [storable(name)]: { unit: storable(unit), n: 1, sum: value, min: value, max: value } };
  });
  return addByName(figures, addFigures);
}

/** A bucket's own rows from those of its parts. */
export function sumParts({ monitor, at, regions, verdicts }: FilledBucket): FilledBucket {
  const atMs = at.getTime();
  const byRegion = [...Map.groupBy(regions, ({ region }) => region)];
  const rounds = buildVerdictRow(atMs, (column) => sum(verdicts, (row) => row[column]));
  return {
    monitor,
    at,
    regions: byRegion.map(([region, rows]) => ({ ...addRegions(rows), atMs, region })),
    verdicts: verdicts.length === 0 ? [] : [rounds],
  };
}

export function addRegions(rows: readonly RegionSums[]): Omit<RegionSums, 'region'> {
  if (rows.length === 1 && rows[0] !== undefined) return rows[0];
  return {
    up: sum(rows, (row) => row.up),
    down: sum(rows, (row) => row.down),
    abstain: sum(rows, (row) => row.abstain),
    slow: sum(rows, (row) => row.slow),
    failures: addByName(
      rows.map((row) => row.failures),
      (a, b) => a + b,
    ),
    ...addLatencies(rows),
    ...(rows.some(({ longest }) => longest !== undefined) && {
      longest: { ...addLatencies(rows.map(longestOf)), busy: countBusy(rows) },
    }),
    measurements: addByName(
      rows.map((row) => row.measurements),
      addFigures,
    ),
  };
}

/** The answers of which much time may be the agent's own. */
export const countBusy = (rows: readonly RegionSums[]): number =>
  sum(rows, ({ longest }) => longest?.busy ?? 0);

/** Null if there is no name. */
function addByName<T>(
  all: readonly (Readonly<Record<string, T>> | null | undefined)[],
  add: (a: T, b: T) => T,
) {
  if (!all.some(Boolean)) return null;
  const entries = all.flatMap((one) => (one ? Object.entries(one) : []));
  if (entries.length === 0) return null;
  const byName = [...Map.groupBy(entries, ([name]) => name)];
  return Object.fromEntries(
    byName.map(([name, own]) => [name, own.map(([, one]) => one).reduce(add)]),
  );
}

const addFigures = (a: StoredFigure, b: StoredFigure): StoredFigure => ({
  unit: b.unit,
  n: a.n + b.n,
  sum: a.sum + b.sum,
  min: Math.min(a.min, b.min),
  max: Math.max(a.max, b.max),
});

export function byVerdict<T>(of: (verdict: Verdict) => T): Record<Verdict, T> {
  return {
    up: of('up'),
    degraded: of('degraded'),
    partial: of('partial'),
    down: of('down'),
    unknown: of('unknown'),
  };
}

/** `jsonb` takes neither NUL nor half a surrogate pair, and one refusal would stop all rollups. */
const storable = (text: string): string => Buffer.from(text).toString().replaceAll('\0', '\uFFFD');

export const sum = <T>(all: readonly T[], of: (one: T) => number): number =>
  all.reduce((total, one) => total + of(one), 0);

const count = <T>(all: readonly T[], isCounted: (one: T) => boolean): number =>
  sum(all, (one) => Number(isCounted(one)));
