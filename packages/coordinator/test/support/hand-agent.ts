/**
 * A scripted agent. It receives jobs from the real bus, seals and publishes results with the
 * evidence package, and records every receipt.
 */
import {
  connectBus,
  onDirectJob,
  onJob,
  onReceipt,
  requestBeat,
  sendBatch,
  type Bus,
} from '@trustmonitor/bus';
import { sealBatch, type SealedBatch, type Signer } from '@trustmonitor/evidence';
import {
  AGENT_ABILITIES,
  formatTimestamp,
  PREVIOUS_RELEASE,
  resultSubject,
  shardOf,
  type Keepalive,
  type BeatReply,
  type Job,
  type Receipt,
  type Result,
  type ResultV1,
  type ShortJob,
  type Vote,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { NETWORK, type AgentKeys } from './keys.ts';

/** A response to a job: a vote, custom results or silence. */
export type Answer = Vote | readonly Result[] | null;
export type Behaviour = (job: Job, agent: HandAgent) => Answer;

/** Allows for a busy machine. */
const PATIENCE_MS = 60_000;
const RESEND_MS = 5_000;

export class HandAgent {
  readonly keys: AgentKeys;
  readonly bus: Bus;
  readonly jobs: Job[] = [];
  readonly shortJobs: ShortJob[] = [];
  readonly receipts: Receipt[] = [];
  /** The digests of the batches that `send` and `answer` have sent. */
  readonly sent: string[] = [];
  /** When a coordinator received the last keepalive that it keeps; null before the first. */
  lastSeenAt: string | null = null;
  readonly #behaviours = new Map<string, Behaviour>();
  readonly #last = new Map<string, Job>();
  readonly #checks = new Map<string, Job['check']>();
  /** How to send each batch again that has no receipt yet, by its digest. */
  readonly #unreceipted = new Map<string, () => void>();
  #seq = 0;
  #prev: string | null = null;

  private constructor(keys: AgentKeys, bus: Bus) {
    this.keys = keys;
    this.bus = bus;
  }

  static async connect(natsUrl: string, keys: AgentKeys): Promise<HandAgent> {
    const client = { url: natsUrl, client: keys.agent, seed: keys.nkeySeed };
    const bus = await connectBus(client, PATIENCE_MS);
    const agent = new HandAgent(keys, bus);
    const fail = (_subject: string, error: Error): never => {
      throw error;
    };
    onJob(
      bus,
      keys.region,
      (job) => agent.#take(job),
      fail,
      (jobs) => agent.#takeShort(jobs),
    );
    onDirectJob(
      bus,
      keys.agent,
      (job) => agent.#take(job),
      fail,
      (jobs) => agent.#takeShort(jobs),
    );
    const note = (receipt: Receipt): void => {
      agent.receipts.push(receipt);
      agent.#unreceipted.delete(receipt.batch);
    };
    onReceipt(bus, keys.agent, note, fail);
    await bus.flush();
    return agent;
  }

  /** Sets how it responds to a monitor's jobs. By default it stays silent. */
  behave(monitor: string, behaviour: Behaviour): void {
    this.#behaviours.set(monitor, behaviour);
  }

  /** Waits for and consumes the monitor's next job. */
  async nextJob(monitor: string): Promise<Job> {
    return until(`a job for ${monitor} in ${this.keys.region}`, () => {
      const index = this.jobs.findIndex((job) => job.monitor === monitor);
      return index < 0 ? null : this.jobs.splice(index, 1)[0];
    });
  }

  /** The monitor's latest job, consumed or not; null before the first. */
  lastJob(monitor: string): Job | null {
    return this.#last.get(monitor) ?? null;
  }

  /** Seals results as this agent's next batch. `lie` forges header fields or the signer. */
  seal(
    results: readonly Result[],
    lie: { signer?: Signer; sealedAtMs?: number; agent?: string; network?: string } = {},
  ): SealedBatch {
    const sealed = sealBatch(
      {
        network: lie.network ?? NETWORK,
        agent: lie.agent ?? this.keys.agent,
        seq: ++this.#seq,
        prev: this.#prev,
        sealedAt: formatTimestamp(lie.sealedAtMs ?? Date.now()),
        seen: null,
      },
      results,
      lie.signer ?? this.keys.signer,
    );
    this.#prev = sealed.digest;
    return sealed;
  }

  publish(message: Uint8Array, shard = 0): void {
    sendBatch(this.bus, shard, this.keys.agent, message);
  }

  /** Publishes on any subject, subject to the broker's permissions. */
  publishRaw(subject: string, data: Uint8Array): void {
    this.bus.publish(subject, data);
  }

  get resultSubject(): string {
    return resultSubject(0, this.keys.agent);
  }

  /** Seals and sends. */
  send(...results: readonly Result[]): SealedBatch {
    return this.#send(results, shardOf(results[0]!.monitor));
  }

  answer(job: Job, vote: Vote): SealedBatch {
    return this.#send([this.resultOf(job, { outcome: vote })], job.shard);
  }

  /** Waits for the receipts of all that `send` and `answer` have sent so far. As agents do, it resends what was dropped. */
  async receipted(): Promise<void> {
    const digests = [...this.#unreceipted.keys()];
    let sentAt = performance.now();
    await until(`the receipts of ${this.keys.agent}`, () => {
      const resends = digests.flatMap((digest) => this.#unreceipted.get(digest) ?? []);
      if (performance.now() - sentAt >= RESEND_MS) {
        sentAt = performance.now();
        for (const resend of resends) resend();
      }
      return resends.length === 0;
    });
  }

  /** Sends each batch again that has no receipt yet. */
  resend(): void {
    for (const resend of this.#unreceipted.values()) resend();
  }

  receiptOf({ digest }: Pick<SealedBatch, 'digest'>, nth = 1): Promise<Receipt> {
    return until(`receipt ${nth} for batch ${digest}`, () => this.receiptsOf(digest)[nth - 1]);
  }

  receiptsOf(digest: string): Receipt[] {
    return this.receipts.filter(({ batch }) => batch === digest);
  }

  async beat(changes: Partial<Keepalive> = {}): Promise<BeatReply> {
    const reply = await requestBeat(this.bus, this.beatOf(changes), PATIENCE_MS);
    if (!reply.drained) this.lastSeenAt = reply.receivedAt;
    return reply;
  }

  beatOf(changes: Partial<Keepalive> = {}): Keepalive {
    const now = formatTimestamp(Date.now());
    return {
      v: 1,
      network: NETWORK,
      agent: this.keys.agent,
      region: this.keys.region,
      version: `${PREVIOUS_RELEASE}+test`,
      laterChecks: [...AGENT_ABILITIES],
      sentAt: now,
      startedAt: now,
      skewMs: 0,
      queued: 0,
      spooledBatches: 0,
      loopDelayUs: 0,
      ...changes,
    };
  }

  resultOf(job: Job, changes: Partial<ResultV1> = {}): ResultV1 {
    return resultBy(this.keys, job, changes);
  }

  close(): Promise<void> {
    return this.bus.close();
  }

  #send(results: readonly Result[], shard: number): SealedBatch {
    const sealed = this.seal(results);
    const publish = (): void => this.publish(sealed.message, shard);
    this.sent.push(sealed.digest);
    this.#unreceipted.set(sealed.digest, publish);
    publish();
    return sealed;
  }

  /** As agents do, it completes them from the definitions that it has seen. */
  #takeShort(jobs: readonly ShortJob[]): void {
    this.shortJobs.push(...jobs);
    for (const job of jobs) {
      const check = this.#checks.get(job.check);
      if (check !== undefined) this.#take({ ...job, check });
    }
  }

  /** So that it cannot run short jobs. */
  forgetChecks(): void {
    this.#checks.clear();
  }

  #take(job: Job): void {
    this.#checks.set(job.check.digest, job.check);
    this.#last.set(job.monitor, job);
    const behaviour = this.#behaviours.get(job.monitor);
    if (behaviour === undefined) {
      this.jobs.push(job);
      return;
    }
    const answer = behaviour(job, this);
    // The end of a hold asks for no probe, and a second vote in its round would be signed but not stored.
    if (answer === null || job.endsHold === true) return;
    if (job.unrecorded === true)
      this.#voteUnsigned(
        typeof answer === 'string' ? [this.resultOf(job, { outcome: answer })] : answer,
      );
    else if (typeof answer === 'string') this.answer(job, answer);
    else this.send(...answer);
  }

  #voteUnsigned(results: readonly Result[]): void {
    const unrecorded = results.map(({ monitor, round, outcome }) => ({
      monitor,
      round,
      vote: outcome,
      reason: '',
    }));
    this.beat({ unrecorded, unrecordedResults: [...results] }).catch(() => undefined);
  }
}

/** A valid result of this agent for the job. */
export function resultBy(
  keys: Pick<AgentKeys, 'agent' | 'region'>,
  job: Pick<Job, 'monitor' | 'round' | 'check'>,
  changes: Partial<ResultV1> = {},
): ResultV1 {
  const outcome = changes.outcome ?? 'up';
  const down = outcome === 'down';
  return {
    v: 1,
    network: NETWORK,
    agent: keys.agent,
    region: keys.region,
    monitor: job.monitor,
    check: job.check.digest,
    round: job.round,
    attempt: 1,
    final: true,
    outcome,
    failure: down
      ? { class: 'server_error', attribution: 'target', detail: 'expected 200, got 503' }
      : null,
    startedAt: formatTimestamp(Date.now()),
    durationMs: 12,
    phases: {
      resolveUs: null,
      connectUs: 900,
      tlsUs: null,
      processingUs: 10_000,
      transferUs: 100,
      totalUs: 12_000,
    },
    response: null,
    selfCheck: { canaries: down ? 'ok' : null, loopDelayUs: 100, queued: 0 },
    ...changes,
  };
}
