/** Response times of a period or a part of it, from single checks or from rollups. */
import { PHASE_NAMES } from '@trustmonitor/alerting';
import { differMuch, type LatencySummary, type PeriodBucket } from '@trustmonitor/protocol';
import { countTimeouts } from '../../platform/store/latency.ts';
import type { RegionRow } from '../../platform/store/rollups/index.ts';
import { latencyOf } from '../rollups/summary.ts';
import { addRegions, countBusy, sum } from '../rollups/sums.ts';
import type { ReadCheck } from './checks.ts';
import { meanOf, meanOfTimes } from './hours.ts';

/** More lines cannot be told apart. */
const MAX_ADDRESSES = 12;

/** What both sources can say. */
export interface Source<T extends { readonly atMs: number; readonly region: string }> {
  readonly all: readonly T[];
  readonly meanUs: (some: readonly T[]) => number | null;
  readonly leastMeanUs: (some: readonly T[]) => number | null;
  readonly busyChecks: (some: readonly T[]) => number;
  readonly latency: (some: readonly T[]) => LatencySummary | null;
  readonly timeouts: (some: readonly T[]) => number;
}

const listAnswers = (checks: readonly ReadCheck[]): number[] =>
  checks.flatMap(({ isAnswer, latencyUs }) => (isAnswer ? (latencyUs ?? []) : []));

const average = (values: readonly number[]): number | null =>
  values.length === 0 ? null : Math.round(sum(values, (one) => one) / values.length);

const meanOfChecks = (checks: readonly ReadCheck[]) => average(listAnswers(checks));

export const fromChecks = (all: readonly ReadCheck[]): Source<ReadCheck> => ({
  all,
  meanUs: meanOfChecks,
  leastMeanUs: (some) => average(some.flatMap((one) => (one.isAnswer ? one.least.latencyUs : []))),
  busyChecks: (some) =>
    sum(some, (one) => Number(one.isAnswer && differMuch(one.least.latencyUs, one.latencyUs ?? 0))),
  latency(some) {
    const sorted = listAnswers(some).toSorted((a, b) => a - b);
    const [count, meanUs] = [sorted.length, average(sorted)];
    const at = (q: number): number => sorted[Math.ceil(q * count) - 1] ?? 0;
    return meanUs === null
      ? null
      : { count, meanUs, p50Us: at(0.5), p95Us: at(0.95), p99Us: at(0.99) };
  },
  timeouts: (some) => sum(some, ({ isTimeout }) => Number(isTimeout)),
});

export const fromRollups = (all: readonly RegionRow[]): Source<RegionRow> => ({
  all,
  meanUs: meanOf,
  leastMeanUs: meanOfTimes,
  busyChecks: countBusy,
  latency: (some) => latencyOf(addRegions(some)).latency,
  timeouts: (some) => sum(some, ({ failures }) => countTimeouts(failures)),
});

export function meansBy<T>(
  all: readonly T[],
  nameOf: (one: T) => string,
  meanUs: (some: readonly T[]) => number | null,
): Record<string, number> {
  return Object.fromEntries(
    [...Map.groupBy(all, nameOf)].flatMap(([name, own]) => {
      const us = meanUs(own);
      return us === null ? [] : [[name, us]];
    }),
  );
}

/** Those that were checked most often, after those that the explanation names. */
export function chooseAddresses(checks: readonly ReadCheck[], named: readonly string[]): string[] {
  const counts = [...Map.groupBy(checks, ({ address }) => address)].toSorted(
    ([, a], [, b]) => b.length - a.length,
  );
  const all = new Set([...named, ...counts.flatMap(([address]) => address ?? [])]);
  return [...all].slice(0, MAX_ADDRESSES);
}

/** What only single checks know. */
export function splitChecks(
  checks: readonly ReadCheck[],
  addresses: readonly string[],
): Pick<PeriodBucket, 'phases' | 'addresses'> {
  const answers = checks.filter(({ isAnswer }) => isAnswer);
  const phases = PHASE_NAMES.flatMap((phase) => {
    const times = answers.map((one) => one.phases?.[phase] ?? null);
    // A check without the phase spent no time in it, so that the means add up.
    return times.every((us) => us === null) ? [] : [[phase, average(times.map((us) => us ?? 0))]];
  });
  const shown = answers.filter(({ address }) => addresses.includes(address ?? ''));
  return {
    phases: Object.fromEntries(phases) as Record<string, number>,
    addresses: meansBy(shown, ({ address }) => address ?? '', meanOfChecks),
  };
}
