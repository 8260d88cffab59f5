/** Shows times in the reader's zone. Payloads are written once for all channels, in UTC. */
import {
  formatTimestamp,
  replaceTimes,
  replaceTimesOfCause,
  type Timestamp,
} from '@trustmonitor/protocol';

export class LocalTime {
  readonly #nowMs: number;
  readonly #timeZone: string;

  constructor(nowMs: number, timeZone = 'UTC') {
    this.#nowMs = nowMs;
    this.#timeZone = timeZone;
  }

  get zone(): string {
    return this.#timeZone;
  }

  /** `03:12 CET`, and `2026-01-30 03:12 CET` on another day. */
  show(at: Timestamp): string {
    const ms = Date.parse(at);
    const wall = this.#readWall(ms);
    const isToday = wall.slice(0, 10) === this.#readWall(this.#nowMs).slice(0, 10);
    return `${isToday ? wall.slice(11) : wall} ${this.#nameZone(ms)}`;
  }

  /** Converts the times in a sentence of ours. */
  convert(text: string): string {
    return replaceTimes(text, (ms) => this.show(formatTimestamp(ms)));
  }

  convertCause(cause: string, beganAt: Timestamp): string {
    const show = (ms: number): string => `${this.#readWall(ms).slice(11)} ${this.#nameZone(ms)}`;
    return replaceTimesOfCause(cause, Date.parse(beganAt), show);
  }

  #readWall(ms: number): string {
    const timeZone = this.#timeZone;
    if (timeZone === 'UTC') return new Date(ms).toISOString().slice(0, 16).replace('T', ' ');
    // Swedish writes dates as ISO 8601 does.
    return new Date(ms).toLocaleString('sv-SE', {
      dateStyle: 'short',
      timeStyle: 'short',
      timeZone,
    });
  }

  /** A locale abbreviates only the zones that its speakers know, and writes the others as `GMT+9`. */
  #nameZone(ms: number): string {
    const timeZone = this.#timeZone;
    if (timeZone === 'UTC') return timeZone;
    const locale = /^(?:America|US|Canada)\//.test(timeZone) ? 'en-US' : 'en-GB';
    const parts = new Intl.DateTimeFormat(locale, {
      timeZone,
      timeZoneName: 'short',
    }).formatToParts(ms);
    return parts.find(({ type }) => type === 'timeZoneName')?.value ?? timeZone;
  }
}
