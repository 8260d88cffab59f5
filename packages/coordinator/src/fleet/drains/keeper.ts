/**
 * Knows which regions and agents are drained. The table is where that comes together: what an operator
 * has asked of one coordinator, all of them do within seconds.
 */
import { Repeater } from '../../runtime/repeater.ts';
import { selectDrains } from './drains-table.ts';
import type { TaskParts } from '../../lease/periodic-task.ts';

const LOOK_EVERY_MS = 2_000;

export class DrainKeeper {
  readonly #parts: TaskParts;
  readonly #repeater = new Repeater(async () => {
    await this.look();
    return LOOK_EVERY_MS;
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

  /** Resolves when it is known who is drained, if the database says so. */
  async start(): Promise<void> {
    await this.look();
    this.#repeater.start(LOOK_EVERY_MS);
  }

  stop(): Promise<void> {
    return this.#repeater.stop();
  }

  /** Never rejects. While the database is away, what was known last goes on. */
  async look(): Promise<void> {
    const { database, log } = this.#parts;
    try {
      const { region, agent } = await selectDrains(database);
      this.#regions = new Set(region.keys());
      this.#agents = new Set(agent.keys());
    } catch (error) {
      log.warn({ err: error }, 'cannot tell now which regions and agents are drained');
    }
  }
}
