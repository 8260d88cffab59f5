/** Which outages of a target are one episode, as the manual says: from its third in an hour, until it has been stable for half an hour. */
import { MINUTE } from './people.ts';

interface Record {
  /** When its recent outages began. */
  beganMs: number[];
  changedAtMs: number;
  isCounted: boolean;
  episode?: string | undefined;
}

export class Episodes {
  readonly #records = new Map<string, Record>();

  /** Returns the outage's episode. One that was announced is not counted. */
  fail(id: string, key: string, atMs: number, isCounted: boolean): string {
    const record = this.#read(id, atMs);
    record.isCounted = isCounted;
    if (isCounted) {
      record.beganMs = [...record.beganMs.filter((ms) => atMs - ms < 60 * MINUTE), atMs];
      record.changedAtMs = atMs;
      if (record.beganMs.length >= 3) record.episode ??= key;
    }
    return record.episode ?? key;
  }

  recover(id: string, atMs: number): void {
    const record = this.#read(id, atMs);
    if (record.isCounted) record.changedAtMs = atMs;
  }

  isFlapping(id: string, atMs: number): boolean {
    return this.#read(id, atMs).episode !== undefined;
  }

  #read(id: string, atMs: number): Record {
    const record = this.#records.get(id) ?? { beganMs: [], changedAtMs: 0, isCounted: false };
    if (record.episode !== undefined && atMs - record.changedAtMs >= 30 * MINUTE)
      Object.assign(record, { beganMs: [], episode: undefined });
    this.#records.set(id, record);
    return record;
  }
}
