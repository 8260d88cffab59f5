/** Runs a job: attempts, canaries and results, honest or not. */
import {
  formatTimestamp,
  type FailureClass,
  type Job,
  type Result,
  type Vote,
} from '@trustmonitor/protocol';
import { OVERTIME_MS, type AdmittedJob } from '../../../packages/agent/src/jobs/admit.ts';
import type { Rng } from '../kernel/rng.ts';
import type { Simulation } from '../kernel/simulation.ts';
import type { Agent } from './agent.ts';
import { NETWORK, type Provenance, type SealedResult } from './notary.ts';
import type { Region } from './region.ts';
import type { Target } from './target.ts';

/** The ways an agent can lie, all signed with its own enrolled key. */
export const LIES = [
  /** The opposite of what it saw. */
  'inverted',
  /** Always `down`. */
  'down',
  /** Both, as the same attempt of the same round. */
  'contradicting',
  /** What it saw, and the opposite as a vote in the round before. */
  'stale',
  /** The opposite, dated ten minutes ago. */
  'backdated',
  /** The opposite, in the name of another agent. */
  'impersonating',
] as const;
export type Lie = (typeof LIES)[number];

export interface ProbeParts {
  readonly sim: Simulation;
  readonly rng: Rng;
  readonly isTrueToCanaries: boolean;
  readonly testsEachPart: boolean;
  readonly givesWholeTimeout: boolean;
  watch(monitor: string): {
    readonly target: Target;
    readonly isSilentWhenDown: boolean;
    readonly answerMs: number | undefined;
  };
  regionOf(agent: Agent): Region;
}

const ANSWER_MS = { min: 5, max: 150 } as const;
const CANARY_MS = 20;
/** TCP, TLS and the request. */
const ROUND_TRIPS = 3;
/** Missing the deadline by more than this means that the machine was paused. */
const LATE_MS = 250;
const BACKOFF_MS = 200;
const BACKDATED_MS = 600_000;

/** Why an agent abstains. */
type Unfit = Extract<FailureClass, `agent_${string}` | 'job_late'>;

interface Attempt {
  readonly failed: boolean;
  /** If the agent's resolver or route caused it. */
  readonly ownFailure: FailureClass | null;
  /** It timed out with less than its full time. */
  readonly isLate: boolean;
  readonly provenance: Provenance;
  readonly durationMs: number;
}

/** Runs the job in virtual time and hands over its results, in order of attempt. */
export function probe(
  agent: Agent,
  job: AdmittedJob,
  parts: ProbeParts,
  done: (results: readonly SealedResult[]) => void,
): void {
  const { sim } = parts;
  const attempts: Attempt[] = [];
  const attempt = (): void => {
    const made = request(agent, job, parts, attempts.length > 0);
    attempts.push(made);
    sim.after(made.durationMs, agent, `probed ${job.monitor}`, () => {
      const mayRetry = attempts.length === 1 && sim.now + BACKOFF_MS < job.deadlineAt;
      if (!made.failed) conclude(null);
      else if (made.isLate && parts.givesWholeTimeout)
        done(report(agent, job, attempts, 'job_late'));
      else if (mayRetry) sim.after(BACKOFF_MS, agent, 'tries again', attempt);
      else sim.after(CANARY_MS, agent, 'asks canaries', () => conclude(canaries()));
    });
  };
  const isRecheck = job.recheckCanaries === true;
  const beganAt = sim.now;
  const region = parts.regionOf(agent);
  const canaries = (): boolean => {
    if (!parts.isTrueToCanaries || region.believesCanaries(isRecheck)) return true;
    return agent.canaries.heard(region.canariesAnswer(sim.now), beganAt, sim.now);
  };
  const conclude = (canariesAnswer: boolean | null): void => {
    // An agent that was paused past its deadline abstains.
    const isStopped = sim.now > job.deadlineAt + LATE_MS;
    const unfit =
      canariesAnswer === false ? 'agent_offline' : isStopped ? 'agent_overloaded' : null;
    done(report(agent, job, attempts, unfit ?? (canariesAnswer === null ? null : ownFault())));
  };
  const ownFault = (): Unfit | null => {
    const failure = attempts.at(-1)?.ownFailure ?? 'connect_refused';
    const part = agent.own.blame(failure, job.check.definition, beganAt, sim.now);
    if (part === undefined || !parts.testsEachPart) return null;
    return part === 'names' ? 'agent_dns_failed' : 'agent_route_failed';
  };
  attempt();
}

function request(agent: Agent, job: AdmittedJob, parts: ProbeParts, isRetry: boolean): Attempt {
  const { sim, rng } = parts;
  const at = sim.now;
  const { target, isSilentWhenDown, answerMs } = parts.watch(job.monitor);
  const targetFails = target.fails(agent.region, at, rng);
  const region = parts.regionOf(agent);
  const ownFailure = agent.own.failure(job.check.definition);
  const regionFails = region.fails(at) || ownFailure !== null;
  const leftMs = job.deadlineAt + OVERTIME_MS - at;
  const isTooSlow = !targetFails && !regionFails && answerMs !== undefined && answerMs > leftMs;
  const failed = targetFails || regionFails || isTooSlow;
  const cause = failed && !targetFails ? 'noise' : 'honest';
  const waits =
    isTooSlow || (failed && ownFailure !== 'dns_failure' && (regionFails || isSilentWhenDown));
  // An agent cannot tell why no answer came. If a retry is cut short, the earlier failure counts.
  const isLate = isTooSlow || (waits && !isRetry && leftMs < job.check.definition.timeoutMs);
  const durationMs = waits
    ? Math.max(0, isLate && parts.givesWholeTimeout ? leftMs : job.deadlineAt - at)
    : (answerMs ?? rng.between(ANSWER_MS.min, ANSWER_MS.max)) + ROUND_TRIPS * region.roundTripMs;
  const canariesAgain = job.recheckCanaries === true;
  return {
    failed,
    ownFailure,
    isLate,
    provenance: { cause, probedAt: at, canariesAgain },
    durationMs,
  };
}

/** The results to report, falsified if the agent lies. */
function report(
  agent: Agent,
  job: Job,
  attempts: readonly Attempt[],
  unfit: Unfit | null,
): SealedResult[] {
  const honest = attempts.map(({ failed, provenance, durationMs }, i): SealedResult => {
    const final = i === attempts.length - 1;
    const abstains = failed && final ? unfit : null;
    const outcome: Vote = !failed ? 'up' : abstains === null ? 'down' : 'abstain';
    const at = provenance.probedAt + agent.skewMs;
    const seen = { attempt: i + 1, final, outcome, unfit: abstains, at, durationMs };
    return { result: compose(agent, job, seen), provenance };
  });
  return agent.lie === null ? honest : falsify(agent, honest, agent.lie);
}

interface Seen {
  readonly attempt: number;
  readonly final: boolean;
  readonly outcome: Vote;
  readonly unfit: Unfit | null;
  readonly at: number;
  readonly durationMs: number;
}

const NO_PHASES: Result['phases'] = {
  resolveUs: null,
  connectUs: null,
  tlsUs: null,
  processingUs: null,
  transferUs: null,
  totalUs: 0,
};
const SELF_CHECK: Result['selfCheck'] = { canaries: null, loopDelayUs: 0, queued: 0 };

function compose(agent: Agent, job: Job, seen: Seen): Result {
  return {
    v: 2,
    network: NETWORK,
    agent: agent.name,
    region: agent.region,
    monitor: job.monitor,
    check: job.check.digest,
    round: job.round,
    attempt: seen.attempt,
    final: seen.final,
    outcome: seen.outcome,
    failure: seen.unfit && { class: seen.unfit, attribution: 'self', detail: '' },
    startedAt: formatTimestamp(seen.at),
    durationMs: seen.durationMs,
    phases: NO_PHASES,
    response: null,
    selfCheck: SELF_CHECK,
    warnings: [],
    timeoutMs: job.check.definition.timeoutMs,
  };
}

function falsify(agent: Agent, honest: readonly SealedResult[], lie: Lie): SealedResult[] {
  const last = honest.at(-1);
  if (last === undefined) return [];
  const { result, provenance } = last;
  const opposite: Vote = result.outcome === 'down' ? 'up' : 'down';
  const forged = (fields: Partial<Result>): SealedResult => ({
    result: { ...result, ...fields } as Result,
    provenance: { ...provenance, cause: 'lie' },
  });
  const before = agent.lastRound;
  agent.lastRound = result.round;
  switch (lie) {
    case 'inverted':
      return [forged({ outcome: opposite })];
    case 'down':
      return [forged({ outcome: 'down' })];
    case 'contradicting':
      return [forged({ outcome: opposite }), ...honest, forged({ outcome: opposite, attempt: 3 })];
    case 'stale':
      return [...honest, forged({ outcome: opposite, round: before ?? result.round })];
    case 'backdated': {
      const at = provenance.probedAt - BACKDATED_MS;
      return [forged({ outcome: opposite, startedAt: formatTimestamp(at) })];
    }
    case 'impersonating':
      return [forged({ outcome: opposite, agent: 'somebody-else' })];
  }
}
