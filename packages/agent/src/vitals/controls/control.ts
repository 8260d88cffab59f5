/**
 * A control shows that a failure was not the agent's: something else has answered over the same way since.
 *
 *     working -- nothing answers, and one of those that were asked has a say --> failing
 *     failing -- a retest is answered, or a check succeeds --------------------> working
 *
 * Failures share one run of the control, and runs keep a distance, so a wide outage costs few requests.
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

/** Something that was asked, and did not answer. */
export interface Miss {
  readonly detail: string;
}

export interface Report {
  /** `untested`: nothing answered, but nothing that was asked has a say. */
  readonly state: 'ok' | 'failed' | 'untested';
  readonly detail: string;
}

/** Null if anything answered. Never rejects. */
export type Ask<M extends Miss> = () => Promise<readonly M[] | null>;

interface Run<M> {
  readonly beganAt: number;
  readonly misses: Promise<readonly M[] | null>;
}

const PASSED: Report = { state: 'ok', detail: '' };
export const UNTESTED: Report = { state: 'untested', detail: '' };

/** A live control answers in milliseconds; a vote has seconds. */
export const TIMEOUT_MS = 2_000;
const RUNS_APART_MS = 500;
/** An answer from before a probe's last second says nothing about its end. */
const FRESH_MS = 1_000;
const RETEST_MS = 5_000;
/** A fault that no check runs into has lost its monitors, and is no longer tested. */
const FORGET_AFTER_MS = 3_600_000;

/** Gives one question to a control its time. The signal also aborts at its end, which closes what is still open. */
export async function inTime<T>(ask: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  const timer = setTimeout(() => closing.abort(), TIMEOUT_MS);
  try {
    return await ask(closing.signal);
  } finally {
    clearTimeout(timer);
    closing.abort();
  }
}

/** Null as soon as one has answered, so that a silent one delays no vote. */
export function awaitAnyAnswer<M>(
  asked: readonly Promise<readonly M[] | null>[],
): Promise<readonly M[] | null> {
  return new Promise((resolve) => {
    for (const one of asked) void one.then((misses) => misses === null && resolve(null));
    void Promise.all(asked).then((all) => resolve(all.flatMap((misses) => misses ?? [])));
  });
}

export const describeMisses = (misses: readonly Miss[]): string =>
  [...new Set(misses.map(({ detail }) => detail))].toSorted().join('; ');

/** All times are those of `performance.now()`. */
export class Control<M extends Miss> {
  readonly #ask: Ask<M>;
  #run: Run<M> | null = null;
  #isRunning = false;
  #endedAt = -Infinity;
  /** When the latest request began that was answered. */
  #answeredAt = -Infinity;
  /** The latest run in which something was asked, and nothing answered. */
  #unanswered: { beganAt: number; misses: readonly M[] } = { beganAt: -Infinity, misses: [] };
  #recovery = { at: -Infinity, detail: '' };
  #failing: { readonly since: number; misses: readonly M[]; metAt: number } | null = null;
  #latest = UNTESTED;

  constructor(ask: Ask<M>) {
    this.#ask = ask;
  }

  /** Why it is failing, or null. */
  get fault(): string | null {
    return this.#failing && describeMisses(this.#failing.misses);
  }

  /** Of the last run, also if that cost no vote. */
  get latest(): Report {
    return this.#latest;
  }

  /** Takes the success of a request that began at `beganAt`. */
  noteAnswer(beganAt: number): void {
    this.#answeredAt = Math.max(this.#answeredAt, beganAt);
    if (this.#failing !== null && beganAt < this.#failing.since) return;
    if (this.#failing !== null)
      this.#recovery = { at: performance.now(), detail: describeMisses(this.#failing.misses) };
    this.#failing = null;
    this.#latest = PASSED;
  }

  /** Whether the way worked for a probe that has just failed. `hasSay` picks the misses that can show that it did not. */
  async judge(probeBeganAt: number, hasSay: (miss: M) => boolean): Promise<Report> {
    const since = Math.max(probeBeganAt, performance.now() - FRESH_MS);
    // Behind a black hole, waiting for another run would make the vote miss its round.
    const { beganAt, misses: missed } = this.#unanswered;
    if (this.#failing === null && beganAt > this.#answeredAt && !missed.some(hasSay)) {
      if (!this.#isRunning) void this.test(since);
      return UNTESTED;
    }
    const misses =
      this.#failing === null && this.#answeredAt < since ? await this.test(since) : null;
    const now = performance.now();
    if (misses !== null && this.#failing === null && this.#answeredAt < since) {
      if (!misses.some(hasSay)) return UNTESTED;
      this.#failing = { since: this.#run?.beganAt ?? now, misses, metAt: now };
    }
    if (this.#failing !== null) {
      this.#failing.metAt = now;
      return { state: 'failed', detail: describeMisses(this.#failing.misses) };
    }
    const { at, detail } = this.#recovery;
    if (probeBeganAt >= at) return PASSED;
    return { state: 'failed', detail: `not yet when the probe began: ${detail}` };
  }

  /** The outcome of a run that began at `since` or later. */
  async test(since = performance.now(), ask = this.#ask): Promise<readonly M[] | null> {
    for (let run = this.#run; run !== null; run = this.#run) {
      if (run.beganAt >= since) return run.misses;
      const misses = await run.misses;
      // A run that was still unanswered at `since` is as good as a later one.
      if (misses !== null && misses.length > 0 && this.#endedAt >= since) return misses;
      const waitMs = run.beganAt + RUNS_APART_MS - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      if (this.#run === run) break;
    }
    return this.#start(ask);
  }

  /** Starts a run in the background if it is failing, and the last one began `afterMs` ago. */
  retest(afterMs = RETEST_MS): void {
    const now = performance.now();
    if (this.#failing !== null && now - this.#failing.metAt > FORGET_AFTER_MS) this.#failing = null;
    if (this.#failing === null || this.#isRunning) return;
    if (now - (this.#run?.beganAt ?? -Infinity) >= afterMs) void this.#start(this.#ask);
  }

  #start(ask: Ask<M>): Promise<readonly M[] | null> {
    const beganAt = performance.now();
    this.#isRunning = true;
    const misses = ask().then((found) => {
      this.#isRunning = false;
      this.#endedAt = performance.now();
      if (found === null) this.noteAnswer(beganAt);
      else if (found.length > 0) {
        this.#unanswered = { beganAt, misses: found };
        this.#latest = { state: 'failed', detail: describeMisses(found) };
        if (this.#failing !== null) this.#failing.misses = found;
      }
      return found;
    });
    this.#run = { beganAt, misses };
    return misses;
  }
}
