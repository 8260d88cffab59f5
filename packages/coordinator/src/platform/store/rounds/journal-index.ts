/**
 * Remembers which rows of the journal hold each monitor's newest steady rounds. The table has no index by monitor, which
 * would cost a write for each check, so a reader without these ids must look through the rows of all monitors.
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { JournalRows } from './journal-table.ts';

/** A steady round uses one region, so this many rounds cover all regions of most monitors. */
export const ROUNDS_BACK = 32;

export class JournalIndex {
  readonly #rows = new Map<string, Uuid7[]>();

  /** Call once the rows are committed. */
  add({ ids, monitors }: JournalRows): void {
    for (const [i, id] of ids.entries()) {
      for (const monitor of monitors[i] ?? []) {
        const rows = this.#rows.get(monitor);
        if (rows === undefined) this.#rows.set(monitor, [id]);
        else if (rows.push(id) > ROUNDS_BACK) rows.shift();
      }
    }
  }

  /** Oldest first. No steady round of the monitor is missing after the first. */
  listRows(monitor: string): readonly Uuid7[] {
    return this.#rows.get(monitor) ?? [];
  }

  /** Call when another coordinator may store the monitor's rounds, which would leave a gap here. */
  forget(monitor: string): void {
    this.#rows.delete(monitor);
  }
}
