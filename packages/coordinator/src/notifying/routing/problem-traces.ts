/** Finds a recent check, or a user's request, whose trace shows the problem of an alert. */
import {
  HOUR_MS,
  MINUTE_MS,
  leastLatencyUsOf,
  parseDuration,
  traceIdOf,
  warningsOf,
  type Result,
} from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectClosedSince } from '../../platform/store/rounds/index.ts';
import type { AlertMessage } from '../../messages/story.ts';
import { selectExemplars } from '../../alerting/traffic/exemplars-table.ts';

interface Symptom {
  readonly source: 'checks' | 'traffic';
  /** `any`: every check shows it, as with a certificate. */
  readonly shows: 'failed' | 'slow' | 'any';
  readonly lookbackMs: number;
}

export interface TraceQuestion extends Symptom {
  readonly monitor: string;
  readonly service: string;
}

const RECENT_MS = 5 * MINUTE_MS;
/** A page waits for this search, so a storm gets traces for its first alerts only. */
const MAX_QUESTIONS = 100;
const MONITORS_AT_ONCE = 25;

const SHOWN_BY_KIND: Readonly<Record<string, Symptom['shows']>> = {
  slow: 'slow',
  latency: 'slow',
  intermittent: 'failed',
  region: 'failed',
  source: 'failed',
  unconfirmed: 'failed',
};

/** `settleMs` covers at least one check of the monitor. */
export function describeSymptom(message: AlertMessage, settleMs: number): Symptom {
  if ('slo' in message) {
    const shortMs = 'burn' in message ? parseDuration(message.burn.short) : Infinity;
    const shows = message.sli === 'latency' ? 'slow' : 'failed';
    return {
      source: message.source ?? 'checks',
      shows,
      lookbackMs: Math.min(shortMs + RECENT_MS, HOUR_MS),
    };
  }
  const lookbackMs = RECENT_MS + settleMs;
  if (!('kind' in message)) return { source: 'checks', shows: 'failed', lookbackMs };
  const { kind, reason } = message;
  if (!['traffic', 'flood', 'ban'].includes(kind))
    return { source: 'checks', shows: SHOWN_BY_KIND[kind] ?? 'any', lookbackMs };
  const shows = reason.includes('traffic.errorRate') ? 'failed' : 'slow';
  return { source: 'traffic', shows, lookbackMs: RECENT_MS };
}

/** Trace ids, by the keys of the questions. A question that nothing answers is left out. */
export async function findProblemTraces(
  db: Queryable,
  questions: ReadonlyMap<string, TraceQuestion>,
  nowMs: number,
): Promise<Map<string, string>> {
  const traces = new Map<string, string>();
  const bySource = Map.groupBy([...questions].slice(0, MAX_QUESTIONS), ([, { source }]) => source);
  for (const [key, { service, shows, lookbackMs }] of bySource.get('traffic') ?? []) {
    const span = { service, fromMs: nowMs - lookbackMs, toMs: nowMs };
    const [found] = await selectExemplars(db, span, shows === 'failed' ? shows : 'slow', 1);
    if (found !== undefined) traces.set(key, found.traceId);
  }
  const byLookback = Map.groupBy(bySource.get('checks') ?? [], ([, one]) => one.lookbackMs);
  for (const [lookbackMs, alike] of byLookback) {
    for (const some of partsOf(alike, MONITORS_AT_ONCE)) {
      const monitors = [...new Set(some.map(([, { monitor }]) => monitor))];
      const { rounds } = await selectClosedSince(db, monitors, new Date(nowMs - lookbackMs));
      const attempts = rounds.flatMap(({ results }) =>
        results.map(({ leaf }) => JSON.parse(leaf) as Result),
      );
      const byMonitor = Map.groupBy(attempts, ({ monitor }) => monitor);
      for (const [key, { monitor, shows }] of some) {
        const found = CHOOSE[shows](byMonitor.get(monitor) ?? []);
        if (found !== undefined) traces.set(key, traceIdOf(found.round));
      }
    }
  }
  return traces;
}

/** From attempts that are oldest first. */
const CHOOSE: Record<Symptom['shows'], (attempts: readonly Result[]) => Result | undefined> = {
  failed: (all) =>
    all.findLast(({ outcome }) => outcome === 'down') ??
    all.findLast(({ failure }) => failure !== null),
  slow: (all) =>
    all
      .filter(({ outcome }) => outcome === 'up')
      .toSorted((a, b) => leastLatencyUsOf(a) - leastLatencyUsOf(b))
      .at(-1),
  any: (all) => all.findLast((one) => warningsOf(one).length > 0) ?? all.at(-1),
};
