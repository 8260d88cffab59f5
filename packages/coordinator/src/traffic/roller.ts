/** Rolls up finished hours of traffic. It runs on one coordinator at a time. */
import type { Logger } from 'pino';
import type { Duty } from '../lease/duties.ts';
import type { Clock } from '../runtime/clock.ts';
import { Repeater } from '../runtime/repeater.ts';
import type { Database } from '../store/database.ts';
import { rollTrafficHours } from './traffic-table.ts';

const EVERY_MS = 60_000;
/** An hour and a few minutes: agents report within seconds, and what comes later makes the hour due again. */
const SETTLES_MS = 65 * 60_000;
const HOURS_AT_ONCE = 200;

export interface TrafficRollerParts {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
}

export class TrafficRoller implements Duty {
  readonly #parts: TrafficRollerParts;
  readonly #repeater = new Repeater(async () => {
    await this.#roll();
    return EVERY_MS;
  });

  constructor(parts: TrafficRollerParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#repeater.start(EVERY_MS);
  }

  stop(): Promise<void> {
    return this.#repeater.stop();
  }

  /** What fails stays due: the next pass makes up for it. */
  async #roll(): Promise<void> {
    const { database, clock, log } = this.#parts;
    try {
      await rollUpTraffic(database, clock());
    } catch (error) {
      log.warn({ err: error }, 'hours of requests cannot be rolled up now; it is tried again');
    }
  }
}

/** All hours that are due and over. */
export async function rollUpTraffic(database: Database, nowMs: number): Promise<void> {
  const before = new Date(nowMs - SETTLES_MS);
  let written: number;
  do {
    written = await database.transaction((tx) => rollTrafficHours(tx, before, HOURS_AT_ONCE));
  } while (written === HOURS_AT_ONCE);
}
