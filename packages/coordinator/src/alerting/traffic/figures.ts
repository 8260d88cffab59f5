/** Sums up traffic for the API, alerts and the gate. */
import {
  brokenWords,
  countOf,
  countOutcomes,
  latencyQuantile,
  mergeHistograms,
  tallyForStage,
  type Observed,
  type RequestCounts,
} from '@trustmonitor/alerting';
import {
  TRAFFIC_STEP_MS,
  TrustMonitorError,
  formatTimestamp,
  PPM,
  type LatencySummary,
  type Traffic,
  type TrafficAssertion,
  type TrafficFigures,
  type TrafficQuery,
  type TrafficSource,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectTraffic, selectTrafficStages, type TrafficRow } from './traffic-table.ts';

type Resolution = Traffic['step'];

const STEP_MS: Readonly<Record<Resolution, number>> = {
  '10s': TRAFFIC_STEP_MS,
  '1m': 60_000,
  '1h': 3_600_000,
  '1d': 86_400_000,
};
const MAX_BUCKETS = 1_500;
/** `auto` picks the finest step that fits a chart. */
const ENOUGH_BUCKETS = 400;
const DEFAULT_SPAN_MS = 86_400_000;
const RECENT_MS = 300_000;
/** Agents report a step a second after its end. */
const REPORTED_AFTER_MS = 3_000;

/** The end of the latest step that agents have reported. */
export const reportedUntilMs = (nowMs: number): number =>
  Math.floor((nowMs - REPORTED_AFTER_MS) / TRAFFIC_STEP_MS) * TRAFFIC_STEP_MS;

/** `spanMs` covers only the steps that were reported. */
export function sumTraffic(rows: readonly TrafficRow[]): Observed & Required<RequestCounts> {
  const full = rows.flatMap(({ saturationPpm }) => saturationPpm ?? []);
  const sum = (key: keyof RequestCounts): number =>
    rows.reduce((all, row) => all + (row[key] ?? 0), 0);
  const isScraped = rows.every(
    ({ boundsUs = null, buckets }) => boundsUs !== null || buckets.length === 0,
  );
  const bounds = new Set(rows.flatMap(({ boundsUs }) => boundsUs ?? []));
  return {
    requests: sum('requests'),
    errors: sum('errors'),
    clientErrors: sum('clientErrors'),
    abandoned: sum('abandoned'),
    unknown: sum('unknown'),
    internal: sum('internal'),
    internalErrors: sum('internalErrors'),
    cutOff: sum('cutOff'),
    passedOver: sum('passedOver'),
    boundsUs: isScraped ? [...bounds].toSorted((a, b) => a - b) : null,
    ...mergeHistograms(rows),
    saturationPpm: full.length === 0 ? null : Math.max(...full),
    spanMs: new Set(rows.map(({ at }) => at.getTime())).size * TRAFFIC_STEP_MS,
  };
}

/**
 * Null if the assertion holds for these steps, which are in the order of time. An agent that starts or dies sees only a
 * part of its first or last step, so too few requests must also show without those two.
 */
export function describeBroken(
  assertion: TrafficAssertion,
  rows: readonly TrafficRow[],
): string | null {
  if (assertion.subject === 'requests' && assertion.op === '>') {
    const ends = [rows[0], rows.at(-1)].map((row) => row?.at.getTime());
    const whole = rows.filter(({ at }) => !ends.includes(at.getTime()));
    if (brokenWords(assertion, sumTraffic(whole)) === null) return null;
  }
  return brokenWords(assertion, sumTraffic(rows));
}

export type AskedTraffic = Pick<TrafficQuery, 'step'> & {
  readonly fromMs: number | null;
  readonly toMs: number | null;
};

/** Throws `input.invalid` for an empty range or too many buckets. */
export async function trafficOf(
  db: Queryable,
  service: string,
  asked: AskedTraffic,
  nowMs: number,
): Promise<Traffic> {
  const askedMs = Math.min(asked.toMs ?? nowMs, nowMs);
  const startMs = asked.fromMs ?? askedMs - DEFAULT_SPAN_MS;
  if (!(startMs < askedMs)) throw refused('/from', 'from must be before to');
  const step = stepOf(asked.step ?? 'auto', askedMs - startMs);
  const stepMs = STEP_MS[step];
  const fromMs = Math.floor(startMs / stepMs) * stepMs;
  const toMs = Math.ceil(askedMs / stepMs) * stepMs;
  const count = (toMs - fromMs) / stepMs;
  if (count > MAX_BUCKETS)
    throw refused('/step', `this step makes more than ${MAX_BUCKETS} buckets`);
  // The running step holds only its first second, which would read as a drop in traffic.
  const untilMs = Math.min(toMs, reportedUntilMs(nowMs));
  const rows = await selectTraffic(db, { service, fromMs, toMs: untilMs, stepMs });
  const byTime = Map.groupBy(rows, ({ at }) => at.getTime());
  return {
    service,
    step,
    from: formatTimestamp(fromMs),
    to: formatTimestamp(toMs),
    total: byStage(rows),
    buckets: Array.from({ length: count }, (_, index) => {
      const at = fromMs + index * stepMs;
      return { at: formatTimestamp(at), stages: byStage(byTime.get(at) ?? []) };
    }),
  };
}

/** The services with traffic reports, and their recent figures. */
export async function trafficSources(db: Queryable, nowMs: number): Promise<TrafficSource[]> {
  const stages = await selectTrafficStages(db, new Date(nowMs - DEFAULT_SPAN_MS));
  const services = [...new Set(stages.map(({ service }) => service))];
  const toMs = reportedUntilMs(nowMs);
  const recent = new Map<string, Record<string, TrafficFigures>>();
  for (const service of services) {
    const span = { service, fromMs: toMs - RECENT_MS, toMs, stepMs: TRAFFIC_STEP_MS };
    recent.set(service, byStage(await selectTraffic(db, span)));
  }
  return stages.map((source) => ({
    ...source,
    lastAt: source.lastAt.toISOString(),
    recent: recent.get(source.service)?.[source.stage] ?? null,
  }));
}

function byStage(rows: readonly TrafficRow[]): Record<string, TrafficFigures> {
  const stages = Map.groupBy(rows, ({ stage }) => stage);
  return Object.fromEntries([...stages].map(([stage, some]) => [stage, figuresOf(some)]));
}

export function figuresOf(rows: readonly TrafficRow[]): TrafficFigures {
  const sum = (key: 'totalUs' | 'unread' | 'steps'): number =>
    rows.reduce((total, row) => total + row[key], 0);
  const total = sumTraffic(rows);
  const { requests, errors, clientErrors, unknown, passedOver, saturationPpm } = total;
  const { known, failures } = tallyForStage(total);
  return {
    requests,
    errors,
    clientErrors,
    errorRate: requests > unknown ? errors / (requests - unknown) : null,
    outcomes: countOutcomes(total),
    passedOver,
    failureRate: known === 0 ? null : failures / known,
    latency: latencyOf(total, sum('totalUs')),
    saturation: saturationPpm === null ? null : saturationPpm / PPM,
    unread: sum('unread'),
    reportedMs: sum('steps') * TRAFFIC_STEP_MS,
  };
}

function latencyOf(histogram: Observed, totalUs: number): LatencySummary | null {
  const count = countOf(histogram);
  if (count === 0) return null;
  const at = (q: number): number => latencyQuantile(histogram, q) ?? 0;
  return {
    count,
    meanUs: Math.round(totalUs / count),
    p50Us: at(0.5),
    p95Us: at(0.95),
    p99Us: at(0.99),
  };
}

function stepOf(asked: NonNullable<TrafficQuery['step']>, spanMs: number): Resolution {
  if (asked !== 'auto') return asked;
  const steps = Object.keys(STEP_MS) as Resolution[];
  return steps.find((step) => spanMs / STEP_MS[step] <= ENOUGH_BUCKETS) ?? '1d';
}

function refused(where: string, message: string): TrustMonitorError {
  return new TrustMonitorError('input.invalid', message, {
    where,
    hint: `Ask for a shorter time or a wider step; at most ${MAX_BUCKETS} buckets are given.`,
  });
}
