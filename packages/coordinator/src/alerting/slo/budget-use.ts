/** The line about a monitor's error budget in the messages of its incidents. */
import { describeBudgetUse } from '@trustmonitor/alerting';
import type { Queryable } from '../../platform/store/database.ts';
import { measure, type Measurable } from './measurement.ts';
import { objectivesOf } from './objectives.ts';
import { selectLevelledMonitors } from './slos-table.ts';
import { spentOf } from './status.ts';

/** By monitor, for those that have spent some of their own SLO's budget. */
export async function readBudgetUses(
  db: Queryable,
  monitors: readonly string[],
  nowMs: number,
): Promise<Map<string, string>> {
  const uses = new Map<string, string>();
  const objectives = await objectivesOf(await selectLevelledMonitors(db, monitors), []);
  if (objectives.length === 0) return uses;
  const all = objectives.map((objective): Measurable => ({ objective, slis: ['availability'] }));
  const measurement = await measure(db, all, { nowMs, withBudgets: true });
  for (const objective of objectives) {
    const { monitor, level } = objective;
    const { budget } = spentOf(objective, 'availability', measurement);
    if (monitor !== null && budget.spentMs > 0)
      uses.set(monitor, describeBudgetUse(budget, level.windowMs));
  }
  return uses;
}
