/** During a rolling upgrade, coordinators of an earlier release write rows without teams. */
import { claimUnclaimed } from './review.ts';
import type { TaskDeps } from '../leases/leader-tasks.ts';
import { BackgroundJob } from '../runtime/background-job.ts';

export class Claimer extends BackgroundJob<TaskDeps> {
  protected readonly plan = {
    name: 'assign-teams',
    failure: 'cannot decide the teams of new resources',
    everyMs: 10_000,
  };

  run(): Promise<void> {
    return claimUnclaimed(this.deps.database);
  }
}
