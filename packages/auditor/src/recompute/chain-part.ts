/** The part of one agent's chain that a stretch of the log holds, as runs of linked batches, and when its holes are. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import type { Doubts } from './doubts.ts';
import type { ShownBatch } from './open-tile.ts';
import type { Voter } from './voters.ts';

type Link = Omit<ShownBatch, 'hashes'>;

interface Run {
  readonly first: Link;
  readonly last: Link;
}

export class ChainPart {
  readonly #voter: Voter;
  readonly #doubts: Doubts;
  /** By the digest of their last batch, and by the one that their first batch names. */
  readonly #byEnd = new Map<string | null, Run>();
  readonly #byStart = new Map<string | null, Run>();
  #newestMs = -Infinity;
  /** Leaves without a batch since the newest one with. */
  #withheld = 0;

  constructor(voter: Voter, doubts: Doubts) {
    this.#voter = voter;
    this.#doubts = doubts;
  }

  /** Call in log order, which need not be the chain's. */
  add(shown: ShownBatch | null): void {
    if (shown === null) {
      this.#withheld += 1;
      return;
    }
    const { seq, prev, digest, sealedAtMs } = shown;
    this.#noteWithheld(sealedAtMs);
    const link = { seq, prev, digest, sealedAtMs };
    const run = {
      first: this.#byEnd.get(prev)?.first ?? link,
      last: this.#byStart.get(digest)?.last ?? link,
    };
    this.#byEnd.delete(prev);
    this.#byStart.delete(digest);
    this.#byEnd.set(run.last.digest, run);
    this.#byStart.set(run.first.prev, run);
  }

  async finish(client: Pick<LogClient, 'payload'>): Promise<void> {
    const { agent, hasChain } = this.#voter;
    this.#noteWithheld(Infinity);
    if (!hasChain) return;
    let before: Link | undefined;
    for (const { first, last } of [...this.#byEnd.values()].toSorted(bySeq)) {
      const timesMs = [before?.sealedAtMs ?? -Infinity, first.sealedAtMs];
      const between = { fromMs: Math.min(...timesMs), toMs: Math.max(...timesMs) };
      const lacking = first.seq - 1 - (before?.seq ?? 0);
      if (before === undefined) {
        if (!(await isLogged(first.prev, client)))
          this.#doubts.add('batch.missing', agent, 1, between);
      } else if (lacking > 0) this.#doubts.add('batch.missing', agent, lacking, between);
      else this.#doubts.add('batch.forked', agent, 1, between);
      if (last.seq > (before?.seq ?? 0)) before = last;
    }
  }

  /** The date of a batch that is not shown lies between those of its neighbours. */
  #noteWithheld(toMs: number): void {
    const sealed = { fromMs: Math.min(this.#newestMs, toMs), toMs };
    if (this.#withheld > 0)
      this.#doubts.add('batch.withheld', this.#voter.agent, this.#withheld, sealed);
    this.#withheld = 0;
    this.#newestMs = toMs;
  }
}

const bySeq = (a: Run, b: Run): number => a.first.seq - b.first.seq;

/** The batch before the first is in an earlier part of the log, where it may have expired. */
async function isLogged(digest: string | null, client: Pick<LogClient, 'payload'>) {
  try {
    return digest === null || (await client.payload(digest)) !== null;
  } catch (error) {
    if (isTrustMonitorError(error, 'gone')) return true;
    throw error;
  }
}
