/**
 * The DORA metrics (https://dora.dev/guides/dora-metrics-four-keys/) of one service over a period,
 * from its deployments and from the incidents of its monitors.
 *
 * An incident is attributed to the latest deployment, from the start of its rollout until the window after its
 * end. A deployment failed if its outcome says so or if it has an incident. The newest deployment is left out of
 * the failure rate until it fails or its window ends.
 *
 * A canary that was never promoted did not go live, and counts in no figure. An incident that began during its
 * rollout belongs to no deployment.
 *
 * A deployment and later reports of its rollback count as one deployment: the first, with the outcome
 * of the last.
 */
import {
  DAY_MS,
  HOUR_MS,
  measureOutage,
  mergeRollbacks,
  type DeploymentOutcome,
} from '@trustmonitor/protocol';

export interface Deployed {
  readonly id: string;
  readonly version: string;
  /** The start of its rollout, and the end if that is known. */
  readonly deployedAtMs: number;
  readonly finishedAtMs?: number | undefined;
  readonly committedAtMs: number | null;
  readonly outcome: DeploymentOutcome;
  readonly decisions?: readonly string[];
}

export interface Outage {
  readonly id: string;
  readonly openedAtMs: number;
  /** Its first failed check. Default: when it opened. */
  readonly beganAtMs?: number;
  /** Null while it is open. */
  readonly resolvedAtMs: number | null;
  /** The first check of its recovery. Default: when it was resolved. */
  readonly endedAtMs?: number | null;
  /** Its down and partial time, by its monitor's timeline. */
  readonly outageMs?: number;
  readonly unobservedMs?: number;
}

export interface DoraInput {
  /** From `fromMs` up to, not including, `toMs`. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly windowMs: number;
  readonly nowMs: number;
  /** The service's first deployment ever. Nothing is known of the days before it. */
  readonly firstAtMs?: number | undefined;
  /**
   * As reported, oldest first, covering the period plus the window on either side. Those outside the
   * period are only used to attribute incidents and rollbacks.
   */
  readonly deployments: readonly Deployed[];
  /** Those that opened from `fromMs` on and before `toMs + windowMs`. */
  readonly incidents: readonly Outage[];
}

export interface Figure {
  /** Null without enough data; see `reason`. */
  readonly value: number | null;
  readonly n: number;
  readonly reason: string | null;
}

export interface Failure {
  readonly deployment: Deployed;
  /** The first attributed incident; null if only the outcome marks it as failed. */
  readonly incident: Outage | null;
}

export interface Dora {
  /** Deployments per day that went live. */
  readonly deploymentFrequency: Figure;
  /** Median milliseconds from commit to going live. */
  readonly leadTime: Figure;
  /** 0 to 1. */
  readonly changeFailureRate: Figure;
  /** Median milliseconds of the incidents that belong to deployments of the period. */
  readonly failedDeploymentRecovery: Figure;
  /** Median milliseconds of all incidents that opened in the period. */
  readonly timeToRestore: Figure;
  /** Oldest first. */
  readonly failures: readonly Failure[];
}

/** A job that was killed never reports its end, and must not get the blame indefinitely. */
const LONGEST_OPEN_ROLLOUT_MS = HOUR_MS;

/** Until when a rollout was changing the service. */
export function rolloutEndMs(
  one: Pick<Deployed, 'deployedAtMs' | 'finishedAtMs' | 'outcome'>,
): number {
  if (one.outcome === 'running') return one.deployedAtMs + LONGEST_OPEN_ROLLOUT_MS;
  return one.finishedAtMs ?? one.deployedAtMs;
}

export function doraOf(reported: DoraInput): Dora {
  const neverPromoted = new Set(reported.deployments.filter(isUnpromoted).map(({ id }) => id));
  const merged = mergeRollbacks(reported.deployments, withCommit);
  const canaries = merged.filter(({ id }) => neverPromoted.has(id));
  const input = { ...reported, deployments: merged.filter(({ id }) => !neverPromoted.has(id)) };
  const { fromMs, toMs, deployments, incidents } = input;
  const isWithin = (atMs: number): boolean => atMs >= fromMs && atMs < toMs;
  const inPeriod = deployments.filter(({ deployedAtMs }) => isWithin(deployedAtMs));
  const live = inPeriod.filter(wentLive);
  // None were reported, which does not mean that there were none.
  const none = merged.some(({ deployedAtMs }) => isWithin(deployedAtMs))
    ? 'no deployment of the period went live'
    : 'no deployment of the period is known';
  const belonging = belongingTo({
    ...input,
    incidents: incidents.filter((one) => !canaries.some((canary) => beganDuring(one, canary))),
  });
  const failures = inPeriod.flatMap((deployment): Failure[] => {
    const incident = belonging.get(deployment.id)?.[0] ?? null;
    const { outcome } = deployment;
    const isFailed = outcome === 'failed' || outcome === 'rolled_back' || incident !== null;
    return isFailed ? [{ deployment, incident }] : [];
  });
  return {
    deploymentFrequency: frequencyOf(live.length, none, input),
    leadTime: leadTimeOf(live),
    changeFailureRate: failureRateOf(inPeriod, failures, none, input),
    failedDeploymentRecovery: restoreOf(
      inPeriod.flatMap(({ id }) => belonging.get(id) ?? []),
      'no incident followed a deployment of the period',
    ),
    timeToRestore: restoreOf(
      incidents.filter(({ openedAtMs }) => isWithin(openedAtMs)),
      'no incident opened in the period',
    ),
    failures,
  };
}

const withCommit = (deployment: Deployed, rollback: Deployed): Deployed => ({
  ...deployment,
  committedAtMs: deployment.committedAtMs ?? rollback.committedAtMs,
});

/** Incidents by deployment, oldest first. */
function belongingTo({ deployments, incidents, windowMs }: DoraInput): Map<string, Outage[]> {
  const belonging = new Map<string, Outage[]>();
  for (const incident of incidents.toSorted((a, b) => a.openedAtMs - b.openedAtMs)) {
    const { openedAtMs } = incident;
    const last = deployments.findLast(({ deployedAtMs }) => deployedAtMs <= openedAtMs);
    if (last === undefined || openedAtMs - rolloutEndMs(last) > windowMs) continue;
    const others = belonging.get(last.id);
    if (others === undefined) belonging.set(last.id, [incident]);
    else others.push(incident);
  }
  return belonging;
}

const beganDuring = ({ openedAtMs, beganAtMs = openedAtMs }: Outage, rollout: Deployed): boolean =>
  beganAtMs >= rollout.deployedAtMs && beganAtMs <= rolloutEndMs(rollout);

const wentLive = ({ outcome }: Deployed): boolean => outcome !== 'failed' && outcome !== 'running';

/**
 * Asked before rollbacks are merged: a canary that was promoted and taken back later did go live. One whose promotion or
 * rollback failed may have reached all users, so it counts like any rollout that failed.
 */
const isUnpromoted = ({ outcome, decisions = [] }: Deployed): boolean =>
  decisions.length > 0 && (outcome === 'rolled_back' || outcome === 'running');

function frequencyOf(
  n: number,
  none: string,
  { fromMs, toMs, firstAtMs = fromMs }: DoraInput,
): Figure {
  if (toMs - fromMs < DAY_MS) return missing(n, 'the period is shorter than a day');
  if (n === 0) return missing(0, none);
  const days = Math.max(1, (toMs - Math.max(fromMs, firstAtMs)) / DAY_MS);
  return { value: n / days, n, reason: null };
}

function leadTimeOf(live: readonly Deployed[]): Figure {
  const leadsMs = live.flatMap((one) =>
    one.committedAtMs === null ? [] : [rolloutEndMs(one) - one.committedAtMs],
  );
  return medianOf(leadsMs, 'no deployment that went live has a time of commit');
}

function failureRateOf(
  inPeriod: readonly Deployed[],
  failures: readonly Failure[],
  none: string,
  { deployments, windowMs, nowMs }: DoraInput,
): Figure {
  const failed = new Set(failures.map(({ deployment }) => deployment.id));
  const newest = deployments.at(-1)?.id;
  const decided = inPeriod.filter(
    (one) =>
      failed.has(one.id) ||
      (one.outcome !== 'running' && (one.id !== newest || rolloutEndMs(one) + windowMs <= nowMs)),
  );
  const n = decided.length;
  if (n > 0) return { value: failed.size / n, n, reason: null };
  return missing(0, inPeriod.length === 0 ? none : 'the only deployment is too recent to judge');
}

/** Counts resolved incidents only: an open one has no duration yet. */
function restoreOf(incidents: readonly Outage[], none: string): Figure {
  const durationsMs = incidents.flatMap((one) => {
    const { openedAtMs, beganAtMs = openedAtMs, resolvedAtMs, endedAtMs = null } = one;
    return resolvedAtMs === null
      ? []
      : measureOutage({ ...one, beganAtMs, endedAtMs }, resolvedAtMs);
  });
  return medianOf(durationsMs, incidents.length === 0 ? none : 'every such incident is still open');
}

function medianOf(values: readonly number[], none: string): Figure {
  const n = values.length;
  const sorted = values.toSorted((a, b) => a - b);
  const upper = sorted[Math.floor(n / 2)];
  const lower = sorted[Math.floor((n - 1) / 2)];
  if (upper === undefined || lower === undefined) return missing(0, none);
  return { value: (lower + upper) / 2, n, reason: null };
}

const missing = (n: number, reason: string): Figure => ({ value: null, n, reason });
