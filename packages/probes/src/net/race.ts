/**
 * Races candidates with staggered starts, as in RFC 8305 section 5. The next starts after a delay,
 * or at once when one fails. The first success wins and cancels the rest. The race is lost when all
 * have failed and no more are expected.
 */
import { type ProbeFailure, type Stage } from '../failure.ts';
import type { Run } from '../run.ts';

/** The minimum from RFC 8305 section 8, to avoid starting all at once. */
const MIN_DELAY_MS = 10;

export interface Candidates<C> {
  /** In order of preference. */
  readonly known: readonly C[];
  /** Candidates that arrive later, if any. Must not reject. */
  readonly later: Promise<readonly C[]> | null;
}

export interface RaceOptions<C, T> extends Candidates<C> {
  readonly stage: Stage;
  /** Delay between starts; shortened so that all candidates start before the deadline. */
  readonly delayMs: number;
  /** Starts a candidate, and returns a function that cancels it. */
  begin(candidate: C, done: (value: T) => void, fail: (failure: ProbeFailure) => void): () => void;
}

export class Race<C, T> {
  /** In the order in which they failed. */
  readonly failed: { readonly candidate: C; readonly failure: ProbeFailure }[] = [];
  /** Started and not yet finished. */
  readonly pending = new Map<C, { readonly since: number; readonly cancel: () => void }>();
  winner: C | null = null;
  private readonly run: Run;
  private readonly options: RaceOptions<C, T>;
  private readonly waiting: C[];
  private expectsMore: boolean;
  private isOver = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(run: Run, options: RaceOptions<C, T>) {
    this.run = run;
    this.options = options;
    this.waiting = [...options.known];
    this.expectsMore = options.later !== null;
  }

  /** The winner's value. Throws the last failure, or the deadline's. */
  async start(): Promise<T> {
    try {
      return await this.run.step<T>(this.options.stage, (done, fail) => {
        void this.options.later?.then((more) => this.join(more, done, fail));
        this.next(done, fail);
      });
    } finally {
      this.isOver = true;
      clearTimeout(this.timer);
      for (const { cancel } of this.pending.values()) cancel();
    }
  }

  private join(more: readonly C[], done: (value: T) => void, fail: (error: unknown) => void): void {
    this.expectsMore = false;
    if (this.isOver) return;
    this.waiting.push(...more);
    if (this.pending.size === 0) this.next(done, fail);
    else if (this.timer === undefined) this.scheduleNext(done, fail);
  }

  private next(done: (value: T) => void, fail: (error: unknown) => void): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const candidate = this.waiting.shift();
    if (candidate === undefined) {
      if (this.pending.size === 0 && !this.expectsMore) fail(this.failed.at(-1)?.failure);
      return;
    }
    this.begin(candidate, done, fail);
    if (this.waiting.length > 0 && !this.isOver) this.scheduleNext(done, fail);
  }

  private scheduleNext(done: (value: T) => void, fail: (error: unknown) => void): void {
    const shareMs = this.run.remainingMs() / (2 * this.waiting.length + 2);
    const delayMs = Math.max(MIN_DELAY_MS, Math.min(this.options.delayMs, shareMs));
    this.timer = setTimeout(() => this.next(done, fail), delayMs);
  }

  private begin(candidate: C, done: (value: T) => void, fail: (error: unknown) => void): void {
    const since = performance.now();
    const cancel = this.options.begin(
      candidate,
      (value) => {
        if (this.isOver || !this.pending.delete(candidate)) return;
        this.isOver = true;
        this.winner = candidate;
        done(value);
      },
      (failure) => {
        if (this.isOver || !this.pending.delete(candidate)) return;
        this.failed.push({ candidate, failure });
        // A local resource is exhausted, so no other candidate would do better.
        if (failure.attribution === 'self') fail(failure);
        else this.next(done, fail);
      },
    );
    this.pending.set(candidate, { since, cancel });
  }
}
