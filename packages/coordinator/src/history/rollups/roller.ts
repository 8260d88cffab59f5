/**
 * Rolls up and packs this coordinator's shards in the background, and yields to the decision loop
 * whenever checks are late. It also does that from the history thread, because they share cores and the database.
 */
import type { Logger } from 'pino';
import { runTask, type TaskRunner } from '../../platform/offload/task.ts';
import type { Retention } from '../../platform/retention-periods.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import type { Clocks } from '../../platform/runtime/clock.ts';
import { yieldToChecks } from '../../platform/runtime/yield.ts';
import { ROLL_PASS, type Sweep } from './pass.ts';

const EVERY_MS = 20_000;
const BETWEEN_SLICES_MS = 500;
const LONGEST_YIELD_MS = 500;

interface RollerDeps extends Clocks, TaskRunner {
  readonly log: Logger;
  readonly retention: Retention;
  /** How far the decision loop is behind. */
  readonly lagMs: () => number;
  readonly ownedShards: () => readonly number[];
  /** The release before may not read what a pass writes, so the work stays queued meanwhile. */
  readonly isOnTrial: () => boolean;
}

export class Roller extends BackgroundJob<RollerDeps> {
  protected readonly plan = {
    name: 'roll-up-history',
    failure: 'cannot roll up history; retrying',
    everyMs: EVERY_MS,
    firstInMs: EVERY_MS,
  };
  #sweep: Sweep = { hour: 0, after: null };

  async run(): Promise<number> {
    return (await this.roll()) ? BETWEEN_SLICES_MS : EVERY_MS;
  }

  /** One pass. Returns whether its slice was too short. */
  async roll(): Promise<boolean> {
    const { clock, settled, retention, ownedShards, isOnTrial, thread } = this.deps;
    try {
      const owned = ownedShards();
      if (owned.length === 0 || isOnTrial()) return false;
      const pass = {
        owned,
        retention,
        nowMs: clock(),
        settledMs: settled(),
        sweep: this.#sweep,
        isLarge: thread?.isWanted === true,
      };
      const { sweep, hasMore } = await runTask(this.deps, ROLL_PASS, pass, () => this.#yield());
      this.#sweep = sweep;
      return hasMore;
    } catch (error) {
      this.fail(error);
      return false;
    }
  }

  async #yield(): Promise<boolean> {
    await yieldToChecks(this.deps.lagMs, LONGEST_YIELD_MS);
    return !this.isStopping;
  }
}
