/**
 * Whether a coordinator may rely on being woken. While it is calm, jobs rest instead of polling (`restMs` in
 * `background-job.ts`), and what still repeats shares one statement (`store/ask-together.ts`).
 *
 *     stirred -- alone, notifications arrive, and nothing has changed for a tick --> calm
 *     calm    -- a change, a peer, a lost listener or a slow database -------------> stirred: resting jobs run
 *
 * Triggers announce the changes of every writer (`store/wake-jobs.sql`). The loop and the API also stir directly, so their
 * pages never depend on a notification. Those of a peer would, so a coordinator with peers is never calm.
 */
import type { Logger } from 'pino';
import { BEAT_MS, TICK_MS } from './tick.ts';

/** For work that only a change causes, or that nobody waits for. */
export const LONG_REST_MS = 600_000;

type Condition = 'alone' | 'listening';

/** All times are monotonic. */
export class Calm {
  /** As of the last renewal of the leases. */
  hasPeers = false;
  readonly #unmet = new Set<Condition>(['alone', 'listening']);
  readonly #resting = new Set<() => void>();
  #stirredAt = -Infinity;
  #stirredUntil = -Infinity;

  get isCalm(): boolean {
    return this.#unmet.size === 0 && performance.now() >= this.#stirredUntil;
  }

  /** For jobs that wait for another job's response to a change, which announces nothing. */
  get hasSettled(): boolean {
    return this.hasLastedSince(performance.now() - BEAT_MS);
  }

  /** Whether what was read at that time still stands. It does for `LONG_REST_MS` at most. */
  hasLastedSince(at: number): boolean {
    return this.isCalm && this.#stirredAt < at && performance.now() - at < LONG_REST_MS;
  }

  note(condition: Condition, isMet: boolean): void {
    if (isMet !== this.#unmet.has(condition)) return;
    if (isMet) this.#unmet.delete(condition);
    else this.#unmet.add(condition);
    this.stir();
  }

  /** A change was committed, so one run of each job finds it. */
  noteChange(): void {
    this.stir(TICK_MS);
  }

  /** Something has changed, or may do so within `forMs`. */
  stir(forMs = BEAT_MS): void {
    this.#stirredAt = performance.now();
    this.#stirredUntil = Math.max(this.#stirredUntil, this.#stirredAt + forMs);
    for (const wake of this.#resting) wake();
  }

  /** Calls `wake` if it is stirred before `rest` has ended. */
  async watch(rest: Promise<void>, wake: () => void): Promise<void> {
    this.#resting.add(wake);
    await rest;
    this.#resting.delete(wake);
  }
}

const calms = new WeakMap<Logger, Calm>();

/** By the logger, which every job has and no other coordinator shares. */
export function calmOf(log: Logger): Calm {
  const calm = calms.get(log) ?? new Calm();
  calms.set(log, calm);
  return calm;
}
