/**
 * What a service has accepted, until the outbox has that on record. A write that fails is repeated, and never the
 * message: a starved coordinator would send the same text again and again.
 */
import type { ClaimedRow } from '../../recipients/channels/outbox-table.ts';
import type { Outcome } from './outbox-store.ts';

interface Unwritten {
  row: ClaimedRow;
  readonly delivery: Outcome;
  writing: Promise<void> | null;
}

export class UnrecordedDeliveries {
  readonly #write: (row: ClaimedRow, delivery: Outcome) => Promise<void>;
  /** By message. */
  readonly #outcomes = new Map<string, Unwritten>();

  constructor(write: (row: ClaimedRow, delivery: Outcome) => Promise<void>) {
    this.#write = write;
  }

  /** Keeps it if the write rejects. */
  record(row: ClaimedRow, delivery: Outcome): Promise<void> {
    const outcome = { row, delivery, writing: null };
    this.#outcomes.set(row.id, outcome);
    return this.#attempt(outcome);
  }

  /**
   * Returns what to call with the message of the next claim: it records one that was sent already, and is null for any
   * other. It holds the outcomes of now, because one may be written and forgotten while that claim is under way.
   */
  beforeClaim(): (row: ClaimedRow) => Promise<void> | null {
    const outcomes = new Map(this.#outcomes);
    return (row) => {
      const outcome = outcomes.get(row.id);
      if (outcome === undefined) return null;
      outcome.row = row;
      return this.#attempt(outcome);
    };
  }

  /** Rejects at the first write that fails. */
  async retry(): Promise<void> {
    for (const outcome of this.#outcomes.values())
      if (outcome.writing === null) await this.#attempt(outcome);
  }

  #attempt(outcome: Unwritten): Promise<void> {
    outcome.writing ??= this.#write(outcome.row, outcome.delivery)
      .then(() => void this.#outcomes.delete(outcome.row.id))
      .finally(() => (outcome.writing = null));
    return outcome.writing;
  }
}
