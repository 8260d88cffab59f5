/** The chain of each agent's batches. */
import { parseTimestamp, type Batch, type LogGap } from '@trustmonitor/protocol';
import type { Findings } from './report.ts';

/** Bounds memory. No agent has this many batches in flight, so the gap before them is final. */
const MAX_AHEAD = 1_024;
/** For so long, a batch can be overtaken by later ones, which may go to another coordinator. */
const IN_FLIGHT_MS = 120_000;

interface BatchHead {
  readonly agent: string;
  seq: number;
  /** Null before the first batch, and after an expired one. */
  digest: string | null;
  /** The leaf of batch `seq`. */
  index: number;
  /** When batch `seq` was sealed. */
  sealedAtMs: number;
  /** Logged batches that have expired. Their sequence numbers are unknown. */
  gone: number;
  /** Batches that arrived out of order, by sequence number. */
  readonly ahead: Map<
    number,
    Pick<Batch, 'prev' | 'sealedAt'> & { readonly digest: string; readonly index: number }
  >;
}

/**
 * Checks each agent's batches, which are numbered from 1 and link to their predecessor. They may be
 * logged out of order, but every gap must be accounted for by expired batches or a restore. Chains are tracked
 * by key: an agent that rejoins under its old name starts a new one.
 */
export class BatchChains {
  readonly #findings: Findings;
  readonly #heads = new Map<string, BatchHead>();
  /** For each declared gap: the first leaf after the backup, the leaf of the declaration, and its times. */
  readonly #restores: Readonly<Record<'from' | 'to' | 'fromMs' | 'untilMs', number>>[] = [];
  #newestMs = 0;
  #count = 0;
  #lost = 0;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  noteGap(index: number, { kept, from, until }: LogGap): void {
    this.#restores.push({
      from: kept.size,
      to: index,
      fromMs: parseTimestamp(from),
      untilMs: parseTimestamp(until),
    });
  }

  add(index: number, digest: string, kid: string, { agent, seq, prev, sealedAt }: Batch): void {
    this.#count += 1;
    const head = this.#headOf(kid, agent);
    if (seq <= head.seq || head.ahead.has(seq)) {
      this.#fault(`leaf ${index}: a second batch ${seq} of ${agent} (a fork)`);
      return;
    }
    this.#newestMs = Math.max(this.#newestMs, parseTimestamp(sealedAt));
    head.ahead.set(seq, { prev, sealedAt, digest, index });
    this.#advance(head);
    if (head.ahead.size > MAX_AHEAD) this.#passGap(head);
  }

  /** Counts a logged batch whose content has expired. */
  addGone(kid: string, agent: string): void {
    this.#count += 1;
    this.#headOf(kid, agent).gone += 1;
  }

  /** The digests of missing batches that may have been on their way when the checkpoint was signed. Call at its end. */
  listInFlight(): string[] {
    return [...this.#heads.values()].flatMap((head) => {
      while (head.ahead.size > 0 && this.#passGap(head));
      const next = head.ahead.get(Math.min(...head.ahead.keys()));
      if (next === undefined || next.prev === null) return [];
      return this.#newestMs - parseTimestamp(next.sealedAt) < IN_FLIGHT_MS ? next.prev : [];
    });
  }

  finish(): void {
    for (const head of this.#heads.values()) this.#close(head);
    const agents = new Set([...this.#heads.values()].map(({ agent }) => agent));
    this.#findings.done(
      'batch.chain',
      `${this.#count} batches of ${agents.size} agents${this.#lost === 0 ? '' : `; ${this.#lost} more are declared missing`}`,
    );
  }

  #close(head: BatchHead): void {
    while (head.ahead.size > 0) {
      if (this.#passGap(head)) continue;
      const next = Math.min(...head.ahead.keys());
      const { agent, seq } = head;
      const missing = next - seq === 2 ? `batch ${seq + 1}` : `batches ${seq + 1} to ${next - 1}`;
      this.#fault(`${missing} of ${agent} missing, and batch ${next} is there`);
      return;
    }
  }

  /** Skips the first gap if expired batches or a restore account for it. */
  #passGap(head: BatchHead): boolean {
    const next = Math.min(...head.ahead.keys());
    const width = next - 1 - head.seq;
    const after = head.ahead.get(next);
    if (after === undefined) return false;
    // Agents send what they still hold after the declaration, and it has holes where the lost log had proven a batch.
    const isLost = this.#restores.some(
      ({ from, to, fromMs, untilMs }) =>
        (from <= after.index || fromMs - parseTimestamp(after.sealedAt) < IN_FLIGHT_MS) &&
        (head.index < to || head.sealedAtMs < untilMs),
    );
    if (width <= head.gone) head.gone -= width;
    else if (isLost) this.#lost += width;
    else return false;
    head.seq = next - 1;
    head.digest = null;
    this.#advance(head);
    return true;
  }

  #headOf(kid: string, agent: string): BatchHead {
    const none = {
      agent,
      seq: 0,
      digest: null,
      index: -1,
      sealedAtMs: 0,
      gone: 0,
      ahead: new Map(),
    };
    return this.#heads.getOrInsertComputed(kid, () => none);
  }

  #advance(head: BatchHead): void {
    for (;;) {
      const next = head.ahead.get(head.seq + 1);
      if (next === undefined) return;
      head.ahead.delete(head.seq + 1);
      const isBehindGone = head.digest === null && head.seq > 0;
      if (!isBehindGone && next.prev !== head.digest) {
        this.#fault(
          `batch ${head.seq + 1} of ${head.agent} does not follow from batch ${head.seq}`,
        );
      }
      head.seq += 1;
      head.digest = next.digest;
      head.index = next.index;
      head.sealedAtMs = parseTimestamp(next.sealedAt);
    }
  }

  #fault(detail: string): void {
    this.#findings.fault('batch.chain', detail);
  }
}
