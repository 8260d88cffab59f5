/** Tracks whether the display is current: when data last arrived, and why it stopped. */
import { formatDuration } from '@trustmonitor/protocol';
import type { Cell } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import type { Notice } from './follow.ts';

/** The API sends a keepalive every 15 s. */
const SILENT_AFTER_MS = 20_000;

export class Presence {
  #lastDataAtMs: number;
  #reason: string | null = null;
  #isOpen = false;
  #reported: 'live' | 'silent' = 'live';

  constructor(nowMs: number) {
    this.#lastDataAtMs = nowMs;
  }

  note(notice: Notice, nowMs: number): void {
    this.#isOpen = notice.type !== 'lost';
    this.#reason = notice.type === 'lost' ? notice.reason : null;
    if (this.#isOpen) this.#lastDataAtMs = nowMs;
  }

  /** For a status line that is redrawn continuously. */
  status(nowMs: number): Cell {
    if (this.#isSilent(nowMs)) return { text: this.#silence(nowMs), colour: 'red' };
    return this.#isOpen ? { text: 'live', colour: 'dim' } : { text: 'connecting', colour: 'dim' };
  }

  /** The change since the last call, for line-by-line output; null if there is none. */
  news(nowMs: number): string | null {
    const now = this.#isSilent(nowMs) ? 'silent' : 'live';
    if (now === this.#reported) return null;
    this.#reported = now;
    return now === 'silent' ? this.#silence(nowMs) : 'connected again';
  }

  #isSilent(nowMs: number): boolean {
    return this.#reason !== null || nowMs - this.#lastDataAtMs > SILENT_AFTER_MS;
  }

  #silence(nowMs: number): string {
    const since = instant(new Date(this.#lastDataAtMs).toISOString());
    const seconds = Math.floor((nowMs - this.#lastDataAtMs) / 1_000);
    const why = this.#reason === null ? '' : `: ${this.#reason}; trying again`;
    return `no data since ${since} (${formatDuration(seconds * 1_000)})${why}`;
  }
}
