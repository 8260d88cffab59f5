/** Results waiting to be sealed, by shard, and when each shard is due. */
import { isSlow } from '@trustmonitor/evidence';
import {
  failureKindOf,
  HOLD_STEP_MS,
  isPartlyUp,
  isValuesResult,
  parseTimestamp,
  RESULT_BEAT_MS,
  type CheckDefinition,
  type Result,
} from '@trustmonitor/protocol';
import { issuedAtOf, type AdmittedJob } from '../jobs/admit.ts';
import type { JobResults, Parcel } from './chain.ts';

export interface GatherLimits {
  /** How long a result waits for others to share its batch. */
  readonly lingerMs: number;
  /** The same for non-urgent results. All lanes fall due together, so that they share one file. */
  readonly calmLingerMs: number;
  /** The same while the shard's receipts are overdue: another batch would only queue. */
  readonly backlogLingerMs: number;
  /** A shard with this many results is due at once. Also the approximate batch size limit. */
  readonly batchResults: number;
  /** Limit on all pending results; more are rejected. */
  readonly maxResults: number;
}

/**
 * `calm`: the monitor is healthy and only this region checks it. `alert`: a verdict may depend on
 * the result. `backlog`: the shard's receipts are overdue. `repeated`: the agent is cut off.
 * `unchanged`: the monitor is still up, down or slow, and the coordinator has said how long the result may wait.
 */
export type Pace = 'calm' | 'alert' | 'backlog' | 'repeated' | 'unchanged';

/** Nobody waits for these results, and fuller batches take less of the spool. */
const REPEATED_LINGER_MS = 3_000;
/** From its job's issue, until when a result is in time whatever its target usually takes. */
const IN_TIME_MS = 1_250;
/** Longer than any hold. */
const ENDED_KEPT_MS = 10_000;

export function paceOf(
  { phase, isRepeated, holdMs = 0 }: Pick<AdmittedJob, 'phase' | 'isRepeated' | 'holdMs'>,
  inBacklog: boolean,
  isHeld: boolean,
): Pace {
  if (isRepeated) return 'repeated';
  if (inBacklog) return 'backlog';
  if (phase === 'primary') return isHeld && holdMs > HOLD_STEP_MS ? 'unchanged' : 'calm';
  return isHeld ? 'unchanged' : 'alert';
}

/** Until when these results are held: the next beat, if their job allows. Only those that the coordinator expects ever are. */
export function heldUntil(
  job: Pick<
    AdmittedJob,
    'check' | 'issuedAt' | 'deadlineAt' | 'expiresInMs' | 'holdMs' | 'holdUnchanged'
  >,
  results: JobResults,
  now: number,
): number {
  const { failure, forMs = job.holdMs } = job.holdUnchanged ?? {};
  const isExpected = results.every(
    (one) => isValuesResult(one) || shows(one, failure, job.check.definition),
  );
  if (!isExpected || forMs === undefined) return -Infinity;
  const until = job.deadlineAt - Math.max(0, job.expiresInMs - forMs);
  const coordinatorNow = parseTimestamp(job.issuedAt) + now - issuedAtOf(job);
  if (until > now) return Math.min(until, now + RESULT_BEAT_MS - (coordinatorNow % RESULT_BEAT_MS));
  if (job.holdUnchanged !== undefined || forMs <= HOLD_STEP_MS) return until;
  // It has missed its batch, and takes the next.
  const nextAt = until + (Math.floor((now - until) / HOLD_STEP_MS) + 1) * HOLD_STEP_MS;
  const tookMs = results.reduce((sum, { durationMs }) => sum + durationMs, 0);
  const lateAt = issuedAtOf(job) + Math.max(IN_TIME_MS, tookMs + HOLD_STEP_MS);
  return Math.max(now + 1, Math.min(nextAt, lateAt));
}

/** `expected` is a kind of failure, null for a slow `up`, or undefined for a plain one. */
function shows(
  result: Result,
  expected: string | null | undefined,
  check: CheckDefinition,
): boolean {
  const { outcome, failure } = result;
  if (typeof expected === 'string')
    return outcome === 'down' && failure !== null && failureKindOf(failure.class) === expected;
  return (
    outcome === 'up' && !isPartlyUp(result, check) && isSlow(result, check) === (expected === null)
  );
}

interface Lane {
  readonly jobs: JobResults[];
  results: number;
  dueAt: number;
}

type Lanes = Map<number, Lane>;

export class Gather {
  readonly #limits: GatherLimits;
  readonly #failures: Lanes = new Map();
  readonly #others: Lanes = new Map();
  readonly #repeated: Lanes = new Map();
  /** When the holds of rounds ended, oldest first. Their probes may still be running. */
  readonly #ended = new Map<string, number>();
  #results = 0;

  constructor(limits: GatherLimits) {
    this.#limits = limits;
  }

  get hasRepeated(): boolean {
    return this.#repeated.size > 0;
  }

  /** Number of pending results. */
  get size(): number {
    return this.#results;
  }

  /**
   * Adds the results of one job; false if there is no room. Except in a backlog, a new failure is due
   * at once and shares its batch only with other failures, because a verdict may depend on it.
   */
  add(shard: number, job: JobResults, now: number, pace: Pace, until = -Infinity): boolean {
    if (this.#results >= this.#limits.maxResults) return false;
    if (until > now && job.some(({ round }) => this.#ended.has(round)))
      return this.add(shard, job, now, pace === 'unchanged' ? 'alert' : pace);
    const failed = job.some(({ outcome }) => outcome === 'down');
    if (pace === 'repeated') this.#put(this.#repeated, shard, [job], now + REPEATED_LINGER_MS);
    else if (pace === 'unchanged') this.#put(this.#others, shard, [job], until);
    else if (failed && pace !== 'backlog') this.#put(this.#failures, shard, [job], -Infinity);
    else this.#put(this.#others, shard, [job], Math.max(until, this.#dueAt(job, now, pace)));
    return true;
  }

  /** The round's result waits no longer, whether it is here or still to come. */
  endHold(round: string, now: number): void {
    for (const [old, endedAt] of this.#ended) {
      if (now - endedAt < ENDED_KEPT_MS) break;
      this.#ended.delete(old);
    }
    this.#ended.set(round, now);
    for (const lane of this.#others.values()) {
      if (lane.jobs.some(([first]) => first?.round === round)) lane.dueAt = -Infinity;
    }
  }

  #dueAt(job: JobResults, now: number, pace: Pace): number {
    const { lingerMs, calmLingerMs, backlogLingerMs } = this.#limits;
    if (pace === 'backlog') return now + backlogLingerMs;
    const isCalm =
      pace === 'calm' && job.every((one) => one.outcome === 'up' || isValuesResult(one));
    return isCalm ? (Math.floor(now / calmLingerMs) + 1) * calmLingerMs : now + lingerMs;
  }

  /** Infinity if nothing is pending. */
  nextDueAt(): number {
    let next = this.#failures.size > 0 ? -Infinity : Infinity;
    for (const { dueAt } of this.#others.values()) next = Math.min(next, dueAt);
    for (const { dueAt } of this.#repeated.values()) next = Math.min(next, dueAt);
    return next;
  }

  /** Removes the results due at `now` (Infinity: all), at most one batch per lane. */
  takeDue(now: number): Parcel[] {
    return [
      ...this.#takeFrom(this.#failures, now),
      ...this.#takeFrom(this.#others, now),
      ...this.#takeFrom(this.#repeated, now).map((one): Parcel => ({ ...one, isRepeated: true })),
    ];
  }

  /** Requeues parcels that could not be spooled, ahead of newer results. */
  putBack(parcels: readonly Parcel[]): void {
    for (const { shard, jobs, isRepeated } of parcels.toReversed()) {
      const lane = this.#put(isRepeated ? this.#repeated : this.#others, shard, [], -Infinity);
      lane.jobs.unshift(...jobs);
      this.#count(lane, jobs);
    }
  }

  #put(lanes: Lanes, shard: number, jobs: readonly JobResults[], dueAt: number): Lane {
    const lane = lanes.getOrInsertComputed(shard, () => ({ jobs: [], results: 0, dueAt }));
    // A lane opened during a backlog must not delay later results.
    lane.dueAt = Math.min(lane.dueAt, dueAt);
    lane.jobs.push(...jobs);
    this.#count(lane, jobs);
    if (lane.results >= this.#limits.batchResults) lane.dueAt = -Infinity;
    return lane;
  }

  #takeFrom(lanes: Lanes, now: number): Parcel[] {
    const parcels: Parcel[] = [];
    for (const [shard, lane] of lanes) {
      if (lane.dueAt > now) continue;
      const jobs = lane.jobs.splice(0, this.#jobsForOneBatch(lane.jobs));
      this.#count(lane, jobs, -1);
      // Remaining jobs stay due.
      if (lane.jobs.length === 0) lanes.delete(shard);
      parcels.push({ shard, jobs });
    }
    return parcels;
  }

  #jobsForOneBatch(jobs: readonly JobResults[]): number {
    let results = 0;
    let count = 0;
    for (const job of jobs) {
      if (count > 0 && results + job.length > this.#limits.batchResults) break;
      results += job.length;
      count += 1;
    }
    return count;
  }

  #count(lane: Lane, jobs: readonly JobResults[], sign: 1 | -1 = 1): void {
    const results = sign * jobs.reduce((sum, job) => sum + job.length, 0);
    lane.results += results;
    this.#results += results;
  }
}
