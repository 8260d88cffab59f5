/** Hands burn rate alerts to the alert router. */
import { burnPairOf, type AlertFacts, type BurnNews, type BurnPair } from '@trustmonitor/alerting';
import { burnFacts, burnKey, commonOf } from '../messages/facts.ts';
import { insertAlertEvents, type NewAlertEvent } from '../messages/alerts-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { BurnChange } from './burns.ts';
import { measure, type Measurement } from './measurement.ts';
import { writeBurn } from '../messages/kinds/slo.ts';
import type { Objective } from './objectives.ts';
import { inFull, spentOf, targetOf } from './status.ts';
import { findLongestLookbackMs } from './lookback.ts';

/** The delay until the recovery of a short window is rolled up and evaluated. */
const SEEN_AFTER_MS = 180_000;

/** Call in the transaction that stores the alerts' state. Returns the number of events. */
export async function notifyOfBurns(
  tx: Queryable,
  changes: readonly BurnChange[],
  { nowMs, apiUrl }: { readonly nowMs: number; readonly apiUrl: string },
): Promise<number> {
  const notified = changes.filter(({ step }) => step.news !== null);
  if (notified.length === 0) return 0;
  const objectives = new Set(notified.flatMap(({ objective }) => objective ?? []));
  const options = { nowMs, withBudgets: true };
  const measurement = await measure(tx, [...objectives].map(inFull), options);
  const events = notified.flatMap((change): NewAlertEvent[] => {
    const { slo, objective, sli, step, before, rates } = change;
    if (step.news === null) return [];
    const { name = slo, monitor = null } = objective ?? {};
    const level = objective && {
      target: targetOf(objective, sli),
      windowMs: objective.level.windowMs,
      budget: spentOf(objective, sli, measurement).budget,
    };
    const news = { slo, name, sli, monitor, level, atMs: nowMs, sinceMs: before?.sinceMs ?? nowMs };
    const message = writeBurn({ ...news, ...step.news }, rates, apiUrl);
    const pair = burnPairOf(step.news.pair);
    const facts = {
      ...buildSloFacts(change, pair, measurement),
      lookbackMs: findLongestLookbackMs(pair.severity),
    };
    return [{ step: stepOf(change, step.news), facts, message }];
  });
  await insertAlertEvents(tx, events);
  return events.length;
}

function stepOf({ before }: BurnChange, { type }: BurnNews): NewAlertEvent['step'] {
  if (type === 'recovered') return 'resolved';
  return (before?.state.told ?? null) === null ? 'opened' : 'updated';
}

/** For a deleted SLO, the recovery goes to the channels that got the alert. */
export function buildSloFacts(
  { slo, sli, objective }: Pick<BurnChange, 'slo' | 'sli' | 'objective'>,
  { severity, longMs, shortMs }: Pick<BurnPair, 'severity' | 'longMs' | 'shortMs'>,
  measurement: Measurement,
): AlertFacts {
  const burning = { slo, sli, severity, settleMs: shortMs + SEEN_AFTER_MS };
  if (objective === null) return burnFacts({ ...burning, monitor: null, about: [], alerts: null });
  const { members, monitor, alerts } = objective;
  const spends = (member: Objective['members'][0]): boolean =>
    measurement.measured({ ...objective, members: [member] }, sli)(longMs).bad > 0;
  return burnFacts({
    ...burning,
    alerts,
    // Must not match the silences of a monitor that has the SLO's name.
    monitor: commonOf(monitor ?? burnKey(slo, sli), members),
    about: members.filter(spends).map(({ id }) => id),
    ...(monitor === null && { covers: members.map(({ id }) => id) }),
  });
}
