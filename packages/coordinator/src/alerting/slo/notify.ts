/** Hands burn rate alerts to the alert router. */
import { burnPairOf, type AlertFacts, type BurnNews } from '@trustmonitor/alerting';
import { burnFacts, burnKey, commonOf } from '../messages/facts.ts';
import { insertAlertEvents, type NewAlertEvent } from '../messages/alerts-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { BurnChange } from './burns.ts';
import { measure, type Measurement } from './measurement.ts';
import { sloMessage } from './message.ts';
import type { Objective } from './objectives.ts';
import { inFull, spentOf } from './status.ts';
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
    const { objective, sli, step } = change;
    if (step.news === null) return [];
    const spent = objective === null ? null : spentOf(objective, sli, measurement);
    const message = sloMessage(change, step.news, spent, { nowMs, apiUrl });
    const facts = factsOf(change, step.news, measurement);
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
function factsOf(
  { slo, sli, objective }: BurnChange,
  { pair }: BurnNews,
  measurement: Measurement,
): AlertFacts {
  const { severity, longMs, shortMs } = burnPairOf(pair);
  const burning = { slo, sli, severity, settleMs: shortMs + SEEN_AFTER_MS };
  if (objective === null) return burnFacts({ ...burning, monitor: null, about: [], alerts: null });
  const { members, monitor, alerts } = objective;
  const spends = (member: Objective['members'][0]): boolean =>
    measurement.measured({ ...objective, members: [member] }, sli)(longMs).bad > 0;
  return burnFacts({
    ...burning,
    alerts,
    lookbackMs: findLongestLookbackMs(severity),
    // Must not match the silences of a monitor that has the SLO's name.
    monitor: commonOf(monitor ?? burnKey(slo, sli), members),
    about: members.filter(spends).map(({ id }) => id),
    ...(monitor === null && { covers: members.map(({ id }) => id) }),
  });
}
