/** Rolls up and packs in the background, and yields to the decision loop whenever checks are late. */
import type { Logger } from 'pino';
import type { Clock } from '../../runtime/clock.ts';
import type { Duty } from '../../lease/duties.ts';
import { Repeater } from '../../runtime/repeater.ts';
import { yieldToChecks } from '../../runtime/yield.ts';
import { packDue } from '../packing/pack.ts';
import type { Retention } from '../retention.ts';
import type { Database } from '../../store/database.ts';
import { rollUpCoarse, rollUpMinutes } from './roll-up.ts';

const EVERY_MS = 20_000;
/** Hours, days and packing get this much of a pass. Then minutes come first again: alerts read them. */
const SLICE_MS = 5_000;
const BETWEEN_SLICES_MS = 500;
const LONGEST_YIELD_MS = 500;

interface RollerParts {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
  readonly retention: Retention;
  /** How far the decision loop is behind. */
  readonly lagMs: () => number;
}

export class Roller implements Duty {
  readonly #parts: RollerParts;
  readonly #repeater = new Repeater(async () =>
    (await this.#roll()) ? BETWEEN_SLICES_MS : EVERY_MS,
  );
  #isStopping = false;

  constructor(parts: RollerParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#isStopping = false;
    this.#repeater.start(EVERY_MS);
  }

  stop(): Promise<void> {
    this.#isStopping = true;
    return this.#repeater.stop();
  }

  /** Work that fails stays queued for the next pass. Returns whether the slice was too short. */
  async #roll(): Promise<boolean> {
    const { database, clock, log, retention } = this.#parts;
    try {
      await rollUpMinutes(database, retention, clock(), () => this.#yield());
      const endsAt = performance.now() + SLICE_MS;
      const pace = async () => (await this.#yield()) && performance.now() < endsAt;
      await rollUpCoarse(database, clock(), pace);
      await packDue(database, clock(), pace);
      return performance.now() >= endsAt;
    } catch (error) {
      log.warn({ err: error }, 'cannot roll up history; retrying');
      return false;
    }
  }

  async #yield(): Promise<boolean> {
    await yieldToChecks(this.#parts.lagMs, LONGEST_YIELD_MS);
    return !this.#isStopping;
  }
}
