/** Deployments and DORA metrics. */
import Type, { type Static } from 'typebox';
import { DeployedVersion } from '../evidence-schemas/gate.ts';
import { Count, Millis, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { ServiceName } from '../selectors/service.ts';
import { writtenText } from '../parsing/text.ts';
import { Instant } from '../values/time-schemas.ts';

const FINAL_OUTCOMES = ['succeeded', 'failed', 'rolled_back'] as const;

/** `failed`: its rollout did not complete. `rolled_back`: went live and was reverted. `running`: no end is recorded yet. */
export const DeploymentOutcome = Type.Enum([...FINAL_OUTCOMES, 'running']);
export type DeploymentOutcome = Static<typeof DeploymentOutcome>;

export const DeploymentInput = Strict({
  service: ServiceName,
  version: writtenText(DeployedVersion),
  committedAt: Type.Optional(
    Instant('When the change was committed, such as the oldest deployed commit.'),
  ),
  deployedAt: Type.Optional(Instant('When its rollout started. Default: now.')),
  finishedAt: Type.Optional(Instant('When its rollout ended.')),
  outcome: Type.Optional(
    Type.Enum(DeploymentOutcome.enum, {
      description: 'Default: `succeeded`. Finish one that is `running` when its rollout ends.',
    }),
  ),
  /** The gate's decision with which it starts. */
  decision: Type.Optional(Uuid7),
});
export type DeploymentInput = Static<typeof DeploymentInput>;

export const DeploymentFinish = Strict({
  outcome: Type.Enum([...FINAL_OUTCOMES]),
  /** The gate's decision about its canary. */
  decision: Type.Optional(Uuid7),
});
export type DeploymentFinish = Static<typeof DeploymentFinish>;

export const DeploymentResource = Strict({
  id: Uuid7,
  service: ServiceName,
  version: DeployedVersion,
  committedAt: Nullable(Timestamp),
  deployedAt: Timestamp,
  /** Absent unless the end of its rollout was recorded. */
  finishedAt: Type.Optional(Timestamp),
  outcome: DeploymentOutcome,
  /** The gate's decisions about it, oldest first. Absent unless the rollout named them. */
  decisions: Type.Optional(Type.Array(Uuid7)),
  createdAt: Timestamp,
  createdBy: Type.String(),
});
export type DeploymentResource = Static<typeof DeploymentResource>;

interface Reported extends Pick<DeploymentResource, 'version' | 'outcome'> {
  readonly service?: string;
  readonly decisions?: readonly string[];
}

/**
 * Merges each report of a rollback into the last live deployment of its version. A gated rollout that rolled itself
 * back is no such report. Both lists are oldest first.
 */
export function mergeRollbacks<T extends Reported>(
  reported: readonly T[],
  merge: (deployment: T, rollback: T) => T = (deployment) => deployment,
): T[] {
  const newest = new Map<string, number>();
  const all: T[] = [];
  for (const one of reported) {
    const { service = '', version, outcome, decisions = [] } = one;
    const key = `${service} ${version}`;
    const at = newest.get(key) ?? -1;
    const before = all[at];
    if (outcome === 'rolled_back' && decisions.length === 0 && before !== undefined) {
      all[at] = { ...merge(before, one), outcome };
      continue;
    }
    if (outcome !== 'failed') newest.set(key, all.length);
    all.push(one);
  }
  return all;
}

/** A metric with its definition and sample size. */
const Measure = <U extends string>(unit: U) =>
  Strict({
    /** Null without enough data; see `reason`. */
    value: Nullable(Type.Number()),
    unit: Type.Literal(unit),
    /** The number of deployments or incidents. */
    n: Count,
    reason: Nullable(Type.String()),
    definition: Type.String(),
  });

export const DoraMetrics = Strict({
  service: ServiceName,
  from: Timestamp,
  to: Timestamp,
  /** An incident that opens this soon after a deployment is attributed to it. */
  windowMs: Millis,
  monitors: Type.Array(Slug),
  deploymentFrequency: Measure('per_day'),
  leadTime: Measure('ms'),
  changeFailureRate: Measure('ratio'),
  /** From the incidents of failed deployments alone. */
  failedDeploymentRecovery: Measure('ms'),
  /** From all incidents of the service. */
  timeToRestore: Measure('ms'),
  /** Deployments of the period that failed, newest first; at most 100. */
  failures: Type.Array(
    Strict({
      deployment: Uuid7,
      version: DeployedVersion,
      deployedAt: Timestamp,
      outcome: DeploymentOutcome,
      /** The first attributed incident; null if only the outcome marks it as failed. */
      incident: Nullable(Uuid7),
    }),
  ),
});
export type DoraMetrics = Static<typeof DoraMetrics>;
