/** Stores burn rate alerts, and hands them to the alert router. */
import {
  MAX_CONFIRMATION_MS,
  burnPairOf,
  type AlertFacts,
  type BurnNews,
  type BurnPair,
} from '@trustmonitor/alerting';
import { burnFacts, burnKey, commonOf } from '../../messages/facts.ts';
import {
  insertAlertEvents,
  linkWarnings,
  rewordAlerts,
  type NewAlertEvent,
} from '../../messages/alerts-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectFailingMonitors } from '../../platform/store/monitor-states.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { reportBurns, type OpenBurn } from '../warnings/burn.ts';
import { storedAfter, type BurnChange } from './burns.ts';
import { findCauses } from './causes.ts';
import { replaceBurns, type StoredBurn } from './slo-alerts-table.ts';
import { selectOutageAgesMs } from './slos-table.ts';
import { measure, type Measurement } from './measurement.ts';
import { findPresentRate, writeBurn, type SloMessage } from '../../messages/kinds/slo.ts';
import type { Objective } from './objectives.ts';
import { countsRequests } from './requests.ts';
import { inFull, spentOf, targetOf } from './status.ts';
import { findLongestLookbackMs } from './lookback.ts';

/** The delay until the recovery of a short window is rolled up and evaluated. */
const SEEN_AFTER_MS = 180_000;

interface Evaluation {
  readonly nowMs: number;
  readonly apiUrl: string;
}

/** Call with the alerts' state locked. Returns the number of events. */
export async function recordBurns(
  tx: Queryable,
  changes: readonly BurnChange[],
  evaluation: Evaluation,
): Promise<number> {
  const { nowMs } = evaluation;
  const notified = changes.filter(({ step }) => step.news !== null || step.state.told !== null);
  const objectives = [...new Set(notified.flatMap(({ objective }) => objective ?? []))];
  const measurement = await measure(tx, objectives.map(inFull), { nowMs, withBudgets: true });
  const monitors = [...new Set(objectives.flatMap(({ members }) => members.map(({ id }) => id)))];
  const agesMs = await selectOutageAgesMs(tx, monitors, nowMs, findLongestLookbackMs('warning'));
  const failing = await selectFailingMonitors(tx, monitors);
  const withFailing = new Map([...agesMs, ...[...failing].map((id) => [id, 0] as const)]);

  const open: OpenBurn[] = [];
  const burns = await mapInSlices(changes, (change): StoredBurn => {
    const stored = storedAfter(change, nowMs);
    const { told: pair } = stored.state;
    if (pair === null) return { ...stored, causes: null, figures: null };
    // The router waits this long for an outage to be confirmed.
    const isNew = nowMs - (stored.sinceMs ?? nowMs) < MAX_CONFIRMATION_MS;
    const causes = findCauses(change, measurement, isNew ? withFailing : agesMs);
    const message = writeNews(change, { type: 'burning', pair }, measurement, evaluation);
    open.push({ message, members: change.objective?.members ?? [] });
    const { summary, objective, burn, budget } = message;
    const rate = findPresentRate(pair, change.rates);
    const windowMs = change.objective?.level.windowMs;
    const pace = rate !== null &&
      windowMs !== undefined && { pace: { atMs: nowMs, rate, windowMs } };
    return { ...stored, causes, figures: { summary, objective, burn, budget, ...pace } };
  });
  await replaceBurns(tx, burns);

  const written = await mapInSlices(notified, (change): NewAlertEvent[] => {
    const { news } = change.step;
    if (news === null) return [];
    const pair = burnPairOf(news.pair);
    const facts = {
      ...buildSloFacts(change, pair, measurement),
      lookbackMs: findLongestLookbackMs(pair.severity),
    };
    const message = writeNews(change, news, measurement, evaluation);
    return [{ step: stepOf(change, news), facts, message }];
  });
  const events = written.flat();
  const warnings = await reportBurns(tx, open);
  await insertAlertEvents(tx, events);
  await linkWarnings(tx, warnings);
  await rewordAlerts(
    tx,
    open.map(({ message: { slo, sli, summary, objective, burn, budget } }) => ({
      alertKey: burnKey(slo, sli),
      summary,
      figures: { objective, burn, budget },
    })),
  );
  return events.length;
}

function writeNews(
  { slo, objective, sli, before, rates }: BurnChange,
  news: BurnNews,
  measurement: Measurement,
  { nowMs, apiUrl }: Evaluation,
): SloMessage {
  const { name = slo, monitor = null } = objective ?? {};
  const level = objective && {
    target: targetOf(objective, sli),
    windowMs: objective.level.windowMs,
    budget: spentOf(objective, sli, measurement).budget,
    countsRequests: countsRequests(objective),
  };
  const about = { slo, name, sli, monitor, level, atMs: nowMs, sinceMs: before?.sinceMs ?? nowMs };
  return writeBurn({ ...about, ...news }, rates, apiUrl);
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
