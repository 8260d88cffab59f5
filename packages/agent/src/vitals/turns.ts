/**
 * How much of a probe's time may be this process's own delay.
 *
 * In each turn, the event loop polls its sockets and then runs their callbacks. A probe reads its meter whenever it
 * sends or receives, and the meter returns the most that the process can have added since the last reading:
 *
 *     the poll slept          the answer woke it, and then waited for a core and for other probes' callbacks
 *     the poll did not sleep  the answer came at any time since the poll before
 *     the poll overslept      the process was suspended, and the answer came at any time in that poll
 *
 * The probe's own short work, such as a handshake's arithmetic, is part of any client's time and no delay.
 */
import type { DelayMeter } from '@trustmonitor/probes';
import { readCoreWaitMs } from './core-wait.ts';

/** A timer may fire this late on an idle machine. */
const TIMER_SLACK_MS = 2;
/** Longer work in one piece is not a request's: it is garbage collection, loading code, or another task. */
const LONG_WORK_MS = 5;
/** The wait for a core is read at most this often. The next reading has what was missed. */
const CORE_WAIT_EVERY_MS = 0.2;

/** The process's running totals at one moment, in milliseconds. */
interface Reading {
  readonly at: number;
  /** In polls that found nothing at once. */
  readonly sleptMs: number;
  readonly coreWaitMs: number;
}

interface Boundary {
  readonly began: Reading;
  /** The total of waits for a core and of long work, over all earlier turns. */
  readonly hinderedMs: number;
}

interface Turn extends Boundary {
  /** The longest that an answer can have waited when this turn began. */
  readonly carriedMs: number;
  next: Boundary | null;
}

export class Turns {
  readonly #timerDueAt: () => number;
  #turn: Turn;
  #immediate: NodeJS.Immediate | undefined;
  #coreWait = { at: -Infinity, ms: 0 };
  /** The latest reading of any meter. */
  #latest: Reading | null = null;

  /** `timerDueAt` is that of a repeating timer, which ends every poll of a process that runs. */
  constructor(timerDueAt: () => number) {
    this.#timerDueAt = timerDueAt;
    this.#turn = { began: this.#read(), hinderedMs: 0, carriedMs: 0, next: null };
  }

  watch(): void {
    if (this.#immediate === undefined) this.#beginTurn(this.#read(), 0, 0);
  }

  rest(): void {
    clearImmediate(this.#immediate);
    this.#immediate = undefined;
  }

  startMeter(): DelayMeter {
    let [last, turn] = [this.#read(), this.#turn];
    this.#latest = last;
    return (isHandshake) => {
      const now = this.#read();
      const delayMs = Math.min(now.at - last.at, this.#delayMs(last, turn, now, isHandshake));
      [last, turn] = [now, this.#turn];
      this.#latest = now;
      return Math.max(0, delayMs);
    };
  }

  #delayMs(last: Reading, lastTurn: Turn, now: Reading, isHandshake: boolean): number {
    const { began, carriedMs, hinderedMs } = this.#turn;
    const { next } = lastTurn;
    if (next === null) return this.#delayInTurnMs(last, last, now, isHandshake);
    // The request may have left only after a wait for a core.
    const sendingMs = next.began.coreWaitMs - last.coreWaitMs;
    const unseenMs = isHandshake ? hinderedMs - next.hinderedMs : 0;
    const unreadMs =
      now.sleptMs === began.sleptMs
        ? now.at - began.at + carriedMs
        : this.#delayInTurnMs(began, last, now, isHandshake);
    return sendingMs + unseenMs + unreadMs;
  }

  #delayInTurnMs(from: Reading, last: Reading, now: Reading, isHandshake: boolean): number {
    const workMs = now.at - from.at - (now.sleptMs - from.sleptMs);
    const isShared = this.#latest !== last && this.#latest?.sleptMs === now.sleptMs;
    const isLong = workMs > LONG_WORK_MS && !(isHandshake && now.sleptMs > from.sleptMs);
    return isShared || isLong || this.#hasOverslept(from, now)
      ? this.#awakeMs(from, now)
      : now.coreWaitMs - from.coreWaitMs;
  }

  /** The time between two readings of one turn, less what the process surely spent listening. */
  #awakeMs(from: Reading, to: Reading): number {
    return to.at - from.at - (this.#hasOverslept(from, to) ? 0 : listenedMs(from, to));
  }

  #hasOverslept(from: Reading, to: Reading): boolean {
    const ms = listenedMs(from, to);
    return ms > 0 && from.at + ms > this.#timerDueAt() + TIMER_SLACK_MS;
  }

  #read(): Reading {
    const at = performance.now();
    if (at - this.#coreWait.at > CORE_WAIT_EVERY_MS) this.#coreWait = { at, ms: readCoreWaitMs() };
    return { at, sleptMs: performance.nodeTiming.idleTime, coreWaitMs: this.#coreWait.ms };
  }

  #beginTurn(began: Reading, carriedMs: number, addedMs: number): void {
    const hinderedMs = this.#turn.hinderedMs + addedMs;
    this.#turn.next = { began, hinderedMs };
    this.#turn = { began, hinderedMs, carriedMs, next: null };
    // Without a reference, it runs at the end of each turn and lets the poll wait.
    this.#immediate = setImmediate(this.#endTurn).unref();
  }

  readonly #endTurn = (): void => {
    const [{ began }, now] = [this.#turn, this.#read()];
    const awakeMs = this.#awakeMs(began, now);
    const addedMs = awakeMs > LONG_WORK_MS ? awakeMs : now.coreWaitMs - began.coreWaitMs;
    this.#beginTurn(now, awakeMs, addedMs);
  };
}

const listenedMs = (from: Reading, to: Reading): number =>
  Math.max(0, to.sleptMs - from.sleptMs - (to.coreWaitMs - from.coreWaitMs));
