/** Measures the monitors of SLOs over all the windows that they need. */
import {
  BURN_WINDOWS_MS,
  addMeasured,
  gridOf,
  measuredIn,
  startOf,
  type Grid,
  type Measured,
  bucketOf,
} from '@trustmonitor/alerting';
import { measuredOf } from '@trustmonitor/evidence';
import { MINUTE_MS, type ServiceLevel, type SliStatus } from '@trustmonitor/protocol';
import { grouped } from '../../history/rollups/summary.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectAnswerSums,
  selectVerdictSums,
  timeOf,
  type AnswerSums,
  type Counted,
  type LatencyLimit,
  type VerdictSums,
} from '../../history/uptime/slo-sums-table.ts';
import { excludedTimes } from '../../history/uptime/excluded-times.ts';
import type { Objective } from './objectives.ts';
import type { RequestSlice } from './requests-table.ts';
import { countsRequests, readRequests, segmentOf, servicesOf, unitsOf } from './requests.ts';
import type { ExcludedTime } from '../../history/maintenance/occurrences-table.ts';
import { partsOf } from '../../platform/runtime/parts.ts';

/** The approximate delay before a minute is rolled up. */
const ROLLING_MS = 60_000;

export type Sli = SliStatus['sli'];

/** The end of every window: later data is not rolled up yet. */
export function settledMs(nowMs: number): number {
  return Math.floor((nowMs - ROLLING_MS) / MINUTE_MS) * MINUTE_MS;
}

export function slisOf({ latency }: ServiceLevel): Sli[] {
  return latency === null ? ['availability'] : ['availability', 'latency'];
}

export interface MeasureOptions {
  readonly nowMs: number;
  /** Whether to read the SLOs' full windows as well as the burn rate windows. */
  readonly withBudgets: boolean;
  /** Further windows to read, in whole minutes. */
  readonly spansMs?: readonly number[];
}

export class Measurement {
  readonly grid: Grid;
  readonly #excluded: readonly ExcludedTime[];
  readonly #verdicts: ReadonlyMap<string, readonly VerdictSums[]>;
  readonly #answers: ReadonlyMap<string, readonly AnswerSums[]>;
  /** By objective. */
  readonly #requests: ReadonlyMap<string, readonly RequestSlice[]>;

  constructor(
    grid: Grid,
    excluded: readonly ExcludedTime[],
    verdicts: readonly VerdictSums[],
    answers: readonly AnswerSums[],
    requests: ReadonlyMap<string, readonly RequestSlice[]>,
  ) {
    this.#requests = requests;
    this.grid = grid;
    this.#excluded = excluded;
    this.#verdicts = grouped(verdicts, ({ monitor }) => monitor);
    this.#answers = grouped(answers, ({ monitor, bucket }) => `${bucket} ${monitor}`);
  }

  /** Milliseconds for availability, answers for latency; requests for both with `source: traffic`. */
  measured(objective: Objective, sli: Sli): (spanMs: number) => Measured {
    const segments = new Map<number, Measured>();
    for (const [segment, measured] of this.#rowsOf(objective, sli)) {
      segments.set(segment, addMeasured([segments.get(segment) ?? NOTHING, measured]));
    }
    return (spanMs) => measuredIn(segments, this.grid, spanMs);
  }

  /** Milliseconds in which the indicator was measured. */
  measuredMs(objective: Objective, sli: Sli): (spanMs: number) => number {
    if (countsRequests(objective)) {
      const slices = this.#slicesOf(objective);
      return (spanMs) =>
        sum(slices.map((one) => (one.fromMs >= startOf(this.grid, spanMs) ? one.readMs : 0)));
    }
    if (sli === 'latency') return this.#answeredMs(objective);
    const measured = this.measured(objective, sli);
    return (spanMs) => measured(spanMs).good + measured(spanMs).bad;
  }

  /** The time in which the target responded. */
  #answeredMs(objective: Objective): (spanMs: number) => number {
    const level = { ...objective.level, degraded: 'good', partial: 'good' } as const;
    const measured = this.measured({ ...objective, level }, 'availability');
    return (spanMs) => measured(spanMs).good;
  }

  /** The part of the window that could have been measured. */
  possibleMs(objective: Objective, spanMs: number): number {
    const members = unitsOf(objective);
    const { toMs } = this.grid;
    const from = startOf(this.grid, spanMs);
    const lived = members.map(({ createdAtMs }) => Math.max(0, toMs - Math.max(from, createdAtMs)));
    const ids = new Set(members.map(({ id }) => id));
    const left = this.#excluded
      .filter(({ monitor }) => ids.has(monitor))
      .map((span) => Math.max(0, Math.min(span.toMs, toMs) - Math.max(span.fromMs, from)));
    return Math.max(0, sum(lived) - sum(left));
  }

  #slicesOf(objective: Objective): RequestSlice[] {
    const services = new Set(servicesOf(objective));
    return this.#requests.get(objective.id)?.filter(({ service }) => services.has(service)) ?? [];
  }

  *#rowsOf(objective: Objective, sli: Sli): Iterable<[number, Measured]> {
    if (countsRequests(objective)) {
      yield* this.#slicesOf(objective).map((slice) => segmentOf(slice, sli, this.grid));
      return;
    }
    const { members, level } = objective;
    for (const { id } of members) {
      if (sli === 'availability') {
        for (const row of this.#verdicts.get(id) ?? []) {
          yield [row.segment, availabilityOf(row, level)];
        }
      } else {
        for (const row of this.#answers.get(`${limitOf(level)} ${id}`) ?? []) {
          const { all, slow, slowRows: badRounds } = row;
          yield [row.segment, { good: all - slow, bad: slow, badRounds }];
        }
      }
    }
  }
}

/** An SLO, and the indicators to measure. */
export interface Measurable {
  readonly objective: Objective;
  readonly slis: readonly Sli[];
}

/** Excluded maintenance counts as neither good nor bad. */
export async function measure(
  db: Queryable,
  all: readonly Measurable[],
  { nowMs, withBudgets, spansMs = [] }: MeasureOptions,
): Promise<Measurement> {
  const objectives = all.map(({ objective }) => objective);
  const limits = all.flatMap((one) =>
    one.slis.includes('latency') ? limitsOf(one.objective) : [],
  );
  const budgets = withBudgets ? objectives.map(({ level }) => level.windowMs) : [];
  const grid = gridOf(settledMs(nowMs), [...BURN_WINDOWS_MS, ...budgets, ...spansMs]);
  // Latency SLOs need verdicts too, to know how much of a window was measured.
  const monitors = [...new Set(objectives.flatMap(({ members }) => members.map(({ id }) => id)))];
  const excluded = await excludedTimes(db, monitors, {
    fromMs: grid.startsMs[0] ?? grid.toMs,
    toMs: grid.toMs,
  });
  const verdicts: VerdictSums[] = [];
  for (const some of partsOf(monitors)) {
    verdicts.push(...(await selectVerdictSums(db, some, { grid, excluded })));
  }
  const answers: AnswerSums[] = [];
  for (const some of partsOf(limits)) {
    answers.push(...(await selectAnswerSums(db, some, { grid, excluded })));
  }
  const requests = new Map<string, RequestSlice[]>();
  for (const objective of objectives.filter(countsRequests)) {
    const bucket = limitOf(objective.level);
    requests.set(objective.id, await readRequests(db, objective, bucket, { grid, excluded }));
  }
  return new Measurement(grid, excluded, verdicts, answers, requests);
}

export function limitsOf({ level, members }: Objective): LatencyLimit[] {
  const bucket = countsRequests({ level }) ? null : limitOf(level);
  return bucket === null ? [] : members.map(({ id: monitor }) => ({ monitor, bucket }));
}

/** Latency buckets are 4 % wide; the whole bucket that holds the threshold counts as good. */
function limitOf({ latency }: ServiceLevel): number | null {
  return latency === null ? null : bucketOf(latency.thresholdMs * 1_000);
}

const NOTHING: Measured = { good: 0, bad: 0, badRounds: 0 };

/** The verdicts that spend the error budget. */
export function badVerdictsOf({ degraded, partial }: ServiceLevel): Counted[] {
  const bad: Counted[] = ['down'];
  if (degraded === 'bad') bad.push('degraded');
  if (partial === 'bad') bad.push('partial');
  return bad;
}

function availabilityOf(sums: VerdictSums, level: ServiceLevel): Measured {
  const bad = badVerdictsOf(level);
  const { measuredMs, badMs } = measuredOf(timeOf(sums), bad);
  return {
    good: measuredMs - badMs,
    bad: badMs,
    badRounds: sum(bad.map((verdict) => sums[verdict])),
  };
}

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
