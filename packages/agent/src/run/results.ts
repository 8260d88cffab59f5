/**
 * Turns each attempt of a job into a result. Only the last one votes.
 *
 * Timestamps use the local wall clock without skew correction: independent agent clocks are what
 * exposes a backdated round.
 */
import { emptyPhases, listFindings, MAX_FINDINGS, type Attempt } from '@trustmonitor/probes';
import {
  MACHINE_FINDING,
  VALUES_ATTEMPT,
  formatTimestamp,
  isOneOff,
  resultParser,
  type Failure,
  type Finding,
  type Result,
  type ResultV2,
} from '@trustmonitor/protocol';
import type { AdmittedJob } from '../jobs/admit.ts';
import type { Fitness } from '../vitals/vitals.ts';
import { cleanStrings } from './clean-text.ts';

export interface Reporter {
  readonly network: string;
  readonly agent: string;
  readonly region: string;
  /** The same for all agents on one machine. */
  readonly machine?: string;
}

/**
 * A job's validated results, in attempt order. An unhealthy agent abstains in its vote and leaves
 * earlier attempts unchanged. An attempt that violates the schema also becomes an abstention.
 */
export function resultsOf(
  job: AdmittedJob,
  attempts: readonly Attempt[],
  fitness: Fitness,
  reporter: Reporter,
): readonly Result[] {
  return attempts.map((attempt, index) => {
    const final = index === attempts.length - 1;
    const place = { attempt: index + 1, final, selfCheck: fitness.selfCheck };
    const seen = final ? unlessCrowdedOut(job, asJudged(attempt, fitness)) : attempt;
    const result = cleanStrings(
      compose(job, final ? onMachine(seen, reporter) : seen, place, reporter),
    );
    return resultParser.check(result) ? result : faulty(job, place, reporter);
  });
}

/** Only down votes carry it: every incident has those, and steady rounds stay as small as they are. */
function onMachine(attempt: Attempt, { machine }: Reporter): Attempt {
  if (machine === undefined || attempt.outcome !== 'down') return attempt;
  const detail = `the agent runs on machine ${machine}`;
  const own = { code: MACHINE_FINDING, detail, values: { id: [machine] } };
  return { ...attempt, findings: [...(attempt.findings ?? []).slice(0, MAX_FINDINGS - 1), own] };
}

/** The result of a job that was skipped because of overload. */
export function abstention(job: AdmittedJob, fitness: Fitness, reporter: Reporter): Result {
  const place = { attempt: 1, final: true, selfCheck: fitness.selfCheck };
  return compose(job, emptyAttempt(fitness.unfit), place, reporter);
}

/** A non-voting result that carries only findings. The coordinator shows it with the incident. */
export function findingsResult(
  job: AdmittedJob,
  findings: readonly Finding[],
  { attempt, selfCheck }: Pick<AttemptFields, 'attempt' | 'selfCheck'>,
  reporter: Reporter,
): Result | null {
  const seen = { ...emptyAttempt(null), findings: findings.slice(0, MAX_FINDINGS) };
  const result = cleanStrings(compose(job, seen, { attempt, selfCheck, final: false }, reporter));
  return findings.length > 0 && resultParser.check(result) ? result : null;
}

/** The monitor's values, in a result that does not vote and so is in no evidence. Also sent if all are missing. */
export function valuesBeside(
  job: AdmittedJob,
  attempts: readonly Attempt[],
  results: readonly Result[],
  reporter: Reporter,
): Result[] {
  const [values, vote] = [attempts.at(-1)?.values, results.at(-1)];
  if (values === undefined || isOneOff(job) || !vote || vote.outcome === 'abstain') return [];
  const { findings, measurements } = values;
  const seen = {
    ...emptyAttempt(null),
    ...(findings.length > 0 && { findings }),
    ...(measurements.length > 0 && { measurements }),
  };
  const place = { attempt: VALUES_ATTEMPT, final: false, selfCheck: vote.selfCheck };
  const result = cleanStrings(compose(job, seen, place, reporter));
  return resultParser.check(result) ? [result] : [];
}

type AttemptFields = Pick<Result, 'attempt' | 'final' | 'selfCheck'>;

function compose(
  job: AdmittedJob,
  attempt: Attempt,
  place: AttemptFields,
  reporter: Reporter,
): ResultV2 {
  const { network, agent, region } = reporter;
  const { steps, measurements } = attempt;
  const findings = listFindings(attempt);
  return {
    v: 2,
    network,
    agent,
    region,
    monitor: job.monitor,
    check: job.check.digest,
    round: job.round,
    attempt: place.attempt,
    final: place.final,
    outcome: attempt.outcome,
    failure: attempt.failure,
    startedAt: formatTimestamp(attempt.startedAtMs),
    durationMs: attempt.durationMs,
    phases: attempt.phases,
    response: attempt.response,
    selfCheck: place.selfCheck,
    warnings: [...attempt.warnings],
    timeoutMs: attempt.timeoutMs,
    ...(steps === undefined ? {} : { steps: [...steps] }),
    ...(findings === undefined ? {} : { findings: [...findings] }),
    ...(measurements === undefined ? {} : { measurements: [...measurements] }),
  };
}

/** An unfit agent's vote becomes an abstention, with the probe's outcome in the detail. */
function asJudged(attempt: Attempt, { unfit: own, steps, isTargets }: Fitness): Attempt {
  if (isTargets === true && attempt.failure !== null)
    return { ...attempt, outcome: 'down', failure: { ...attempt.failure, attribution: 'target' } };
  if (own === null) return steps === undefined ? attempt : { ...attempt, steps };
  const saw =
    attempt.failure === null ? 'up' : `${attempt.failure.class}: ${attempt.failure.detail}`;
  const detail = `${own.detail}; the probe saw ${saw}`.slice(0, 500);
  return { ...attempt, outcome: 'abstain', failure: { ...own, detail } };
}

/** What rate limits answer. nginx's answers 503 unless it is told otherwise. */
const REFUSALS: ReadonlySet<number | null | undefined> = new Set([429, 503]);

/** A signed failure counts as downtime in every audit, so a refusal that may be our own doing is not signed as one. */
function unlessCrowdedOut({ crowded }: AdmittedJob, attempt: Attempt): Attempt {
  const status = attempt.response?.status;
  if (crowded !== true || attempt.outcome !== 'down' || !REFUSALS.has(status)) return attempt;
  const detail = `HTTP ${status} right after other checks of the same server, which may be its rate limit`;
  const failure: Failure = { class: 'rate_limited', attribution: 'network', detail };
  return { ...attempt, outcome: 'abstain', failure };
}

function faulty(job: AdmittedJob, place: AttemptFields, reporter: Reporter): Result {
  const detail = 'the probe produced an invalid result';
  const failure: Failure = { class: 'internal_error', attribution: 'self', detail };
  return compose(job, emptyAttempt(failure), place, reporter);
}

function emptyAttempt(failure: Failure | null): Attempt {
  return {
    startedAtMs: Date.now(),
    durationMs: 0,
    phases: emptyPhases(),
    outcome: 'abstain',
    failure,
    response: null,
    warnings: [],
    timeoutMs: 0,
  };
}
