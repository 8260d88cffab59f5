/**
 * What a server's failed checks say about it, apart from any limit. Pure.
 *
 *     failing   several monitors have begun to fail, and none has passed since
 *     down      many have, for longer than an agent holds a pass
 *     erratic   several times in ten minutes, a check got 503 although it came alone, and soon passed again
 *
 * A limit never refuses a check that comes alone, so the refusals of a server that is down or erratic count as they come.
 */
import { MINUTE_MS } from '@trustmonitor/protocol';
import { MEMORY_MS } from './limit.ts';

/** The failures of so many monitors are no coincidence. */
const SEVERAL = 3;
const MANY = 8;
/** Longer than an agent holds an `up`. */
const DOWN_AFTER_MS = 7_000;

export class Failures {
  /** Rounds in a row that came alone and failed, and whether the last was `down`. */
  #alone: { readonly count: number; readonly atMs: number; readonly isDown: boolean } | null = null;
  #passedAtMs = -Infinity;
  /** Since the last check that passed. It lists no more than `MANY` monitors. */
  #failing: { readonly ids: Set<string>; readonly sinceMs: number; lastMs: number } | null = null;
  /** The latest monitors that got 503 alone, with the times at which they had passed again. */
  #blips: readonly { readonly id: string; readonly endedAtMs: number }[] = [];

  get isFailing(): boolean {
    return (this.#failing?.ids.size ?? 0) >= SEVERAL;
  }

  /** Whether its passes should not wait in their agents, because they would show that it is not down. */
  get awaitsPass(): boolean {
    return (this.#failing?.ids.size ?? 0) > 1;
  }

  /** Whether it is failing, and the passes that agents may have held are in as well. */
  get mayBeDown(): boolean {
    const failing = this.#failing;
    return failing !== null && this.isFailing && failing.lastMs - failing.sinceMs >= DOWN_AFTER_MS;
  }

  isDown(monitors: number): boolean {
    return this.mayBeDown && (this.#failing?.ids.size ?? 0) >= Math.min(MANY, monitors);
  }

  isErratic(nowMs: number): boolean {
    const first = this.#blips.at(-SEVERAL);
    return first !== undefined && Math.abs(nowMs - first.endedAtMs) < MEMORY_MS;
  }

  /** An erratic server's refusals are confirmed alone again after a minute, which shows whether it still is. */
  hasJustErred(nowMs: number): boolean {
    const lastMs = this.#blips.at(-1)?.endedAtMs ?? -Infinity;
    return this.isErratic(nowMs) && nowMs - lastMs < MINUTE_MS;
  }

  /** Whether several rounds in a row have failed although they came alone. */
  hasFailedAlone(nowMs: number): boolean {
    return this.#countAlone(nowMs) >= SEVERAL;
  }

  /** Right after real failures, a refused check that passes may be their end and no sign of a limit. */
  mayHaveRecovered(nowMs: number): boolean {
    return this.#countAlone(nowMs) > 0 && this.#alone?.isDown === true;
  }

  /** The check of a monitor without an incident has failed, or hangs. `sinceMs` is when it first did, and `openedAtMs` when it last did. */
  noteFailure(id: string, sinceMs: number, openedAtMs: number): void {
    // Confirmations go first, and so may follow each other although other monitors would pass.
    if (sinceMs > this.#passedAtMs) {
      this.#failing ??= { ids: new Set(), sinceMs, lastMs: sinceMs };
      if (this.#failing.ids.size < MANY) this.#failing.ids.add(id);
    }
    if (this.#failing !== null) this.#failing.lastMs = Math.max(this.#failing.lastMs, openedAtMs);
  }

  /** True if it ends a run of failures. */
  notePass(openedAtMs: number): boolean {
    this.#passedAtMs = Math.max(this.#passedAtMs, openedAtMs);
    if (this.#failing === null || openedAtMs < this.#failing.sinceMs) return false;
    this.#failing = null;
    return true;
  }

  noteFailedAlone(isDown: boolean, nowMs: number): void {
    this.#alone = { count: this.#countAlone(nowMs) + 1, atMs: nowMs, isDown };
  }

  notePassedAlone(): void {
    this.#alone = null;
  }

  /** One short outage of several sites is one blip, and so are those of one site in a row. */
  noteBlip(id: string, failedAtMs: number, nowMs: number): void {
    const last = this.#blips.at(-1);
    if (last !== undefined && (last.id === id || failedAtMs < last.endedAtMs)) return;
    this.#blips = [...this.#blips, { id, endedAtMs: nowMs }].slice(-SEVERAL);
  }

  /** The clock may have been set back. */
  followClock(nowMs: number): void {
    this.#passedAtMs = Math.min(this.#passedAtMs, nowMs);
    if ((this.#blips.at(-1)?.endedAtMs ?? nowMs) > nowMs) this.#blips = [];
  }

  #countAlone(nowMs: number): number {
    const failed = this.#alone;
    return failed !== null && nowMs - failed.atMs < MINUTE_MS ? failed.count : 0;
  }
}
