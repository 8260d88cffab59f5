/** Sends spooled batches to the coordinator until each has a receipt. */
import { compress, onReceipt, sendBatch, type Bus } from '@trustmonitor/bus';
import type { Receipt } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import { limitLog } from '../log-limit.ts';
import type { NewBatch } from '../spool/file.ts';
import type { KeptBatch, Spool } from '../spool/spool.ts';
import { Lane, type Outgoing, type Sent } from './lane.ts';

export interface ReportOptions {
  readonly bus: Bus;
  readonly agent: string;
  readonly spool: Spool;
  /**
   * Called for each committed batch, which stays in the spool until it is `proven`. Null if the
   * agent is not a witness: batches are then removed at once.
   */
  readonly onCommitted: ((batch: KeptBatch, message: Uint8Array) => void) | null;
  readonly log: Logger;
}

/**
 * In-flight batches per shard. With receipts after 100 ms (the p99 target), 8 carry 80 batches a
 * second, twice what a 25 ms linger can produce.
 */
const WINDOW = 8;
/** Repeated results have a narrow lane of their own, so that a live vote waits for them neither here nor in a commit. */
const REPEATED = { lane: -1, window: 2 };
const MIN_BACKOFF_MS = 2_000;
const MAX_BACKOFF_MS = 15_000;
const SWEEP_MS = 250;
/** A smaller batch gains little, and may be a failure that every coordinator must read at once. */
const COMPRESS_FROM_BYTES = 8_192;
/** Committed batches kept until their inclusion is proven: a few minutes' worth on a busy agent. */
const MAX_UNPROVEN = 4_096;
/** Their maximum share of the spool: undelivered batches need the room. */
const UNPROVEN_SHARE = 0.25;
/** Keeps agents that lost the coordinator together from retrying together. */
const JITTER = 0.75 + Math.random() / 2;

export class Report {
  readonly #options: ReportOptions;
  readonly #lanes = new Map<number, Lane>();
  readonly #limited: ReturnType<typeof limitLog>;
  readonly #subscription: { unsubscribe(): void };
  /** Runs while a batch lacks its receipt. */
  #sweep: NodeJS.Timeout | undefined;
  #isStopped = false;
  readonly #onDrained: (() => void)[] = [];
  /** Committed batches without an inclusion proof, by digest, oldest first. */
  readonly #unproven = new Map<string, KeptBatch>();

  /** Subscribes to receipts, and sends the batches left by the previous run. */
  constructor(options: ReportOptions) {
    this.#options = options;
    this.#limited = limitLog(options.log);
    this.#subscription = onReceipt(
      options.bus,
      options.agent,
      (receipt) => this.#receipted(receipt),
      (subject, error) =>
        this.#limited('malformed', { subject, reason: error.message }, 'receipt is malformed'),
    );
    for (const batch of options.spool.unsettled()) this.#push({ batch, message: null });
  }

  /** Batches without a receipt. */
  get waiting(): number {
    let count = 0;
    for (const lane of this.#lanes.values()) count += lane.size;
    return count;
  }

  /** Whether another batch of the shard would wait for receipts that are overdue. */
  inBacklog(shard: number): boolean {
    return this.#lanes.get(shard)?.isBehind(performance.now()) ?? false;
  }

  get hasRepeated(): boolean {
    return (this.#lanes.get(REPEATED.lane)?.size ?? 0) > 0;
  }

  isWindowFull(shard: number): boolean {
    return (this.#lanes.get(shard)?.size ?? 0) >= WINDOW;
  }

  /** Age of the oldest batch without a receipt, from the start of this run at most; 0 without one. */
  get lagMs(): number {
    const now = performance.now();
    return [...this.#lanes.values()].reduce((lagMs, lane) => Math.max(lagMs, lane.lagMs(now)), 0);
  }

  /** Adds spooled batches, in chain order. */
  add(batches: readonly NewBatch[]): void {
    for (const batch of batches) this.#push({ batch, message: batch.message });
  }

  /** These batches are in the log, so a database restore cannot lose them unnoticed. */
  proven(digests: Iterable<string>): void {
    for (const digest of digests) this.#release(digest);
  }

  /** Resends committed batches that the log lacks after a database restore, if they are still spooled. */
  sendAgain(digests: Iterable<string>): void {
    for (const digest of digests) {
      const batch = this.#unproven.get(digest);
      if (batch === undefined || !this.#unproven.delete(digest)) continue;
      this.#push({ batch, message: null });
    }
  }

  /** Resends all in-flight batches when the broker or coordinator is back. */
  resend(): void {
    const now = performance.now();
    for (const lane of this.#lanes.values()) lane.resendAll(now);
  }

  /** Resolves when every batch has its receipt, or after `limitMs`. */
  async drained(limitMs: number): Promise<void> {
    if (this.waiting === 0) return;
    await finishesWithin(limitMs, new Promise<void>((resolve) => this.#onDrained.push(resolve)));
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#sweep);
    this.#subscription.unsubscribe();
  }

  #push(outgoing: Outgoing): void {
    this.#lane(outgoing.batch).push(outgoing, performance.now());
    if (!this.#isStopped) this.#sweep ??= setInterval(() => this.#resendDue(), SWEEP_MS);
  }

  #lane({ shard, isRepeated }: KeptBatch): Lane {
    const key = isRepeated ? REPEATED.lane : shard;
    const known = this.#lanes.get(key);
    if (known !== undefined) return known;
    const { spool } = this.#options;
    const lane = new Lane({
      window: isRepeated ? REPEATED.window : WINDOW,
      read: (batch) => spool.read(batch),
      send: (message) => this.#send(shard, message),
      patienceMs,
    });
    this.#lanes.set(key, lane);
    return lane;
  }

  #send(shard: number, message: Uint8Array): boolean {
    const { bus, agent } = this.#options;
    const compresses = message.length >= COMPRESS_FROM_BYTES;
    return sendBatch(bus, shard, agent, compresses ? compress(message) : message);
  }

  #resendDue(): void {
    const now = performance.now();
    for (const lane of this.#lanes.values()) lane.resendDue(now);
    this.#notifyIfDrained();
  }

  #receipted({ seq, batch: digest, status, reason }: Receipt): void {
    const sent = this.#takeOut(seq, digest);
    // A second receipt of a batch that was sent twice, or one for a batch not sent yet.
    if (sent === null) return;
    const { spool, onCommitted } = this.#options;
    if (status === 'committed') {
      if (onCommitted === null) spool.settle(sent.batch);
      else this.#hold(sent, onCommitted);
    } else {
      this.#limited('refused', { batch: seq, digest, reason }, 'batch was refused and set aside');
      void spool.setAside(sent.batch);
    }
    this.#notifyIfDrained();
  }

  #hold({ batch, message }: Sent, onCommitted: NonNullable<ReportOptions['onCommitted']>): void {
    onCommitted(batch, message);
    this.#unproven.set(batch.digest, batch);
    for (const oldest of this.#unproven.keys()) {
      const { isCrowded } = this.#options.spool;
      if (this.#unproven.size <= MAX_UNPROVEN && !isCrowded(UNPROVEN_SHARE)) break;
      this.#release(oldest);
    }
  }

  #release(digest: string): void {
    const batch = this.#unproven.get(digest);
    if (batch === undefined) return;
    this.#unproven.delete(digest);
    this.#options.spool.settle(batch);
  }

  #takeOut(seq: number, digest: string): Sent | null {
    const now = performance.now();
    for (const lane of this.#lanes.values()) {
      const sent = lane.receipted(seq, digest, now);
      if (sent !== null) return sent;
    }
    return null;
  }

  #notifyIfDrained(): void {
    if (this.waiting > 0) return;
    clearInterval(this.#sweep);
    this.#sweep = undefined;
    for (const notify of this.#onDrained.splice(0)) notify();
  }
}

function patienceMs(sendCount: number): number {
  return JITTER * Math.min(MIN_BACKOFF_MS * 2 ** (sendCount - 1), MAX_BACKOFF_MS);
}
