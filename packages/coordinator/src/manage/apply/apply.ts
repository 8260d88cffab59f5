/** Applies a prepared plan in one transaction, and tells the running parts what has changed. */
import type { PlanResult } from '@trustmonitor/protocol';
import { changeSigned } from '../../alerting/incidents/signed-change.ts';
import { runningAfter } from '../../history/maintenance/running.ts';
import type { MonitorChangeDeps } from '../monitors/change.ts';
import type { Applying } from '../../platform/resources/index.ts';
import type { PageDirectory } from '../../publishing/status-pages/definitions/directory.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { Plan } from './plan.ts';

interface ApplyDeps extends MonitorChangeDeps {
  readonly directory: Pick<PageDirectory, 'refresh'>;
}

interface Applier extends Applying {
  readonly reach: Reach;
  /** Called with the number of monitors written so far. It may throw, which undoes everything. */
  readonly onWritten: (done: number) => void;
  /** Asked last before the commit: a long apply may outlive its permission. */
  readonly confirm: (tx: Queryable) => Promise<void> | undefined;
}

export async function applyPlan(deps: ApplyDeps, plan: Plan, by: Applier): Promise<PlanResult> {
  const { actor, reach, requireScope, onWritten, confirm } = by;
  const result = await changeSigned(deps, actor, async (tx, change) => {
    const applied = await plan.apply(
      tx,
      { ...change, requireScope, apiUrl: deps.settings.publicUrl },
      onWritten,
    );
    const running = await runningAfter(tx, applied, change.nowMs, reach);
    await confirm(tx);
    return { ...applied, ...running };
  });
  const written = result.changes.filter(({ action }) => action !== 'unchanged');
  deps.loop.monitorsChanged(written.map(({ id }) => id));
  if (plan.body.statusPages !== undefined) await deps.directory.refresh();
  return result;
}
