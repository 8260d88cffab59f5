/** During a rolling upgrade, coordinators of an earlier release write rows without teams. */
import { PeriodicTask } from '../leases/periodic-task.ts';
import { claimUnclaimed } from './review.ts';

export class Claimer extends PeriodicTask {
  protected readonly schedule = { everyMs: 10_000 };
  protected readonly failure = 'cannot decide the teams of new resources';

  run(): Promise<void> {
    return claimUnclaimed(this.parts.database);
  }
}
