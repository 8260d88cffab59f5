/**
 * Tests all the time whether an outage would be notified (`stages.ts`), on every coordinator.
 *
 *     starting -- a run passes ----------------------------> watching
 *     starting -- none passes for `startMs` ---------------> failing
 *     watching -- runs fail for `failMs` ------------------> failing
 *     failing  -- a run passes ----------------------------> watching   notify the gap (`gaps.ts`)
 *     failing  -- inside this process, for `restartMs` ----> stuck      the watchdog restarts it
 *
 * A run that fails only to sign, or by overload, is failing too. But outages are notified, so it leaves no gap.
 *
 * A restart does not bring back a database, broker or agent, and it would lose the channels that are
 * notified directly. So only the schedule and the outbox can be stuck.
 */
import type { Span } from '@trustmonitor/evidence';
import type { Shortage } from '@trustmonitor/protocol';
import { finishesWithin, stretchIfStarved } from '@trustmonitor/timeouts';
import type { Decisions } from '../../../core/rounds/decisions.ts';
import { recordWatching } from './gaps.ts';
import { updateGapReason } from './self-check-table.ts';
import { Stages, type Failure, type StageDeps } from './stages.ts';
import { BackgroundJob, type JobPlan } from '../../../platform/runtime/background-job.ts';
import type { TimeDoubts } from '../../../platform/runtime/clock.ts';

export const SELF_CHECK_TIMES = {
  /** Between runs that pass. */
  everyMs: 30_000,
  /** Between runs that fail, and between the records that verdicts go on. */
  tickMs: 5_000,
  stageMs: 7_000,
  failMs: 20_000,
  startMs: 60_000,
  /** The guarantee: a longer time without watching is notified. */
  gapMs: 60_000,
  restartMs: 120_000,
};
export type SelfCheckTimes = typeof SELF_CHECK_TIMES;

/** A shutdown waits this long to store its reason. */
const STOP_MS = 1_000;

export interface SelfCheckDeps extends StageDeps {
  readonly apiUrl: string;
  readonly time: TimeDoubts;
  readonly shortages: { readonly current: readonly Shortage[] };
  /** When checks and alerts went on without the database. */
  readonly inMemory: readonly Span[];
  /** Of this coordinator and the agents. */
  readonly countFullDisks: () => number;
}

export class SelfCheck extends BackgroundJob<SelfCheckDeps> {
  protected readonly plan: JobPlan;
  readonly #times: SelfCheckTimes;
  readonly #stages: Stages;
  /** All times are monotonic. */
  #startedAt = performance.now();
  #passedAt: number | null = null;
  #failure: (Failure & { readonly since: number }) | null = null;
  /** Since when the same stage has failed. */
  #stageSince = 0;
  /** The first confirmed failure since watching was last recorded. */
  #cause: Pick<Failure, 'stage' | 'detail'> | null = null;
  #fullDisks = 0;
  #hasNewVerdict = false;
  /** Called once, when the first run passes. */
  onFirstPass: () => void = () => undefined;

  constructor(deps: SelfCheckDeps, times: SelfCheckTimes) {
    super(deps);
    this.plan = { name: 'run-self-check', everyMs: times.tickMs };
    this.#times = times;
    this.#stages = new Stages(deps, times.stageMs);
  }

  get isStarting(): boolean {
    return this.#passedAt === null && performance.now() - this.#startedAt < this.#times.startMs;
  }

  /** Why an outage would not be notified now, or null. */
  get failing(): string | null {
    const { failMs, restartMs } = this.#times;
    const now = performance.now();
    if (this.isStarting) return null;
    if (this.#failure !== null) {
      return now - this.#failure.since < failMs ? null : this.#explain(this.#failure);
    }
    const isSilent = now - (this.#passedAt ?? this.#startedAt) > stretchIfStarved(restartMs);
    return isSilent ? 'the self-check does not run' : null;
  }

  get health(): { readonly ok: boolean; readonly detail: string } {
    const { failing } = this;
    if (failing !== null) return { ok: false, detail: `${this.#effect}: ${failing}` };
    if (this.#passedAt === null) return { ok: true, detail: 'starting' };
    const seconds = Math.round((performance.now() - this.#passedAt) / 1_000);
    return { ok: true, detail: `the self-check passed ${seconds}s ago` };
  }

  get #effect(): string {
    const { inMemory, clock } = this.deps;
    if (this.isOnlyUnsigned) return 'incidents get no evidence';
    if (this.isOverloaded) return 'notifications are late';
    const isInMemory = clock() - (inMemory.at(-1)?.toMs ?? 0) < 2 * this.#times.tickMs;
    return isInMemory ? 'outages are notified but not recorded' : 'outages go unnoticed';
  }

  /** Whether only a restart can help. */
  get isStuck(): boolean {
    const stage = this.#failure?.stage;
    const isOurs = stage === 'schedule' || (stage === 'outbox' && !this.isOverloaded);
    return isOurs && performance.now() - this.#stageSince > stretchIfStarved(this.#times.restartMs);
  }

  /** Whether the database refuses writes, even if it answers reads. */
  get isDatabaseAway(): boolean {
    return this.#failure?.stage === 'database';
  }

  get isUnrouted(): boolean {
    return this.#failure?.stage === 'router';
  }

  get isOnlyUnsigned(): boolean {
    return this.#failure?.stage === 'signing';
  }

  get isOverloaded(): boolean {
    return this.#failure?.isOverload === true;
  }

  /** Whether the last run did not get through, even if that is not confirmed yet. */
  get isBlocked(): boolean {
    return this.#failure !== null && !this.isOnlyUnsigned && !this.isOverloaded;
  }

  override start(): void {
    this.#startedAt = performance.now();
    super.start(this.#times.tickMs);
  }

  override async stop(): Promise<void> {
    this.#stages.stop();
    const stored = async (): Promise<void> => {
      if (this.#passedAt !== null && this.#failure === null) await this.#record();
      await updateGapReason(this.deps.database, 'the coordinator was stopped');
    };
    const ended = Promise.allSettled([super.stop(), stored()]);
    await finishesWithin(STOP_MS, ended);
  }

  noteCommitted({ results, rounds }: Pick<Decisions, 'results' | 'rounds'>): void {
    this.#stages.noteCommitted(results);
    this.#hasNewVerdict ||= rounds.some(({ effect }) => effect.round.verdict !== 'unknown');
  }

  async run(): Promise<void> {
    if (this.deps.time.isAboutToMove()) return;
    const isFresh = performance.now() - (this.#passedAt ?? -Infinity) < this.#times.everyMs;
    const fullDisks = this.deps.countFullDisks();
    const isDue = !isFresh || this.#failure !== null || fullDisks > this.#fullDisks;
    this.#fullDisks = fullDisks;
    const failure = isDue ? await this.#stages.run() : null;
    if (this.isStopping) return;
    const hasNewVerdict = this.#hasNewVerdict;
    this.#hasNewVerdict = false;
    if (failure !== null) await this.#fail(failure, hasNewVerdict);
    else if (isDue) await this.#pass();
    else if (hasNewVerdict) await this.#record();
  }

  async #pass(): Promise<void> {
    await this.#record();
    if (this.failing !== null) this.deps.log.info('the self-check passes again');
    if (this.#passedAt === null && !this.isStopping) this.onFirstPass();
    this.#passedAt = performance.now();
    this.#failure = null;
  }

  async #fail(failure: Failure, hasNewVerdict: boolean): Promise<void> {
    const { database, log } = this.deps;
    const now = performance.now();
    // An overloaded loop is late but gives verdicts, and a restart would make it later.
    const isLate = failure.stage === 'schedule' && hasNewVerdict;
    if (failure.stage !== this.#failure?.stage || isLate || this.isOverloaded)
      this.#stageSince = now;
    const isSameEffect = this.isOnlyUnsigned === (failure.stage === 'signing');
    this.#failure = { ...failure, since: (isSameEffect ? this.#failure?.since : null) ?? now };
    if (!this.isBlocked) return this.#record();
    const { failing } = this;
    if (failing === null) return;
    if (this.#cause === null) log.error(failure, 'the self-check fails');
    this.#cause ??= { stage: failure.stage, detail: failing };
    const stored = updateGapReason(database, this.#cause.detail).catch(() => undefined);
    await finishesWithin(this.#times.stageMs, stored);
  }

  /** A failed write is repeated by the next tick. */
  async #record(): Promise<void> {
    const { database, clock, apiUrl, inMemory, time, log } = this.deps;
    if (time.isAboutToMove()) return;
    const now = {
      nowMs: clock(),
      gapMs: this.#times.gapMs,
      failure: this.#cause?.detail ?? null,
      apiUrl,
    };
    const lackedOnlyVerdicts = this.#cause?.stage === 'verdicts';
    const recorded = recordWatching(database, { ...now, lackedOnlyVerdicts, inMemory, time }).then(
      (gap) => {
        this.#cause = null;
        if (gap === null) return;
        log.warn({ since: gap.since, reason: gap.reason }, gap.summary);
      },
      (error: unknown) => log.warn({ err: error }, 'cannot store that monitoring works'),
    );
    await finishesWithin(this.#times.stageMs, recorded);
  }

  #explain({ stage, detail }: Failure): string {
    const full = this.deps.shortages.current.find(({ kind }) => kind === 'disk');
    return full === undefined || stage === 'broker' ? detail : `${detail}; ${full.detail}`;
  }
}
