/** The data of an incident's chart: time span, lanes, markers and ticks. */
import {
  HOUR_MS,
  MINUTE_MS,
  type DeploymentResource,
  type History,
  type Verdict,
} from '@trustmonitor/protocol';
import {
  STEP_MS,
  countedToMs,
  stateOfVotes,
  votesCell,
  votesOf,
  type RecentRound,
} from './bars.ts';
import type { TimelineEvent } from './timeline.ts';

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  readonly step: History['step'];
}

/** The incident with a margin on both sides, never beyond `nowMs`. */
export function spanOf(openedMs: number, resolvedMs: number | null, nowMs: number): Span {
  const endMs = resolvedMs ?? nowMs;
  const margin = Math.min(6 * HOUR_MS, Math.max(12 * MINUTE_MS, (endMs - openedMs) * 0.4));
  const fromMs = openedMs - margin;
  const toMs = Math.min(nowMs, endMs + margin);
  const long = toMs - fromMs;
  return { fromMs, toMs, step: long <= 8 * HOUR_MS ? '1m' : long <= 240 * HOUR_MS ? '1h' : '1d' };
}

export interface Lane {
  readonly region: string;
  readonly cells: readonly {
    readonly fromMs: number;
    readonly toMs: number;
    readonly state: Verdict;
  }[];
  /** Median response times; null where nothing was measured. */
  readonly line: readonly {
    readonly atMs: number;
    readonly us: number | null;
    readonly timedOut?: boolean;
  }[];
}

/** `rounds` fill the minutes that are not rolled up yet, which is all of a fresh outage. */
export function lanesOf(history: History, rounds: readonly RecentRound[]): Lane[] {
  const votes = votesOf(rounds).filter(({ atMs }) => atMs >= countedToMs(history));
  const regions = [
    ...new Set([...history.regions, ...votes.map(({ region }) => region)]),
  ].toSorted();
  return rolledLanes({ ...history, regions }).map((lane) => {
    const own = votes.filter(({ region }) => region === lane.region);
    const minutes = [...new Set(own.map(minuteOf))].toSorted((a, b) => a - b);
    const recent = minutes.map((fromMs) => {
      const cast = own.filter((one) => minuteOf(one) === fromMs).map(({ vote }) => vote);
      return {
        fromMs,
        toMs: fromMs + MINUTE_MS,
        state: votesCell(fromMs, cast).state ?? 'unknown',
      };
    });
    return { ...lane, cells: [...lane.cells, ...recent] };
  });
}

const minuteOf = ({ atMs }: { readonly atMs: number }): number => atMs - (atMs % MINUTE_MS);

function rolledLanes({ buckets, regions, step }: History): Lane[] {
  const width = STEP_MS[step];
  return regions.map((region) => ({
    region,
    cells: buckets.flatMap(({ at, regions: seen }) => {
      const own = seen[region] ?? null;
      const state = own && stateOfVotes({ ...own, slow: 0 });
      if (state === null) return [];
      const fromMs = Date.parse(at);
      return [{ fromMs, toMs: fromMs + width, state } as const];
    }),
    line: buckets.map(({ at, regions: seen }) => ({
      atMs: Date.parse(at) + width / 2,
      us: seen[region]?.latency?.p50Us ?? null,
      ...(seen[region]?.timeouts !== undefined && { timedOut: true }),
    })),
  }));
}

export type FlagKind = 'confirmed' | 'notified' | 'note' | 'resolved' | 'deployed';

export interface Flag {
  readonly atMs: number;
  readonly kind: FlagKind;
  readonly words: string;
}

const KINDS: Partial<Record<TimelineEvent['kind'], FlagKind>> = {
  record: 'confirmed',
  notified: 'notified',
  waiting: 'notified',
  acknowledged: 'note',
  note: 'note',
  resolved: 'resolved',
};

export function flagsOf(
  events: readonly TimelineEvent[],
  deployments: readonly DeploymentResource[],
): Flag[] {
  const eventFlags = events.flatMap(({ at, kind, title }): Flag[] => {
    const known = KINDS[kind];
    return known === undefined ? [] : [{ atMs: Date.parse(at), kind: known, words: title }];
  });
  const deployed = deployments.map(({ deployedAt, service, version }): Flag => ({
    atMs: Date.parse(deployedAt),
    kind: 'deployed',
    words: `Deployed ${service} ${version}`,
  }));
  return [...eventFlags, ...deployed].toSorted((a, b) => a.atMs - b.atMs);
}

export interface Cluster {
  readonly x: number;
  readonly flags: readonly Flag[];
}

/** Merges markers that would overlap. `xOf` returns pixels. */
export function clustersOf(
  flags: readonly Flag[],
  xOf: (atMs: number) => number,
  apart: number,
): Cluster[] {
  const clusters: { x: number; flags: Flag[] }[] = [];
  for (const flag of flags) {
    const x = xOf(flag.atMs);
    const last = clusters.at(-1);
    if (last !== undefined && x - last.x < apart) last.flags.push(flag);
    else clusters.push({ x, flags: [flag] });
  }
  return clusters;
}

/** At most `max` axis ticks, at round times. */
export function ticksOf({ fromMs, toMs }: Pick<Span, 'fromMs' | 'toMs'>, max: number): number[] {
  const steps = [1, 2, 5, 10, 15, 30, 60, 120, 360, 720, 1_440, 2_880, 10_080];
  const step =
    (steps.find((minutes) => (toMs - fromMs) / (minutes * MINUTE_MS) <= max) ?? 43_200) * MINUTE_MS;
  const first = Math.ceil(fromMs / step) * step;
  const count = Math.max(0, Math.floor((toMs - first) / step) + 1);
  return Array.from({ length: count }, (_, i) => first + i * step);
}
