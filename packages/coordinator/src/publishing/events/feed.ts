/**
 * Streams the event table to this replica's listeners. One shared reader runs while there are any,
 * and sees the commits of all coordinators.
 */
import type { LiveEvent } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Database } from '../../platform/store/database.ts';
import { selectEvents, selectNewestEvent } from '../../platform/store/events.ts';
import { withJournalledVotes, type EventRow, type VoteSample } from './journalled-votes.ts';

const POLL_EVERY_MS = 200;
const ROWS_PER_POLL = 200;

export interface NumberedEvent {
  /** `<row>-<index>`, as used in `Last-Event-ID`. */
  readonly id: string;
  readonly event: LiveEvent;
}

export type Listener = (events: readonly NumberedEvent[]) => void;

export type EventSource = Pick<EventFeed, 'listen' | 'position' | 'readFrom' | 'keeps'>;

export class EventFeed {
  readonly #database: Database;
  readonly #log: Logger;
  readonly #sample: VoteSample | undefined;
  /** Each listener, with the next row to send it. */
  readonly #listeners = new Map<Listener, number>();
  #timer: NodeJS.Timeout | null = null;
  #closed = false;

  /** With a `sample`, it leaves out the votes of steady rounds that exceed it. */
  constructor(database: Database, log: Logger, sample?: VoteSample) {
    this.#sample = sample;
    this.#database = database;
    this.#log = log;
  }

  /**
   * Sends `listener` every row from `from` on, and returns a function to unsubscribe. A listener far
   * behind delays the others, so catch up with `readFrom` first.
   */
  listen(from: number, listener: Listener): () => void {
    this.#listeners.set(listener, from);
    this.#schedule(POLL_EVERY_MS);
    return () => this.#listeners.delete(listener);
  }

  /** The number of the next row. */
  async position(): Promise<number> {
    return (await selectNewestEvent(this.#database)) + 1;
  }

  /** One batch of events from row `from` up to, but excluding, row `to`. */
  async readFrom(from: number, to: number): Promise<{ events: NumberedEvent[]; next: number }> {
    const rows = await selectEvents(this.#database, from, ROWS_PER_POLL);
    const missed = rows.filter(({ seq }) => seq < to);
    const isAll = missed.length < rows.length || rows.length < ROWS_PER_POLL;
    const events = (await withJournalledVotes(this.#database, missed, this.#sample)).flatMap(
      number,
    );
    return { events, next: isAll ? to : (missed.at(-1)?.seq ?? to) + 1 };
  }

  /** Whether this row is still retained, which means that all later ones are. */
  async keeps(seq: number): Promise<boolean> {
    const [row] = await selectEvents(this.#database, seq, 1);
    return row?.seq === seq;
  }

  close(): void {
    this.#closed = true;
    this.#listeners.clear();
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #schedule(waitMs: number): void {
    if (this.#timer !== null || this.#closed) return;
    this.#timer = setTimeout(() => {
      // The last listener may have gone since.
      if (this.#listeners.size > 0) void this.#poll();
      else this.#timer = null;
    }, waitMs);
  }

  async #poll(): Promise<void> {
    let isMore = false;
    try {
      const from = Math.min(...this.#listeners.values());
      const stored = await selectEvents(this.#database, from, ROWS_PER_POLL);
      const rows = await withJournalledVotes(this.#database, stored, this.#sample);
      isMore = rows.length === ROWS_PER_POLL;
      const after = (rows.at(-1)?.seq ?? 0) + 1;
      for (const [emit, next] of this.#listeners) {
        // A listener that joined during the query may need earlier rows: it waits for the next poll.
        if (next < from || after <= next) continue;
        this.#listeners.set(emit, after);
        emit(rows.filter(({ seq }) => seq >= next).flatMap(number));
      }
    } catch (error) {
      this.#log.warn({ err: error }, 'events cannot be read');
    }
    this.#timer = null;
    if (this.#listeners.size > 0) this.#schedule(isMore ? 0 : POLL_EVERY_MS);
  }
}

function number({ seq, events }: EventRow): NumberedEvent[] {
  return events.map((event, index) => ({ id: `${seq}-${index}`, event }));
}
