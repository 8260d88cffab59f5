/** Polls the drained regions and agents, so that all coordinators follow a change within seconds. */
import { selectDrains } from './drains-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

export class DrainPoller extends BackgroundJob<TaskDeps & CalmDeps> {
  protected readonly plan = {
    name: 'read-drains',
    everyMs: 2_000,
    rest: this.deps.calm.rest(BEAT_MS, ONLY_SETTINGS),
    firstInMs: 2_000,
  };
  regions: ReadonlySet<string> = new Set();
  agents: ReadonlySet<string> = new Set();

  async run(): Promise<void> {
    const { region, agent } = await selectDrains(polled(this.deps.database));
    this.regions = new Set(region.keys());
    this.agents = new Set(agent.keys());
  }

  /** Reads them at once. Never rejects: the last known state stays while the database is down. */
  look(): Promise<void> {
    return this.run().catch((err: unknown) => this.fail(err));
  }
}
