/**
 * Rolls up and packs this coordinator's shards in the background, and yields to the decision loop
 * whenever checks are late.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Clocks } from '../../platform/runtime/clock.ts';
import { yieldToChecks } from '../../platform/runtime/yield.ts';
import { packRollups } from './pack-rollups.ts';
import { packDue } from './pack-rounds.ts';
import type { Database } from '../../platform/store/database.ts';
import type { Shards } from '../../platform/store/shards.ts';
import { selectShare } from './share-table.ts';
import type { Pace } from './steps.ts';
import { rollUpCoarse, rollUpMinutes } from './roll-up.ts';
import type { Retention } from '../../platform/retention-periods.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

const EVERY_MS = 20_000;
/** Hours, days and packing get this much of a pass. Then minutes come first again: alerts read them. */
const SLICE_MS = 5_000;
const BETWEEN_SLICES_MS = 500;
const LONGEST_YIELD_MS = 500;

interface RollerDeps extends Clocks {
  readonly database: Database;
  readonly log: Logger;
  readonly retention: Retention;
  /** How far the decision loop is behind. */
  readonly lagMs: () => number;
  readonly heldShards: () => readonly number[];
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
  /** The latest sweep of rollups: its hour, and the monitor after which it goes on, if it has not ended. */
  #sweep: { hour: number; after: string | null } = { hour: 0, after: null };

  async run(): Promise<number> {
    return (await this.roll()) ? BETWEEN_SLICES_MS : EVERY_MS;
  }

  /** One pass. Work that fails stays queued for the next. Returns whether the slice was too short. */
  async roll(): Promise<boolean> {
    const { database, clock, retention, heldShards, isOnTrial } = this.deps;
    try {
      const held = heldShards();
      if (held.length === 0 || isOnTrial()) return false;
      const shards = await selectShare(database, held);
      await rollUpMinutes(database, retention, clock(), () => this.#yield(), shards);
      const endsAt = performance.now() + SLICE_MS;
      const pace = async () => (await this.#yield()) && performance.now() < endsAt;
      await rollUpCoarse(database, clock(), pace, shards);
      await packDue(database, clock(), { pace, shards });
      await this.#packRollups(pace, shards);
      return performance.now() >= endsAt;
    } catch (error) {
      this.fail(error);
      return false;
    }
  }

  /** Rollups become old enough on the hour. */
  async #packRollups(pace: Pace, shards: Shards): Promise<void> {
    const { database, settled } = this.deps;
    const nowMs = settled();
    const hour = Math.floor(nowMs / HOUR_MS);
    if (this.#sweep.after === null && this.#sweep.hour !== hour) this.#sweep = { hour, after: '' };
    const { after } = this.#sweep;
    if (after === null) return;
    this.#sweep.after = await packRollups(database, nowMs, { pace, shards, after });
  }

  async #yield(): Promise<boolean> {
    await yieldToChecks(this.deps.lagMs, LONGEST_YIELD_MS);
    return !this.isStopping;
  }
}
