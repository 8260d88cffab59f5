/** Notifies once of an error budget that is used up, as a warning that pages nobody. */
import type { Budget } from '@trustmonitor/alerting';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Database } from '../../platform/store/database.ts';
import { insertAlertEvents, type NewAlertEvent } from '../../messages/alerts-table.ts';
import { budgetKey } from '../../messages/facts.ts';
import { writeExhausted } from '../../messages/kinds/slo.ts';
import { deleteExhausted, insertExhausted, selectExhausted } from './exhausted-table.ts';
import { measure, slisOf, type Measurement, type Sli } from './measurement.ts';
import { buildSloFacts } from './notify.ts';
import type { Objective } from './objectives.ts';
import { countsRequests } from './requests.ts';
import { inFull, spentOf, targetOf } from './status.ts';

/** It can be notified again once this share is back, so that a budget around zero stays quiet. */
const RESTORED_RATIO = 0.1;

interface Evaluation {
  readonly objectives: readonly Objective[];
  /** The ids of those that have spent something lately. */
  readonly suspects: ReadonlySet<string>;
  readonly nowMs: number;
  readonly apiUrl: string;
}

export async function notifyOfExhaustion(
  database: Database,
  evaluation: Evaluation,
): Promise<void> {
  const { objectives, suspects, nowMs } = evaluation;
  const known = new Map(
    (await selectExhausted(database)).map((one) => [budgetKey(one.slo, one.sli), one]),
  );
  const ids = new Set([...suspects, ...[...known.values()].map(({ slo }) => slo)]);
  if (ids.size === 0) return;
  const due = objectives.filter(({ id }) => ids.has(id));
  const measurement = await measure(database, due.map(inFull), { nowMs, withBudgets: true });
  const budgets = await mapInSlices(due, (objective) =>
    slisOf(objective.level).map((sli) => ({
      objective,
      sli,
      budget: spentOf(objective, sli, measurement).budget,
    })),
  );
  for (const one of budgets.flat().filter(({ budget }) => budget.leftRatio < RESTORED_RATIO)) {
    const { objective, sli, budget } = one;
    const isKnown = known.delete(budgetKey(objective.id, sli));
    if (isKnown || budget.leftRatio > 0) continue;
    await database.transaction(async (tx) => {
      if (!(await insertExhausted(tx, { slo: objective.id, sli }))) return;
      await insertAlertEvents(tx, [buildEvent(one, measurement, evaluation)]);
    });
  }
  // The rest were restored or deleted.
  for (const one of known.values()) await deleteExhausted(database, one);
}

function buildEvent(
  { objective, sli, budget }: { objective: Objective; sli: Sli; budget: Budget },
  measurement: Measurement,
  { nowMs, apiUrl }: Evaluation,
): NewAlertEvent {
  const { id: slo, name, monitor } = objective;
  const { windowMs } = objective.level;
  const level = {
    target: targetOf(objective, sli),
    windowMs,
    budget,
    countsRequests: countsRequests(objective),
  };
  const facts = buildSloFacts(
    { slo, sli, objective },
    { severity: 'warning', longMs: windowMs, shortMs: 0 },
    measurement,
  );
  return {
    step: 'opened',
    facts: { ...facts, key: budgetKey(slo, sli), isOneOff: true, pagesBy: 'warning-route' },
    message: writeExhausted(
      { slo, name, sli, monitor, level, atMs: nowMs, sinceMs: nowMs },
      apiUrl,
    ),
  };
}
