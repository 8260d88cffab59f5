/** Tries a file's edits of monitors and of the routing on the past. */
import { ROUTING_KIND, type PlanResult, type Replay } from '@trustmonitor/protocol';
import type { Settings } from '../../notifying/coverage/settings.ts';
import { Budget } from '../../notifying/what-if/budget.ts';
import { tryEdits } from '../../notifying/what-if/try-edit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors } from '../../platform/store/monitors.ts';
import { settingsAfter, type Planned } from './foresee.ts';
import { describeConfirmation } from '../../notifying/what-if/words.ts';

/** With the statement that is under way when it ends, a plan takes at most two seconds longer. */
const BUDGET_MS = 1_500;

/** Null if the file changes nothing about paging, or its author may not read incidents. */
export async function replayPlan(
  db: Queryable,
  plan: Planned,
  { changes, resources = [] }: PlanResult,
  days: number,
): Promise<Replay | null> {
  const { reach, members, nowMs } = plan.run;
  if (!plan.run.may('incidents:read')) return null;
  const budget = new Budget(BUDGET_MS);
  const edits = await listEdits(db, plan, changes);
  const reroutes = resources.some(
    ({ kind, action }) => kind === ROUTING_KIND.name && action !== 'unchanged',
  );
  const reroute = reroutes ? (was: Settings) => settingsAfter(db, was, plan) : null;
  return tryEdits(db, edits, reroute, { reach, members, nowMs, days, budget });
}

/** For a plan without a replay, which would say it: when outages will be reported, if the file changes that. */
export async function noteConfirmation(
  db: Queryable,
  plan: Planned,
  { changes }: PlanResult,
): Promise<string[]> {
  const { timeToPage } = describeConfirmation(await listEdits(db, plan, changes));
  return timeToPage === undefined ? [] : [timeToPage];
}

async function listEdits(db: Queryable, plan: Planned, changes: PlanResult['changes']) {
  const updated = changes.flatMap(({ id, action }) => (action === 'update' ? id : []));
  const planned = new Map(plan.monitors.map((one) => [one.id, one]));
  return (updated.length === 0 ? [] : await selectMonitors(db, updated)).flatMap((stored) => {
    const edited = planned.get(stored.definition.id);
    return edited === undefined ? [] : { stored, edited, teams: edited.teams };
  });
}
