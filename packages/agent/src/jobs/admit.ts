/** Job admission: refuses any job whose vote could not count. */
import { parseTimestamp, type Job } from '@trustmonitor/protocol';
import type { KnownChecks } from './known-checks.ts';
import type { SeenRounds } from './seen-rounds.ts';

/** A coordinator's job, or one that the agent made of a standing job. */
export interface OwnJob extends Job {
  readonly isRepeated?: true;
}

/** A job that this agent will run, with its deadline on our monotonic clock. */
export interface AdmittedJob extends OwnJob {
  readonly deadlineAt: number;
}

/**
 * A job spends some milliseconds in transit, yet the target gets its full timeout. Coordinators
 * wait an extra second for results; the other half of it is for the return trip.
 */
export const OVERTIME_MS = 500;

/** After a stall this long, the jobs of all that time arrive together. */
const BACKLOG_STALL_MS = 1_000;

/** When the job was issued, on our monotonic clock. */
export const issuedAtOf = (job: Pick<AdmittedJob, 'deadlineAt' | 'expiresInMs'>): number =>
  job.deadlineAt - job.expiresInMs;

/**
 * Whether a stall of the agent has cost the job its whole timeout. Such jobs would reach their servers in a burst, so
 * they get an abstention, and the coordinator decides when to check again.
 */
export const wasHeldUp = (job: AdmittedJob, now: number, stalledMs: number): boolean =>
  stalledMs >= BACKLOG_STALL_MS && now - issuedAtOf(job) > OVERTIME_MS;

/** A phase of a round outlasts its jobs by a second, and a coordinator may end it late. */
const PHASE_SLACK_MS = 5_000;

/** Why a job was dropped. Nothing is reported: the coordinator takes silence as an abstention. */
export type Refusal =
  | 'foreign_network'
  | 'foreign_region'
  | 'expired'
  | 'digest_mismatch'
  | 'repeated';

export type Admission =
  | { readonly admitted: true; readonly job: AdmittedJob }
  | { readonly admitted: false; readonly refusal: Refusal };

export interface AdmissionContext {
  readonly network: string;
  readonly region: string;
  readonly seen: SeenRounds;
  readonly checks: Pick<KnownChecks, 'matches'>;
  /** Our monotonic clock. */
  readonly now: number;
  /** The clock of the coordinator that sent it; null while it has answered no keepalive. */
  readonly coordinatorNow: number | null;
}

export function admit(job: OwnJob, context: AdmissionContext): Admission {
  if (job.network !== context.network) return refused('foreign_network');
  if (job.region !== context.region) return refused('foreign_region');
  const remainingMs = remainingOf(job, context.coordinatorNow);
  // Written so that an impossible date (NaN) is refused too.
  if (!(remainingMs > 0)) return refused('expired');
  if (!context.checks.matches(job)) return refused('digest_mismatch');
  const deadlineAt = context.now + remainingMs;
  // The round's next phase asks a silent region again, with a later deadline. Only one result would be stored, and an
  // audit would take the other for withheld.
  const repeatsUntil = deadlineAt + job.expiresInMs + PHASE_SLACK_MS;
  // Last, so that a bad job cannot use up the round of a good one.
  if (!context.seen.add(job.round, repeatsUntil, context.now)) return refused('repeated');
  // V8 makes a new hidden class each time that a field is added after a spread.
  return { admitted: true, job: Object.assign({}, job, { deadlineAt }) };
}

/**
 * Time left by the coordinator's clock. Until that clock is known, the job counts as just issued,
 * since the broker stores no jobs. A job from the future (clock skew between coordinators) gets no
 * extra time.
 */
function remainingOf(job: Job, coordinatorNow: number | null): number {
  if (coordinatorNow === null) return job.expiresInMs;
  const left = parseTimestamp(job.issuedAt) + job.expiresInMs - coordinatorNow;
  return Math.min(left, job.expiresInMs);
}

function refused(refusal: Refusal): Admission {
  return { admitted: false, refusal };
}
