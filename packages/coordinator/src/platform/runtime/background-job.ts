/**
 * The one way in which a coordinator repeats work. A job runs again after a wait, or sooner when it is woken.
 * A run that fails is logged and retried. A job that has stopped can be started again.
 */
import {
  formatTimestamp,
  isTrustMonitorError,
  type FailingJob,
  type JobStatus,
} from '@trustmonitor/protocol';
import { stretchIfStarved } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import { errorText } from './errors.ts';
import { Wakeup } from './wakeup.ts';
import { BEAT_MS, untilBeat } from './tick.ts';
import type { Rest } from './calm.ts';

/** What a run returns to end its job for good. Only another `start` runs it again. */
export const DONE = Number.MAX_SAFE_INTEGER;

/** Longer than a restart of the database or the broker. */
const FAILING_AFTER_MS = 60_000;
const MAX_ERROR_CHARS = 300;
/** Dozens of jobs fail every second while the database is away, which would bury the pages in the log. */
const LOG_AGAIN_MS = 60_000;
/** Nearly all jobs run within this time. */
const TOGETHER_MS = 2 * BEAT_MS;

export interface JobPlan {
  /** What it does, as in `route-alerts`. Unique in a coordinator. */
  readonly name: string;
  /** The log message for a failed run; by default as in "cannot route alerts". */
  readonly failure?: string;
  /** Of that message; `warn` by default. */
  readonly level?: 'debug' | 'warn' | 'error';
  /** The wait after a run, unless the run returns another. */
  readonly everyMs: number;
  /** Follows the usual wait while the job is idle and the coordinator calm. Without it, the job always polls. */
  readonly rest?: Rest;
  /** By default the first run starts at once. */
  readonly firstInMs?: number;
  /** The wait after a failed run; `everyMs` by default. */
  readonly retryMs?: number;
  /** A run starts every `everyMs`, even while an earlier one hangs on a dead connection. */
  readonly mayOverlap?: boolean;
}

/** A number is the wait until the next run in milliseconds, or `DONE`. */
type RunResult = Promise<void> | Promise<number | undefined> | number | undefined;

interface Failure {
  readonly atMs: number;
  readonly failure: string;
  readonly error: string;
}

interface Outcomes {
  succeededAtMs: number | null;
  failed: Failure | null;
  /** Since when every run has failed. */
  failingSinceMs: number | null;
  /** When the next run begins at the latest, or when the current one began. */
  dueAtMs: number | null;
}

/** By the logger, which every job has and no other coordinator shares, so that no job must be listed or wired. */
const started = new WeakMap<Logger, Map<string, Outcomes>>();

/** By the logger too: the last error of an unusable database that a job has logged. */
const loggedForAll = new WeakMap<Logger, Failure>();

/** All jobs meet an unusable database together, and one line says it for all. Notes the failure if it is the first. */
function isLoggedForAll(log: Logger, error: unknown, failed: Failure): boolean {
  if (!isTrustMonitorError(error, 'postgres.unavailable')) return false;
  const last = loggedForAll.get(log);
  if (last?.error === failed.error && Math.abs(failed.atMs - last.atMs) < TOGETHER_MS) return true;
  loggedForAll.set(log, failed);
  return false;
}

export abstract class BackgroundJob<Deps extends { readonly log: Logger }> {
  protected abstract readonly plan: JobPlan;
  protected readonly deps: Deps;
  readonly #wakeup = new Wakeup();
  readonly #outcomes: Outcomes = {
    succeededAtMs: null,
    failed: null,
    failingSinceMs: null,
    dueAtMs: null,
  };
  readonly #overlapping = new Set<Promise<unknown>>();
  #logged: Failure | null = null;
  #isWoken = false;
  #stop = new AbortController();
  #repeating: Promise<void> = Promise.resolve();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  abstract run(): RunResult;

  /** Aborts at `stop`, which would otherwise wait for a slow receiver. */
  get stopSignal(): AbortSignal {
    return this.#stop.signal;
  }

  /** Lets a long run end early. */
  get isStopping(): boolean {
    return this.#stop.signal.aborted;
  }

  /** False while time alone will give it work, so that it must not rest. */
  protected isIdle(): boolean {
    return true;
  }

  start(firstInMs = this.plan.firstInMs ?? 0): void {
    const { log } = this.deps;
    const others = started.get(log) ?? new Map<string, Outcomes>();
    started.set(log, others.set(this.plan.name, this.#outcomes));
    if (this.isStopping) this.#stop = new AbortController();
    this.#repeating = this.#repeat(firstInMs);
  }

  /** Runs now, or again after the current run. */
  wake(): void {
    this.#isWoken = true;
    this.#wakeup.wake();
  }

  /** Resolves after the current run. Another coordinator may take the job over, so it is not listed any more. */
  async stop(): Promise<void> {
    const listed = started.get(this.deps.log);
    // During a reload, the job's successor may run already.
    if (listed?.get(this.plan.name) === this.#outcomes) listed.delete(this.plan.name);
    this.#stop.abort();
    this.#wakeup.wake();
    await this.#repeating;
    await Promise.all(this.#overlapping);
    this.#outcomes.failingSinceMs = null;
  }

  /** Logs an error after which the run goes on, and counts the run as failed. */
  fail(error: unknown, words = this.plan.failure, fields?: object): void {
    const { name, level = 'warn' } = this.plan;
    const failure = words ?? `cannot ${name.replaceAll('-', ' ')}`;
    // PostgreSQL stores neither NUL nor half a surrogate pair in JSON.
    const text = errorText(error)
      .slice(0, MAX_ERROR_CHARS)
      .replace(/[\p{Cc}\p{Cs}]+/gu, ' ');
    const atMs = Date.now();
    const failed = { atMs, failure: failure.replace(/; retrying.*/, ''), error: text };
    if (fields !== undefined || !this.#isLogged(failed)) {
      const { log } = this.deps;
      const isQuiet = level === 'debug' || isLoggedForAll(log, error, failed);
      log[isQuiet ? 'debug' : level](fields ?? { err: error }, failure);
      this.#logged = failed;
    }
    this.#outcomes.failed = failed;
    this.#outcomes.failingSinceMs ??= atMs;
  }

  #isLogged({ atMs, failure, error }: Failure): boolean {
    const last = this.#outcomes.failingSinceMs === null ? null : this.#logged;
    return (
      last?.failure === failure && last.error === error && Math.abs(atMs - last.atMs) < LOG_AGAIN_MS
    );
  }

  async #repeat(firstInMs: number): Promise<void> {
    for (let waitMs = firstInMs, ranAt: number | null = null; waitMs !== DONE;) {
      if (ranAt === null || this.#outcomes.failingSinceMs !== null) await this.#wait(waitMs);
      else await this.#waitAfterSuccess(waitMs, ranAt);
      if (this.isStopping) return;
      this.#isWoken = false;
      ranAt = performance.now();
      this.#outcomes.dueAtMs = Date.now();
      const run = this.#attempt();
      if (this.plan.mayOverlap === true) {
        this.#overlapping.add(run);
        void run.then(() => this.#overlapping.delete(run));
        waitMs = this.plan.everyMs;
      } else waitMs = await run;
    }
    this.#outcomes.dueAtMs = null;
  }

  #wait(ms: number): Promise<void> {
    this.#outcomes.dueAtMs = Date.now() + ms;
    return this.#wakeup.wait(ms);
  }

  /** The rest follows the usual wait, so that changes never make a job run more often. */
  async #waitAfterSuccess(waitMs: number, ranAt: number): Promise<void> {
    const { everyMs, rest } = this.plan;
    if (rest === undefined) return this.#wait(untilBeat(waitMs));
    const { calm, ms: restMs, wakesOn } = rest;
    const restsUntil = Math.floor(performance.now()) + untilBeat(restMs);
    // A starved coordinator would otherwise spend all its time on polls.
    const isPoll = waitMs === everyMs && everyMs < BEAT_MS && restMs >= BEAT_MS;
    await this.#wait(untilBeat(isPoll ? Math.min(stretchIfStarved(waitMs), BEAT_MS) : waitMs));
    const leftMs = restsUntil - Math.floor(performance.now());
    if (leftMs <= 0 || waitMs !== everyMs || this.#isWoken || this.isStopping) return;
    if (
      calm.hasLastedSince(ranAt, wakesOn) &&
      this.isIdle() &&
      this.#outcomes.failingSinceMs === null
    )
      await calm.watch(wakesOn, this.#wait(leftMs), () => this.#wakeup.wake());
  }

  /** Returns the wait until the next run. Never rejects. */
  async #attempt(): Promise<number> {
    const { everyMs, retryMs = everyMs } = this.plan;
    const outcomes = this.#outcomes;
    const before = outcomes.failed;
    let waitMs: unknown;
    try {
      waitMs = await this.run();
    } catch (error) {
      // A stop aborts requests.
      if (!this.isStopping) this.fail(error);
    }
    const hasFailed = outcomes.failed !== before;
    if (!hasFailed) Object.assign(outcomes, { succeededAtMs: Date.now(), failingSinceMs: null });
    if (typeof waitMs === 'number') return waitMs;
    return hasFailed ? retryMs : everyMs;
  }
}

export type PlainJob = BackgroundJob<{ readonly log: Logger }>;

/** For a job that needs no class of its own. */
export function backgroundJob(log: Logger, plan: JobPlan, run: () => RunResult): PlainJob {
  return new (class extends BackgroundJob<{ readonly log: Logger }> {
    protected readonly plan = plan;
    readonly run = run;
  })({ log });
}

/** The jobs that this coordinator runs, by name. */
export function listJobs(log: Logger): JobStatus[] {
  return [...(started.get(log) ?? [])]
    .map(([name, { succeededAtMs, failed, dueAtMs }]) => ({
      name,
      lastSuccessAt: succeededAtMs === null ? null : formatTimestamp(succeededAtMs),
      lastError: failed && { at: formatTimestamp(failed.atMs), message: failed.error },
      dueAt: dueAtMs === null ? null : formatTimestamp(dueAtMs),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Those that have failed in every run for a minute or more. */
export function listFailingJobs(log: Logger): Omit<FailingJob, 'coordinator'>[] {
  return [...(started.get(log) ?? [])].flatMap(([name, { failed, failingSinceMs: sinceMs }]) =>
    failed === null || sinceMs === null || failed.atMs - sinceMs < FAILING_AFTER_MS
      ? []
      : { name, failure: failed.failure, error: failed.error, since: formatTimestamp(sinceMs) },
  );
}
