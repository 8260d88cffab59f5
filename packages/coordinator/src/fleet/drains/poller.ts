/** Polls the drained regions and agents, so that all coordinators follow a change within seconds. */
import { hasDrains, selectDrains } from './drains-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

export class DrainPoller extends BackgroundJob<TaskDeps> {
  protected readonly plan = {
    name: 'read-drains',
    failure: 'cannot read the drained regions and agents',
    everyMs: 2_000,
    firstInMs: 2_000,
  };
  regions: ReadonlySet<string> = new Set();
  agents: ReadonlySet<string> = new Set();

  async run(): Promise<void> {
    const { database } = this.deps;
    if (this.regions.size + this.agents.size === 0 && !(await hasDrains(database))) return;
    const { region, agent } = await selectDrains(database);
    this.regions = new Set(region.keys());
    this.agents = new Set(agent.keys());
  }

  /** Reads them at once. Never rejects: the last known state stays while the database is down. */
  look(): Promise<void> {
    return this.run().catch((err: unknown) => this.fail(err));
  }
}
