/** The notice of monitors that get no rounds. Counting them reads every monitor, so it is repeated only when the count can have changed. */
import { OVERDUE } from '../../../core/rounds/punctuality.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { countOverdue } from './notices-table.ts';
import type { Notice } from './notices.ts';

/** A monitor that is created, edited or checked now cannot become overdue within this time. */
const LOOK_AHEAD_MS = OVERDUE.graceMs;

export class OverdueRounds {
  readonly #database: Queryable;
  /** When the count last found that none would be overdue within `LOOK_AHEAD_MS`. */
  #clearAtMs = -Infinity;
  #hadAny = false;

  constructor(database: Queryable) {
    this.#database = database;
  }

  async findNotices(nowMs: number): Promise<Notice[]> {
    const overdue = await this.#count(nowMs);
    this.#hadAny = overdue > 0;
    if (overdue === 0) return [];
    const what = overdue === 1 ? '1 monitor was' : `${overdue} monitors were`;
    const detail = `${what} not checked on schedule`;
    return [{ topic: 'rounds.overdue', subject: '', detail, blinds: false }];
  }

  async #count(nowMs: number): Promise<number> {
    if (nowMs >= this.#clearAtMs && nowMs <= this.#clearAtMs + LOOK_AHEAD_MS) return 0;
    if (this.#hadAny || (await countOverdue(this.#database, nowMs + LOOK_AHEAD_MS)) > 0) {
      return countOverdue(this.#database, nowMs);
    }
    this.#clearAtMs = nowMs;
    return 0;
  }
}
