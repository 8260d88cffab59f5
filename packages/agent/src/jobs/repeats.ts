/**
 * Runs standing jobs while no coordinator is heard. They hold secrets, and so are only in memory.
 *
 *     in contact -- two keepalives in a row get no answer, and no job comes --> cut off: each job runs at its ticks
 *     cut off    -- an answer or a job comes ---------------------------------> in contact
 *     cut off    -- 24 hours pass, or the spool is nearly full ---------------> silent until then
 */
import { deriveRoundId } from '@trustmonitor/evidence';
import {
  formatTimestamp,
  MAX_NAMED_FAILURES,
  MAX_REPEAT_MS,
  MAX_RETRY_AFTER_MS,
  parseTimestamp,
  retryAfterMs,
  type BeatReply,
  type RepeatReport,
  type Result,
  type StandingJob,
  type StandingJobs,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { AgentConfig } from '../config.ts';
import type { OwnJob } from './admit.ts';

const MISSED_KEEPALIVES = 2;
const LOOK_MS = 50;
/** After a stall or a suspend, a check would not show the time of its round. */
const LATEST_START_MS = 2_000;
/** Any coordinator stores any result, and one shard makes the fullest batches. */
const RESULT_SHARD = 0;
const FAILURES_TO_NAME = 2;

interface Deps {
  readonly config: Pick<AgentConfig, 'network' | 'region'>;
  /** The time that the agent signs. */
  readonly now: () => number;
  /** Whether the system clock has jumped ahead of `now`, as after a pause. Only a coordinator can tell which is right. */
  readonly isTimeDoubtful: () => boolean;
  readonly run: (job: OwnJob) => void;
  readonly hasRoom: () => boolean;
  /** Whether results of repeated jobs wait to be sealed, or for their receipts. */
  readonly hasUndelivered: () => boolean;
  readonly log: Logger;
}

interface Progress {
  readonly job: StandingJob;
  dueAtMs: number;
  /** In a row. */
  failures: number;
}

export class Repeats {
  readonly #deps: Deps;
  readonly #shards = new Map<number, StandingJobs>();
  /** By monitor. Empty while in contact. */
  readonly #progress = new Map<string, Progress>();
  readonly #failed = new Set<string>();
  /** The deadline of each round that has no result yet. */
  readonly #running = new Map<string, number>();
  /** The coordinator's clock minus ours. */
  #offsetMs = 0;
  #heardAtMs = 0;
  #isAsked = false;
  #missed = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  get isCutOff(): boolean {
    return this.#progress.size > 0;
  }

  take(standing: StandingJobs): void {
    if (!this.#isAsked) return;
    this.#deps.log.debug(
      { standing: standing.jobs.map(({ monitor }) => monitor) },
      'jobs to repeat',
    );
    if (standing.jobs.length === 0) this.#shards.delete(standing.shard);
    else this.#shards.set(standing.shard, standing);
  }

  report(): RepeatReport {
    const nowMs = this.#now();
    for (const [round, untilMs] of this.#running) if (untilMs < nowMs) this.#running.delete(round);
    return {
      digests: Object.fromEntries([...this.#shards].map(([shard, { digest }]) => [shard, digest])),
      isDelivering: this.#running.size > 0 || this.#deps.hasUndelivered(),
      failed: [...this.#failed].slice(0, MAX_NAMED_FAILURES),
    };
  }

  listFailing(): Pick<StandingJob, 'monitor' | 'name'>[] {
    return [...this.#progress.values()].flatMap(({ job: { monitor, name }, failures }) =>
      failures < FAILURES_TO_NAME ? [] : { monitor, name },
    );
  }

  noteAnswer(sent: RepeatReport | undefined, { receivedAt, repeats, drained }: BeatReply): void {
    this.#heardAtMs = parseTimestamp(receivedAt);
    this.#offsetMs = this.#heardAtMs - this.#deps.now();
    for (const monitor of sent?.failed ?? []) this.#failed.delete(monitor);
    this.#isAsked = repeats === true && drained !== true;
    if (!this.#isAsked) this.#shards.clear();
    this.noteContact();
  }

  noteContact(): void {
    this.#missed = 0;
    if (this.isCutOff) this.#halt();
  }

  noteSilence(): void {
    this.#missed += 1;
    if (this.#missed !== MISSED_KEEPALIVES || this.#shards.size === 0) return;
    for (const job of [...this.#shards.values()].flatMap(({ jobs }) => jobs)) {
      this.#progress.set(job.monitor, { job, dueAtMs: nextTick(job, this.#now()), failures: 0 });
    }
    this.#deps.log.warn(
      { monitors: this.#progress.size },
      'cut off: checks go on without the server',
    );
    this.#timer = setInterval(() => this.#runDue(), LOOK_MS).unref();
  }

  noteResults({ monitor, round }: OwnJob, results: readonly Result[]): void {
    this.#running.delete(round);
    const { outcome, response } = results.find(({ final }) => final) ?? {};
    if (outcome === 'down') this.#failed.add(monitor);
    const progress = this.#progress.get(monitor);
    if (progress === undefined) return;
    progress.failures = outcome === 'down' ? progress.failures + 1 : 0;
    if (response?.status !== 429) return;
    const waitMs = Math.min(retryAfterMs(response, this.#now()), MAX_RETRY_AFTER_MS);
    progress.dueAtMs = nextTick(progress.job, this.#now() + waitMs);
  }

  stop(): void {
    this.#shards.clear();
    this.#halt();
  }

  #halt(why?: string): void {
    clearInterval(this.#timer);
    this.#progress.clear();
    if (why !== undefined) this.#deps.log.warn(`no more checks until the server is back: ${why}`);
  }

  #now(): number {
    return this.#deps.now() + this.#offsetMs;
  }

  #runDue(): void {
    const nowMs = this.#now();
    if (nowMs - this.#heardAtMs > MAX_REPEAT_MS) this.#halt('it has been away for 24 hours');
    else if (!this.#deps.hasRoom()) this.#halt('the spool is nearly full (TM_SPOOL_MAX_BYTES)');
    for (const progress of this.#progress.values()) {
      const { job, dueAtMs } = progress;
      if (dueAtMs > nowMs) continue;
      progress.dueAtMs = nextTick(job, nowMs);
      if (nowMs - dueAtMs <= LATEST_START_MS && !this.#deps.isTimeDoubtful())
        this.#run(job, dueAtMs);
    }
  }

  #run({ monitor, check, secrets, lenient }: StandingJob, atMs: number): void {
    const { network, region } = this.#deps.config;
    const round = deriveRoundId(monitor, check.digest, atMs);
    const expiresInMs = check.definition.timeoutMs;
    this.#running.set(round, this.#now() + expiresInMs + LATEST_START_MS);
    this.#deps.run({
      v: 1,
      network,
      region,
      monitor,
      round,
      shard: RESULT_SHARD,
      phase: 'verify',
      routine: true,
      issuedAt: formatTimestamp(atMs),
      expiresInMs,
      check,
      secrets,
      ...(lenient && { lenient }),
      // The fault that cut it off may well be its own.
      isRepeated: true,
    });
  }
}

const nextTick = ({ everyMs, offsetMs }: StandingJob, afterMs: number): number =>
  (Math.floor((afterMs - offsetMs) / everyMs) + 1) * everyMs + offsetMs;
