/**
 * Turns results into signed batches on disk: gathered -> sealed -> spooled -> reported.
 *
 * One seal is in progress at a time, because each batch names the one before it:
 *
 *     idle      nothing is due; a timer is set for the next lane
 *       | due
 *     sealing   due results become batches that continue the chain, written to one
 *       |       file; new results accumulate meanwhile, so a slow disk makes batches larger
 *       |\
 *       | \ written: the chain advances, the batches go to the reporter -> idle, or sealing again
 *       | not written (spool or disk full): the results are put back, the chain is unchanged
 *     blocked   until the retry a second later; results over the limit are dropped, and
 *               the agent takes no jobs it could not report on. To the coordinator both are
 *               silence, which is an abstention.
 *
 * A crash while gathering or sealing loses the results and uses no sequence numbers. After that
 * they are in the spool (see spool/spool.ts).
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { errnoOf } from '../errors.ts';
import { limitLog } from '../log-limit.ts';
import type { NewBatch } from '../spool/file.ts';
import type { Spool } from '../spool/spool.ts';
import { sealParcels, type JobResults, type Sealer } from './chain.ts';
import { Gather, paceOf, type GatherLimits } from './gather.ts';
import type { OwnJob } from '../jobs/admit.ts';

export interface AttestOptions extends Omit<Sealer, 'onUnsealable'> {
  readonly spool: Pick<Spool, 'head' | 'keep'>;
  /** Whether another batch of the shard would wait for receipts that are overdue. */
  readonly inBacklog: (shard: number) => boolean;
  /** Whether a batch of the shard that is sealed now could not be sent yet. */
  readonly isWindowFull: (shard: number) => boolean;
  /** Receives spooled batches in chain order. */
  readonly onKept: (batches: readonly NewBatch[]) => void;
  readonly log: Logger;
}

/**
 * 20,000 results are about 30 MB. A batch costs the coordinator several times as much as a result,
 * so routine "still up" results linger to form larger batches, though well below the second that a
 * coordinator waits for them (`SETTLE_MS`). In a backlog, even fewer batches let the coordinator
 * catch up sooner.
 */
const LIMITS: GatherLimits = {
  lingerMs: 25,
  calmLingerMs: 500,
  backlogLingerMs: 1_000,
  batchResults: 250,
  maxResults: 20_000,
};
/**
 * Small batches behind a full window would deliver few results per receipt. Shorter than a decided
 * round waits for its last votes; new failures never wait.
 */
const FULL_WINDOW_LINGER_MS = 200;
const RETRY_MS = 1_000;

export class Attest {
  readonly #options: AttestOptions;
  readonly #sealer: Sealer;
  readonly #gather = new Gather(LIMITS);
  readonly #limited: ReturnType<typeof limitLog>;
  readonly #closing = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #timerDueAt = Infinity;
  #sealing: Promise<void> | null = null;
  #sealsRepeated = false;
  #blocked = false;
  #diskError: string | null = null;

  constructor(options: AttestOptions) {
    this.#options = options;
    this.#limited = limitLog(options.log);
    this.#sealer = {
      ...options,
      onUnsealable: ([first], error) =>
        this.#limited('unsealable', { err: error, round: first?.round }, 'results lost', 'error'),
    };
  }

  /** True while the spool cannot be written. */
  get blocked(): boolean {
    return this.#blocked;
  }

  /** Whether results of repeated jobs are not in the spool yet. */
  get hasRepeated(): boolean {
    return this.#gather.hasRepeated || (this.#sealing !== null && this.#sealsRepeated);
  }

  /** Why the disk refuses the spool's writes, such as `EDQUOT`; null if it does not. */
  get diskError(): string | null {
    return this.#blocked ? this.#diskError : null;
  }

  /** Adds a job's results, in attempt order. They may be held `until` then (see `heldUntil`). */
  add(
    job: Pick<OwnJob, 'shard' | 'phase' | 'isRepeated' | 'holdMs'>,
    results: JobResults,
    until = -Infinity,
  ): void {
    if (results.length === 0) return;
    const now = performance.now();
    const pace = paceOf(job, this.#options.inBacklog(job.shard), until > now);
    const sendableAt = this.#options.isWindowFull(job.shard) ? now + FULL_WINDOW_LINGER_MS : now;
    const heldUntil = Math.max(until, sendableAt);
    if (this.#gather.add(job.shard, results, now, pace, heldUntil)) this.#schedule();
    else this.#limited('full', {}, 'result buffer is full; dropping results', 'error');
  }

  /** Sends the round's result without waiting for a batch to share. */
  endHold(round: string): void {
    this.#gather.endHold(round, performance.now());
    this.#schedule();
  }

  /** Seals all pending results. Resolves when they are spooled, or a write has failed. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#sealing;
    while (this.#gather.size > 0 && (await this.#sealOnce(Infinity)));
  }

  #schedule(): void {
    if (this.#sealing !== null || this.#closing.signal.aborted) return;
    const dueAt = this.#gather.nextDueAt();
    if (dueAt >= this.#timerDueAt) return;
    clearTimeout(this.#timer);
    this.#timerDueAt = dueAt;
    const waitMs = dueAt - performance.now();
    if (waitMs <= 0) this.#start();
    else this.#timer = setTimeout(() => this.#start(), waitMs);
  }

  #start(): void {
    this.#timerDueAt = Infinity;
    if (this.#closing.signal.aborted) return;
    this.#sealing = this.#sealDue().finally(() => {
      this.#sealing = null;
      this.#schedule();
    });
  }

  async #sealDue(): Promise<void> {
    if (await this.#sealOnce(performance.now())) return;
    await sleep(RETRY_MS, undefined, { signal: this.#closing.signal }).catch(() => undefined);
  }

  /** False, with all state unchanged, if the batches could not be spooled. */
  async #sealOnce(now: number): Promise<boolean> {
    const { spool, onKept } = this.#options;
    const parcels = this.#gather.takeDue(now);
    this.#sealsRepeated = parcels.some(({ isRepeated }) => isRepeated);
    const batches = sealParcels(parcels, spool.head, this.#sealer);
    if (batches.length === 0) return true;
    try {
      await spool.keep(batches);
    } catch (error) {
      this.#gather.putBack(parcels);
      this.#blocked = true;
      this.#diskError = (error instanceof Error ? errnoOf(error.cause) : null) ?? null;
      this.#limited('blocked', { err: error, waiting: this.#gather.size }, 'results wait', 'error');
      return false;
    }
    if (this.#blocked) this.#options.log.info('the spool is writable again');
    this.#blocked = false;
    onKept(batches);
    return true;
  }
}
