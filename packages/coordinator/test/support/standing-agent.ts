/** Lets a scripted agent hold standing jobs, and make up the results of a time in which it was cut off. */
import { onStandingJobs } from '@trustmonitor/bus';
import { deriveRoundId, type SealedBatch, type Span } from '@trustmonitor/evidence';
import {
  formatTimestamp,
  type Result,
  type StandingJob,
  type StandingJobs,
  type Vote,
} from '@trustmonitor/protocol';
import { partsOf } from '../../src/platform/runtime/parts.ts';
import { resultBy, type HandAgent } from './hand-agent.ts';

const BATCH_RESULTS = 100;

export class StandingAgent {
  readonly hand: HandAgent;
  readonly spool: SealedBatch[] = [];
  failed: string[] = [];
  readonly #lists = new Map<number, StandingJobs>();
  readonly #startedAt = formatTimestamp(Date.now());

  constructor(hand: HandAgent) {
    this.hand = hand;
    onStandingJobs(
      hand.bus,
      hand.keys.agent,
      (list) => void this.#lists.set(list.shard, list),
      (_subject, error) => {
        throw error;
      },
    );
  }

  get jobs(): StandingJob[] {
    return [...this.#lists.values()].flatMap(({ jobs }) => jobs);
  }

  async beat(): Promise<void> {
    const digests = Object.fromEntries(
      [...this.#lists].map(([shard, { digest }]) => [shard, digest]),
    );
    const repeats = { digests, isDelivering: this.spool.length > 0, failed: this.failed.splice(0) };
    await this.hand.beat({ startedAt: this.#startedAt, repeats });
  }

  /** Spools the results of a minute at most, since a batch must be sealed soon after its rounds. */
  repeat({ fromMs, toMs }: Span, see: (monitor: string, atMs: number) => Vote): void {
    const results: Result[] = [];
    for (const { monitor, check, everyMs, offsetMs } of this.jobs) {
      for (
        let atMs = Math.ceil((fromMs - offsetMs) / everyMs) * everyMs + offsetMs;
        atMs < toMs;
        atMs += everyMs
      ) {
        const [round, outcome] = [deriveRoundId(monitor, check.digest, atMs), see(monitor, atMs)];
        results.push(
          resultBy(
            this.hand.keys,
            { monitor, check, round },
            { outcome, startedAt: formatTimestamp(atMs) },
          ),
        );
        if (outcome === 'down' && !this.failed.includes(monitor)) this.failed.push(monitor);
      }
    }
    for (const some of partsOf(results, BATCH_RESULTS))
      this.spool.push(this.hand.seal(some, { sealedAtMs: toMs }));
  }

  /** Two batches at a time, as an agent does. */
  async deliver(): Promise<void> {
    while (this.spool.length > 0) {
      const window = this.spool.slice(0, 2);
      for (const { message } of window) this.hand.publish(message);
      await Promise.all(window.map((batch) => this.hand.receiptOf(batch)));
      this.spool.splice(0, 2);
    }
  }
}
