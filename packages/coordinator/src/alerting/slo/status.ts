/** The status of SLOs: measurements, remaining budget and burn rate. */
import {
  FORECAST_SPANS_MS,
  NOT_BURNING,
  budgetOf,
  burnPairOf,
  burnRatesOf,
  forecastBurnMs,
  indicatorOf,
  type Budget,
  type BurnAlertState,
  type BurnInput,
  type BurnRates,
  type Measured,
} from '@trustmonitor/alerting';
import {
  formatTimestamp,
  writtenSlo,
  type SliStatus,
  type SloResource,
} from '@trustmonitor/protocol';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectBurns, type StoredBurn } from './slo-alerts-table.ts';
import { measure, slisOf, type Measurable, type Measurement, type Sli } from './measurement.ts';
import type { Objective } from './objectives.ts';
import { countsRequests, unitsOf } from './requests.ts';

/** Uses a fixed number of queries, however many SLOs there are. */
export async function statusesOf(
  db: Queryable,
  objectives: readonly Objective[],
  nowMs: number,
): Promise<SloResource[]> {
  if (objectives.length === 0) return [];
  const measurement = await measure(db, objectives.map(inFull), {
    nowMs,
    withBudgets: true,
  });
  const burns = new Map((await selectBurns(db)).map((burn) => [`${burn.sli} ${burn.slo}`, burn]));
  return mapInSlices(objectives, (objective) => {
    const { id, name, monitor, selector, level, alerts, owner, members } = objective;
    return {
      id,
      name,
      monitor,
      selector,
      level,
      alerts,
      owner,
      monitors: members.length,
      spec: selector === null ? null : writtenSlo({ id, name, selector, level, alerts }),
      indicators: slisOf(level).map((sli) =>
        statusOf(objective, sli, measurement, burns.get(`${sli} ${id}`) ?? null),
      ),
    };
  });
}

export function inFull(objective: Objective): Measurable {
  return { objective, slis: slisOf(objective.level) };
}

/** Per cent. */
export function targetOf({ level }: Objective, sli: Sli): number {
  return sli === 'latency' ? (level.latency?.target ?? level.target) : level.target;
}

export function ratesOf(
  objective: Objective,
  sli: Sli,
  measurement: Measurement,
  measured = measurement.measured(objective, sli),
): BurnRates[] {
  return burnRatesOf({ ...buildBurnInput(objective, sli, measurement), measured });
}

/** How long until none of these SLOs burns faster than `maxRate`, if nothing fails any more. */
export async function forecastBurnsMs(
  db: Queryable,
  objectives: readonly Objective[],
  maxRate: number,
  nowMs: number,
): Promise<number> {
  const options = { nowMs, withBudgets: false, spansMs: FORECAST_SPANS_MS };
  const measurement = await measure(db, objectives.map(inFull), options);
  const waitsMs = await mapInSlices(objectives, (objective) =>
    slisOf(objective.level).map((sli) => {
      const measured = measurement.measured(objective, sli);
      return forecastBurnMs({ ...buildBurnInput(objective, sli, measurement), measured }, maxRate);
    }),
  );
  return Math.max(0, ...waitsMs.flat());
}

function buildBurnInput(
  objective: Objective,
  sli: Sli,
  measurement: Measurement,
): Omit<Required<BurnInput>, 'measured'> {
  const intervals = objective.members.map(({ intervalMs }) => intervalMs);
  const measuredMs = measurement.measuredMs(objective, sli);
  return {
    covered: (spanMs) => Math.min(1, measuredMs(spanMs) / (spanMs * unitsOf(objective).length)),
    targetPercent: targetOf(objective, sli),
    windowMs: objective.level.windowMs,
    slowestIntervalMs: countsRequests(objective) ? 0 : Math.max(0, ...intervals),
  };
}

export interface Spent {
  readonly measured: Measured;
  /** Time with a verdict that counts. */
  readonly measuredMs: number;
  readonly budget: Budget;
}

/** The budget spent over the SLO's window. */
export function spentOf(objective: Objective, sli: Sli, measurement: Measurement): Spent {
  const { windowMs } = objective.level;
  const measured = measurement.measured(objective, sli)(windowMs);
  const share = 1 - (indicatorOf(measured) ?? 1);
  const measuredMs = measurement.measuredMs(objective, sli)(windowMs);
  const target = {
    targetPercent: targetOf(objective, sli),
    windowMs,
    monitors: unitsOf(objective).length,
  };
  // For indicators that count events, the time spent is the bad share of the measured time.
  const spentMs =
    sli === 'latency' || countsRequests(objective) ? share * measuredMs : measured.bad;
  return { measured, measuredMs, budget: budgetOf(target, spentMs) };
}

function statusOf(
  objective: Objective,
  sli: Sli,
  measurement: Measurement,
  burn: StoredBurn | null,
): SliStatus {
  const { windowMs } = objective.level;
  const { measured, measuredMs, budget } = spentOf(objective, sli, measurement);
  const { fromMs, toMs } = measurement.period(objective, sli, windowMs);
  const state = burn?.state ?? NOT_BURNING;
  const measuredOfAllMs = measurement.measuredMs(objective, sli);
  const units = Math.max(1, unitsOf(objective).length);
  return {
    sli,
    target: targetOf(objective, sli),
    from: formatTimestamp(fromMs),
    to: formatTimestamp(toMs),
    ratio: indicatorOf(measured),
    measuredMs,
    unknownMs: measurement.unknownMs(objective, sli, windowMs),
    ...measurement.qualify(objective, sli),
    answers: sli === 'latency' ? { all: measured.good + measured.bad, slow: measured.bad } : null,
    ...(countsRequests(objective) && {
      requests: { all: measured.good + measured.bad, bad: measured.bad },
    }),
    budget,
    burn: ratesOf(objective, sli, measurement).map((rates) =>
      shownBurn(rates, state, Math.round(measuredOfAllMs(rates.pair.shortMs) / units)),
    ),
    alert: shownAlert(state, burn?.sinceMs ?? null),
  };
}

/** The latest minutes of any window may not be rolled up yet. */
const ROLLUP_LAG_MS = 120_000;

function shownBurn(
  { pair, long, short }: BurnRates,
  state: BurnAlertState,
  shortMeasuredMs: number,
): SliStatus['burn'][0] {
  const { name, longMs, shortMs } = pair;
  return {
    pair: name,
    longMs,
    shortMs,
    longRate: long,
    shortRate: short,
    ...(short !== null && shortMeasuredMs < shortMs - ROLLUP_LAG_MS && { shortMeasuredMs }),
    firing: state.firing.includes(name),
  };
}

function shownAlert({ told }: BurnAlertState, sinceMs: number | null): SliStatus['alert'] {
  return {
    state: told === null ? 'quiet' : 'burning',
    pair: told,
    severity: told === null ? null : burnPairOf(told).severity,
    since: sinceMs === null ? null : formatTimestamp(sinceMs),
  };
}
