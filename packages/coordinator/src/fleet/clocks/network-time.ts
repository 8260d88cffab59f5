/** This coordinator's reading of the network's time, and how much of it is not confirmed. */
import { DAY_MS } from '@trustmonitor/protocol';
import { SteadyClock, clocksAgree, holdMs, machineClocks } from '@trustmonitor/timeouts';
import type { DatabaseTime } from '../../platform/store/network-time.ts';
import type { StoredAnchor } from './anchors-table.ts';
import type { Move } from './judge.ts';

/** A shorter gap is an ordinary downtime, and is confirmed within a day. */
export const SUSPECT_GAP_MS = 24 * DAY_MS;

export class NetworkTime implements DatabaseTime {
  isDatabaseOff = false;
  /** Whether the start found a time other than the one that was stored last. */
  hasSkipped = false;
  readonly #steady: SteadyClock;
  #isResumed = false;
  #unconfirmedMs = 0;
  #heldMs = 0;

  constructor(machine = machineClocks) {
    this.#steady = new SteadyClock(machine);
  }

  readonly clock = (): number => this.#steady.now();
  readonly settled = (): number => this.#steady.now() - this.#unconfirmedMs;
  /** Whether so much time was skipped without proof that the date may be wrong on every machine. */
  readonly isDateDoubtful = (): boolean => this.#unconfirmedMs >= SUSPECT_GAP_MS;

  get stepMs(): number {
    return this.#steady.stepMs;
  }

  get unconfirmedMs(): number {
    return this.#unconfirmedMs;
  }

  /**
   * Continues from stored anchors, the newest first; once in a process. On the same boot they give
   * the time. After another, the system clock does, unless it is before the settled time.
   *
   * `confirmedDate`: the operator's word that today is this day, in UTC.
   */
  resume(anchors: readonly StoredAnchor[], confirmedDate: string | null): void {
    const [newest] = anchors;
    if (this.#isResumed || newest === undefined) return;
    this.#isResumed = true;
    const wallMs = this.clock() + this.stepMs;
    if (new Date(wallMs).toISOString().slice(0, 10) === confirmedDate) return;
    this.#unconfirmedMs = newest.unconfirmedMs;
    this.#heldMs = newest.heldMs;
    const reckonedMs = anchors.map((one) => this.#steady.reckon(one)).find((at) => at !== null);
    const isTooEarly = wallMs < newest.atMs - newest.unconfirmedMs;
    const knownMs = reckonedMs ?? newest.atMs;
    const atMs = reckonedMs ?? (isTooEarly ? newest.atMs : wallMs);
    if (!clocksAgree(atMs, wallMs)) this.#steady.set(atMs);
    if (!clocksAgree(atMs, knownMs)) this.#skip(atMs - knownMs);
    this.hasSkipped = !clocksAgree(atMs, newest.atMs);
  }

  /** Call only while nothing is scheduled by the clock. */
  move({ byMs, isConfirmed }: Move): void {
    this.#isResumed = true;
    this.#steady.set(this.clock() + byMs);
    if (!isConfirmed || byMs < 0) this.#skip(byMs);
  }

  /** Counts real time in which most agents agreed with the clock. Enough of it confirms all jumps. */
  hold(passedMs: number): void {
    if (this.#unconfirmedMs === 0) return;
    this.#heldMs += passedMs;
    if (this.#heldMs >= holdMs(this.#unconfirmedMs)) this.#skip(-this.#unconfirmedMs);
  }

  anchor(): StoredAnchor {
    const { stepMs, unconfirmedMs } = this;
    return { ...this.#steady.anchor(), stepMs, unconfirmedMs, heldMs: Math.round(this.#heldMs) };
  }

  #skip(byMs: number): void {
    const leftMs = Math.max(0, Math.round(this.#unconfirmedMs + byMs));
    this.#unconfirmedMs = clocksAgree(leftMs, 0) ? 0 : leftMs;
    if (this.#unconfirmedMs === 0) this.#heldMs = 0;
  }
}
