/**
 * Investigates the cause of a failure after its vote has been sent:
 *
 *     vote -> planned -> investigating -> reported, and kept for the next vote
 *                |
 *                v  (queue full)
 *             skipped
 *
 * The immediate report reaches the incident; the next vote makes the findings part of the evidence.
 * In a mass outage only a few targets are investigated. Monitors with the same failure at the same
 * target share one investigation.
 */
import { investigate, planFor, type Attempt, type Guard, type Plan } from '@trustmonitor/probes';
import type { Finding, Result } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { AdmittedJob } from '../jobs/admit.ts';
import { createQueue, type WorkQueue } from '../jobs/queue.ts';
import { findingsResult, type Reporter } from './results.ts';

const LIMITS = { concurrency: 2, capacity: 8 };
/** Minimum time between investigations of the same failure at a target. */
const COOLDOWN_MS = 60_000;
/** How long findings are attached to the monitor's later votes. */
const CACHE_MS = 120_000;
/** An attempt number above those of a job's attempts and clues. */
const ATTEMPT = 16;

export interface InvestigationsOptions {
  readonly guard: Guard;
  readonly reporter: Reporter;
  readonly onFound: (job: AdmittedJob, results: readonly Result[]) => void;
  readonly log: Logger;
  readonly find?: typeof investigate;
}

interface Waiter {
  readonly job: AdmittedJob;
  readonly vote: Result;
}

interface Case {
  readonly attempt: Attempt;
  readonly plan: Plan;
  readonly untilMs: number;
  /** Jobs waiting for the findings, which are null until the investigation ends. */
  readonly waiters: Waiter[];
  findings: readonly Finding[] | null;
}

interface Cached {
  readonly findings: readonly Finding[];
  readonly untilMs: number;
}

export class Investigations {
  readonly #options: InvestigationsOptions;
  readonly #queue: WorkQueue<Case>;
  readonly #closing = new AbortController();
  /** By target and failure. */
  readonly #cases = new Map<string, Case>();
  readonly #cache = new Map<string, Cached>();

  constructor(options: InvestigationsOptions) {
    this.#options = options;
    this.#queue = createQueue<Case>(
      LIMITS,
      (one) => this.#investigate(one),
      ({ plan }, error) =>
        options.log.warn({ err: error, host: plan.host }, 'investigation failed'),
    );
  }

  /** Returns at once. Does nothing if the agent abstained as unhealthy. */
  begin(job: AdmittedJob, attempt: Attempt | undefined, vote: Result | undefined): void {
    if (job.investigate !== true || attempt === undefined || vote?.outcome !== attempt.outcome)
      return;
    const plan = planFor(job.check.definition, attempt, job.tracePath === true);
    if (plan === null) return;
    const now = performance.now();
    dropExpired(this.#cases);
    const key = `${plan.host} ${plan.port} ${attempt.failure?.class ?? 'up'}`;
    const known = this.#cases.get(key);
    if (known === undefined) {
      const waiters = [{ job, vote }];
      const opened = { attempt, plan, untilMs: now + COOLDOWN_MS, waiters, findings: null };
      if (this.#queue.offer(opened)) this.#cases.set(key, opened);
    } else {
      known.waiters.push({ job, vote });
      // After the vote, which the caller is about to report.
      setImmediate(() => this.#report(known));
    }
  }

  /** Findings for the monitor's current outage. A job that requests an investigation resets them. */
  of({ monitor, investigate: isFirst }: AdmittedJob): readonly Finding[] {
    if (isFirst === true) this.#cache.delete(monitor);
    const cached = this.#cache.get(monitor);
    return cached === undefined || cached.untilMs < performance.now() ? [] : cached.findings;
  }

  async close(): Promise<void> {
    this.#queue.close();
    this.#closing.abort();
    await this.#queue.idle();
  }

  async #investigate(one: Case): Promise<void> {
    const { guard, find = investigate } = this.#options;
    const { signal } = this.#closing;
    one.findings = await find(one.plan, one.attempt, { guard, signal });
    dropExpired(this.#cache);
    this.#report(one);
  }

  #report({ findings, waiters }: Case): void {
    if (findings === null || this.#closing.signal.aborted) return;
    const { reporter, onFound } = this.#options;
    for (const { job, vote } of waiters.splice(0)) {
      const place = { attempt: ATTEMPT, selfCheck: vote.selfCheck };
      const result = findingsResult(job, findings, place, reporter);
      if (result === null) continue;
      const untilMs = performance.now() + CACHE_MS;
      if (vote.outcome === 'down') this.#cache.set(job.monitor, { findings, untilMs });
      onFound(job, [result]);
    }
  }
}

function dropExpired(entries: Map<string, { readonly untilMs: number }>): void {
  const now = performance.now();
  for (const [key, { untilMs }] of entries) if (untilMs <= now) entries.delete(key);
}
