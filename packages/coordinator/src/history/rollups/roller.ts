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
import { hasDirtyMinutes } from '../../platform/store/rollups/index.ts';
import { ROLL_PASS, type Sweep } from './pass.ts';
import { firstOpenMinute } from './roll-up.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

const EVERY_MS = 20_000;
/** Hours and days are not urgent. Without a minute to roll up, only every third run looks for them. */
const REST_MS = 2.5 * EVERY_MS;
const BETWEEN_SLICES_MS = 500;
const LONGEST_YIELD_MS = 500;

interface RollerDeps extends Clocks, TaskRunner, CalmDeps {
  readonly log: Logger;
  readonly retention: Retention;
  /** How far the decision loop is behind. */
  readonly lagMs: () => number;
  readonly ownedShards: () => readonly number[];
}

export class Roller extends BackgroundJob<RollerDeps> {
  protected readonly plan = {
    name: 'roll-up-history',
    failure: 'cannot roll up history; retrying',
    everyMs: EVERY_MS,
    firstInMs: EVERY_MS,
  };
  #sweep: Sweep = { hour: 0, after: null };
  /** When the last pass began, if it left nothing to do. */
  #doneAtMs = -Infinity;
  /** The same for the last pass beyond minutes, by the monotonic clock. */
  #wholeAt = -Infinity;

  async run(): Promise<number> {
    const nowMs = this.deps.clock();
    const mayRest = Math.abs(nowMs - this.#doneAtMs) < REST_MS || this.#isMinutesOnly;
    if (mayRest && !(await hasDirtyMinutes(this.deps.database, firstOpenMinute(nowMs))))
      return EVERY_MS;
    return (await this.roll()) ? BETWEEN_SLICES_MS : EVERY_MS;
  }

  /** A small, calm coordinator lets the other work gather for some minutes. */
  get #isMinutesOnly(): boolean {
    const { thread, calm } = this.deps;
    return thread?.isWanted !== true && calm.hasLastedSince(this.#wholeAt, ONLY_SETTINGS);
  }

  /** One pass. Returns whether its slice was too short. */
  async roll(): Promise<boolean> {
    const { clock, settled, retention, ownedShards, thread } = this.deps;
    this.#doneAtMs = -Infinity;
    try {
      const owned = ownedShards();
      if (owned.length === 0) return false;
      const beganAt = performance.now();
      const pass = {
        owned,
        retention,
        nowMs: clock(),
        settledMs: settled(),
        sweep: this.#sweep,
        isLarge: thread?.isWanted === true,
        isMinutesOnly: this.#isMinutesOnly,
      };
      const { sweep, hasMore } = await runTask(this.deps, ROLL_PASS, pass, () => this.#yield());
      this.#sweep = sweep;
      if (!hasMore) this.#doneAtMs = pass.nowMs;
      if (!hasMore && !pass.isMinutesOnly) this.#wholeAt = beganAt;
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
