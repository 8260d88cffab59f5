/** Resolves the warnings that no round will: those of paused or deleted monitors, and of kinds turned off. */
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { findLimitMs } from './kind.ts';
import { WARNING_KINDS } from './kinds/index.ts';
import { reportProblems } from './report.ts';
import { markReviewed, selectUnreviewed, type UnreviewedSighting } from './warnings-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';

const AT_ONCE = 200;

export class WarningReview extends BackgroundJob<TaskDeps & { readonly apiUrl: string }> {
  protected readonly plan = { name: 'review-warnings', everyMs: 5_000 };

  async run(): Promise<void> {
    const { database } = this.deps;
    while (!this.isStopping && (await selectUnreviewed(polled(database), 1)).length > 0) {
      await database.transaction((tx) => this.#review(tx));
    }
  }

  async #review(tx: Queryable): Promise<void> {
    const { clock, apiUrl } = this.deps;
    await lock(tx, 'warnings');
    for (const sighting of await selectUnreviewed(tx, AT_ONCE)) {
      const { kind: name, definition: monitor } = sighting;
      const resolution = resolutionOf(sighting);
      if (resolution === null) await markReviewed(tx, sighting);
      else {
        const report = { kind: { name }, monitor, problems: [], atMs: clock(), resolution };
        await reportProblems(tx, report, apiUrl);
      }
    }
  }
}

function resolutionOf({ kind: name, definition, isDeleted }: UnreviewedSighting): string | null {
  const kind = WARNING_KINDS.find((one) => one.name === name);
  // Anomalies are ended by the tasks that find them.
  if (kind === undefined) return null;
  if (isDeleted) return `${definition.name} was deleted`;
  if (!definition.enabled) return `${definition.name} was paused`;
  if (findLimitMs(kind, definition) === null) return 'this kind of warning was turned off';
  return kind.appliesTo?.(definition) === false ? `${definition.name} was changed` : null;
}
