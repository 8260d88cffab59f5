/** Polls the drained regions and agents, so that all coordinators follow a change within seconds. */
import { Repeater } from '../../runtime/repeater.ts';
import { selectDrains } from './drains-table.ts';
import type { TaskParts } from '../../lease/periodic-task.ts';

const POLL_EVERY_MS = 2_000;

export class DrainKeeper {
  readonly #parts: TaskParts;
  readonly #repeater = new Repeater(async () => {
    await this.look();
    return POLL_EVERY_MS;
  });
  #regions: ReadonlySet<string> = new Set();
  #agents: ReadonlySet<string> = new Set();

  constructor(parts: TaskParts) {
    this.#parts = parts;
  }

  get regions(): ReadonlySet<string> {
    return this.#regions;
  }

  get agents(): ReadonlySet<string> {
    return this.#agents;
  }

  /** Resolves after the first attempt to read them. */
  async start(): Promise<void> {
    await this.look();
    this.#repeater.start(POLL_EVERY_MS);
  }

  stop(): Promise<void> {
    return this.#repeater.stop();
  }

  /** Never rejects. Keeps the last known state while the database is down. */
  async look(): Promise<void> {
    const { database, log } = this.#parts;
    try {
      const { region, agent } = await selectDrains(database);
      this.#regions = new Set(region.keys());
      this.#agents = new Set(agent.keys());
    } catch (error) {
      log.warn({ err: error }, 'cannot read the drained regions and agents');
    }
  }
}
