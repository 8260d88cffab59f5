/**
 * Works out a timeline from what releases without one stored, as their signed reports did. Each day comes from its
 * most exact source: its kept spans, its rounds, or the totals of its hours or of the day.
 */
import {
  layOut,
  parseStatement,
  payloadOf,
  provenDown,
  sortSpans,
  withProvenDown,
  type DayTotals,
  type Span,
  type VerdictSpan,
} from '@trustmonitor/evidence';
import { DAY_MS, PAYLOAD_TYPES } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectFirstRoundMs } from '../../platform/store/rounds/index.ts';
import { selectExcludedTimes } from '../maintenance/occurrences-table.ts';
import { selectLongestIntervalMs, selectVerdictSpans } from './legacy-rounds-table.ts';
import { selectKeptDays, selectPastIncidents, selectTotals } from './legacy-table.ts';

const floorToDay = (atMs: number): number => Math.floor(atMs / DAY_MS) * DAY_MS;

export async function deriveSpans(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<VerdictSpan[]> {
  const whole = { fromMs: floorToDay(period.fromMs), toMs: floorToDay(period.toMs) + DAY_MS };
  const outages = await readOutages(db, monitor, whole);
  const spans = withProvenDown(await readDays(db, monitor, whole, outages), outages, period);
  return sortSpans(
    spans.map(({ verdict, fromMs, toMs }) => ({
      verdict,
      fromMs: Math.max(fromMs, period.fromMs),
      toMs: Math.min(toMs, period.toMs),
    })),
  );
}

async function readDays(
  db: Queryable,
  monitor: string,
  period: Span,
  outages: readonly Span[],
): Promise<VerdictSpan[]> {
  const byDay = ({ fromMs }: Span): number => floorToDay(fromMs);
  const kept = await selectKeptDays(db, monitor, period);
  const days = Map.groupBy(await selectTotals(db, monitor, 'day', period), byDay);
  const hours = Map.groupBy(await selectTotals(db, monitor, 'hour', period), byDay);
  const excluded = await selectExcludedTimes(db, [monitor], period);
  const roundsFromMs = floorToDay((await selectFirstRoundMs(db, monitor)) ?? period.toMs);

  const readDay = async (day: Span): Promise<readonly VerdictSpan[]> => {
    const [coarse = [], fine = []] = [days.get(day.fromMs), hours.get(day.fromMs)];
    const isSteady = coarse.some(({ timeMs }) => Object.values(timeMs).includes(DAY_MS));
    const totals = isSteady || sumTotals(fine) < sumTotals(coarse) ? coarse : fine;
    if (!isSteady && day.fromMs >= roundsFromMs) {
      const exact = await selectVerdictSpans(db, monitor, day);
      // With less, some of its rounds have expired.
      if (sumSpans(withProvenDown(exact, outages, day)) >= sumTotals(totals)) return exact;
    }
    return totals.flatMap((bucket) => layOut(bucket, outages, excluded));
  };

  const firstMs = Math.min(roundsFromMs, ...kept.keys(), ...days.keys(), ...hours.keys());
  const found: (readonly VerdictSpan[])[] = [];
  for (let fromMs = Math.max(firstMs, period.fromMs); fromMs < period.toMs; fromMs += DAY_MS) {
    found.push(kept.get(fromMs)?.spans ?? (await readDay({ fromMs, toMs: fromMs + DAY_MS })));
  }
  return found.flat();
}

/** What incidents prove, and those that witnesses gave back; without overlaps. */
async function readOutages(db: Queryable, monitor: string, period: Span): Promise<Span[]> {
  const incidents = await selectPastIncidents(db, monitor, period);
  if (incidents.length === 0) return [];
  const revisions = [{ intervalMs: await selectLongestIntervalMs(db, monitor) }];
  return incidents.flatMap(({ envelopes, isRecoveredDown, fromMs, toMs }, i) => {
    const [first, ...later] = envelopes.map(
      (envelope) => parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record)).predicate,
    );
    const endMs = Math.min(toMs ?? Infinity, incidents[i + 1]?.fromMs ?? period.toMs);
    if (first === undefined) return isRecoveredDown ? [{ fromMs, toMs: endMs }] : [];
    const proven = provenDown([first, ...later], { revisions });
    return proven.map((span) => ({ fromMs: span.fromMs, toMs: Math.min(span.toMs, endMs) }));
  });
}

const sumSpans = (spans: readonly Span[]): number =>
  spans.reduce((sum, { fromMs, toMs }) => sum + Math.max(0, toMs - fromMs), 0);

const sumTotals = (buckets: readonly DayTotals[]): number =>
  buckets.flatMap(({ timeMs }) => Object.values(timeMs)).reduce((sum, ms) => sum + ms, 0);
