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
import { measuredOf, type Availability, type Span } from '@trustmonitor/evidence';
import {
  MINUTE_MS,
  pickQualifiers,
  type ServiceLevel,
  type SliStatus,
  type Qualifiers,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectAnswerSums,
  selectVerdictSums,
  type AnswerSums,
  type Counted,
  type LatencyLimit,
  type VerdictSums,
} from '../../history/uptime/slo-sums.ts';
import { readTimelines, type Timelines } from '../../history/timeline/timelines.ts';
import type { Objective } from './objectives.ts';
import type { RequestSlice } from './requests-table.ts';
import { countsRequests, readRequests, segmentOf, servicesOf, unitsOf } from './requests.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';

/** The approximate delay before a minute is rolled up. */
const ROLLING_MS = 60_000;

export type Sli = SliStatus['sli'];

/** The end of the windows of counted answers, requests and rounds: later ones are not rolled up yet. */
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
  readonly #nowMs: number;
  readonly #timelines: Timelines;
  readonly #verdicts: ReadonlyMap<string, readonly VerdictSums[]>;
  readonly #answers: ReadonlyMap<string, readonly AnswerSums[]>;
  /** By objective. */
  readonly #requests: ReadonlyMap<string, readonly RequestSlice[]>;
  /** By period, then by monitor. SLOs of many monitors overlap, and each asks for a window several times. */
  readonly #shared = new Map<string, Map<string, Availability>>();

  constructor(
    grid: Grid,
    nowMs: number,
    timelines: Timelines,
    verdicts: readonly VerdictSums[],
    answers: readonly AnswerSums[],
    requests: ReadonlyMap<string, readonly RequestSlice[]>,
  ) {
    this.#requests = requests;
    this.grid = grid;
    this.#nowMs = nowMs;
    this.#timelines = timelines;
    this.#verdicts = Map.groupBy(verdicts, ({ monitor }) => monitor);
    this.#answers = Map.groupBy(answers, ({ monitor, bucket }) => `${bucket} ${monitor}`);
  }

  /** The window of this length. That of a timeline ends now, and that of counts is aligned to the rollups. */
  period(objective: Objective, sli: Sli, spanMs: number): Span {
    return countsTime(objective, sli)
      ? { fromMs: this.#nowMs - spanMs, toMs: this.#nowMs }
      : { fromMs: startOf(this.grid, spanMs), toMs: this.grid.toMs };
  }

  /** Milliseconds for availability, answers for latency; requests for both with `source: traffic`. */
  measured(objective: Objective, sli: Sli): (spanMs: number) => Measured {
    const segments = new Map<number, Measured>();
    for (const [segment, measured] of this.#rowsOf(objective, sli)) {
      segments.set(segment, addMeasured([segments.get(segment) ?? NOTHING, measured]));
    }
    if (!countsTime(objective, sli)) return (spanMs) => measuredIn(segments, this.grid, spanMs);
    const verdicts = badVerdictsOf(objective.level);
    return (spanMs) => {
      const times = this.#measureMembers(objective, sli, spanMs);
      const bad = sum(times.map(({ timeMs }) => measuredOf(timeMs, verdicts).badMs));
      const { badRounds } = BURN_WINDOWS_MS.includes(spanMs)
        ? measuredIn(segments, this.grid, spanMs)
        : NOTHING;
      return { good: sum(times.map(({ measuredMs }) => measuredMs)) - bad, bad, badRounds };
    };
  }

  /** Milliseconds in which the indicator was measured. */
  measuredMs(objective: Objective, sli: Sli): (spanMs: number) => number {
    if (countsRequests(objective)) {
      const slices = this.#slicesOf(objective);
      return (spanMs) =>
        sum(slices.map((one) => (one.fromMs >= startOf(this.grid, spanMs) ? one.readMs : 0)));
    }
    // Latency is measured only while the target responds.
    const read = ({ measuredMs, downMs }: Availability): number =>
      measuredMs - (sli === 'latency' ? downMs : 0);
    return (spanMs) => sum(this.#measureMembers(objective, sli, spanMs).map(read));
  }

  /** The part of the window that could have been measured, and was not. */
  unknownMs(objective: Objective, sli: Sli, spanMs: number): number {
    const { fromMs, toMs } = this.period(objective, sli, spanMs);
    const lived = unitsOf(objective).map(({ id, createdAtMs }) =>
      this.#timelines.measure(
        id,
        { fromMs: Math.max(fromMs, createdAtMs), toMs },
        objective.level.regions,
      ),
    );
    const unmeasuredMs = sum(lived.map((one) => one.unmeasuredMs));
    if (!countsRequests(objective)) return unmeasuredMs;
    const possibleMs = unmeasuredMs + sum(lived.map((one) => one.measuredMs));
    return Math.max(0, possibleMs - this.measuredMs(objective, sli)(spanMs));
  }

  /** What has to stand beside its indicator. */
  qualify(objective: Objective, sli: Sli): Qualifiers {
    const { members, level } = objective;
    const ofChecks = this.#timelines.qualify(
      members.map(({ id }) => id),
      this.period(objective, sli, level.windowMs),
      level.regions,
    );
    if (!countsRequests(objective)) return ofChecks;
    return pickQualifiers(this.unknownMs(objective, sli, level.windowMs), ofChecks.correctedMs);
  }

  #measureMembers(objective: Objective, sli: Sli, spanMs: number): Availability[] {
    const period = this.period(objective, sli, spanMs);
    const {
      members,
      level: { regions },
    } = objective;
    if (members.length === 1)
      return members.map(({ id }) => this.#timelines.measure(id, period, regions));
    const key = `${period.fromMs} ${period.toMs} ${regions?.join() ?? ''}`;
    const known = this.#shared.getOrInsertComputed(key, () => new Map<string, Availability>());
    return members.map(({ id }) => {
      const found = known.get(id);
      if (found !== undefined) return found;
      const measured = this.#timelines.measure(id, period, regions);
      known.set(id, measured);
      return measured;
    });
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
    // The rounds in which only some regions fail are partial.
    const bad = badVerdictsOf(level.regions ? { ...level, partial: 'bad' } : level);
    for (const { id } of members) {
      if (sli === 'availability') {
        for (const row of this.#verdicts.get(id) ?? []) {
          yield [row.segment, { ...NOTHING, badRounds: sum(bad.map((one) => row[one])) }];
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
  const windowsMs = [...new Set([...BURN_WINDOWS_MS, ...budgets, ...spansMs])];
  const grid = gridOf(settledMs(nowMs), windowsMs);
  // Latency SLOs need timelines too, to know how much of a window was measured.
  const born = new Map<string, number>();
  await mapInSlices(objectives, ({ members }) => {
    for (const { id, createdAtMs } of members) born.set(id, createdAtMs);
  });
  const monitors = [...born.keys()];
  const period = { fromMs: grid.startsMs[0] ?? grid.toMs, toMs: nowMs };
  const edgesMs = [...windowsMs.map((spanMs) => nowMs - spanMs), ...grid.startsMs, grid.toMs];
  const cutsMs = (id: string) => [...edgesMs, born.get(id) ?? nowMs];
  const timelines = await readTimelines(db, monitors, period, nowMs, {
    cutsMs,
    byRegion: objectives.flatMap(listRegional),
  });
  const { excluded } = timelines;
  // One bad round starts no alert, so the rounds behind bad time are counted.
  const burning = { fromMs: nowMs - Math.max(...BURN_WINDOWS_MS), toMs: nowMs };
  const verdicts: VerdictSums[] = [];
  for (const some of partsOf(monitors.filter((id) => mayBurn(timelines.measure(id, burning))))) {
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
  return new Measurement(grid, nowMs, timelines, verdicts, answers, requests);
}

/** The monitors that it measures in regions. */
export const listRegional = ({ level, members }: Objective): string[] =>
  level.regions === undefined ? [] : members.map(({ id }) => id);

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

/** Whether any of the time could count as bad. */
export const mayBurn = ({ measuredMs, timeMs }: Availability): boolean => measuredMs > timeMs.up;

const countsTime = (objective: Objective, sli: Sli): boolean =>
  sli === 'availability' && !countsRequests(objective);

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
