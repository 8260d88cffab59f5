/** Keeps `sign_of_life` small, also after coordinators that have died. Nothing is wrong while it does not run. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { selectExpiredCohorts, settleCohort } from '../../platform/store/signs-of-life.ts';
import { together } from '../../platform/store/ask-together.ts';

export class CohortSettler extends BackgroundJob<TaskDeps> {
  protected readonly plan = {
    name: 'settle-cohorts',
    failure: 'cannot delete expired signs of life',
    everyMs: MINUTE_MS,
    firstInMs: MINUTE_MS,
  };

  async run(): Promise<void> {
    const { database, clock } = this.deps;
    for (const cohort of await selectExpiredCohorts(together(database), clock())) {
      if (this.isStopping) return;
      await settleCohort(database, cohort, clock());
    }
  }
}
