/** Polls the drained regions and agents, so that all coordinators follow a change within seconds. */
import { PeriodicTask } from '../../platform/leases/periodic-task.ts';
import { hasDrains, selectDrains } from './drains-table.ts';

export class DrainPoller extends PeriodicTask {
  protected readonly schedule = { everyMs: 2_000, firstInMs: 2_000 };
  protected readonly failure = 'cannot read the drained regions and agents';
  regions: ReadonlySet<string> = new Set();
  agents: ReadonlySet<string> = new Set();

  async run(): Promise<void> {
    const { database } = this.parts;
    if (this.regions.size + this.agents.size === 0 && !(await hasDrains(database))) return;
    const { region, agent } = await selectDrains(database);
    this.regions = new Set(region.keys());
    this.agents = new Set(agent.keys());
  }

  /** Reads them at once. Never rejects: the last known state stays while the database is down. */
  look(): Promise<void> {
    return this.run().catch((err: unknown) => this.parts.log.warn({ err }, this.failure));
  }
}
