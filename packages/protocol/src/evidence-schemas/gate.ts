/** The signed statement of a gate decision: facts, rules and outcome. Signed numbers are always integers. */
import Type, { type Static } from 'typebox';
import { Count, Millis, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { ServiceName } from '../selectors/service.ts';
import { Verdict } from '../votes/verdict.ts';
import { StatementOf, KeyRingRef } from './statement.ts';

export const GATE_PREDICATE_TYPE = 'https://trustmonitor.dev/predicates/gate/v1';

/** More monitors than one service has; a decision names each of them. */
export const MAX_GATE_MONITORS = 500;

/** Two indicators for each monitor's own SLO, and for 100 standalone SLOs. */
export const MAX_GATE_OBJECTIVES = 1_200;

/** The deployment's stage, as defined in the coordinator's settings. */
export const GateStage = Type.String({
  pattern: '^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$',
  examples: ['production'],
});

/** A tag, a commit or a build number. */
export const DeployedVersion = Type.String({
  minLength: 1,
  maxLength: 200,
  pattern: '^[^\\u0000-\\u001f\\u007f]+$',
  examples: ['v1.42.0'],
});

const Signed = Type.Integer({
  minimum: Number.MIN_SAFE_INTEGER,
  maximum: Number.MAX_SAFE_INTEGER,
});

/** An enabled monitor of the service, with its latest verdict. */
export const GateMonitor = Strict({
  monitor: Slug,
  /** Null before its first round has closed. */
  verdict: Nullable(Verdict),
  /** How long ago its last round was; null before the first. */
  decidedMsAgo: Nullable(Millis),
  /** The age at which the verdict is stale. */
  staleAfterMs: Millis,
});
export type GateMonitor = Static<typeof GateMonitor>;

export const GateIncident = Strict({
  incident: Uuid7,
  monitor: Slug,
  kind: Type.Enum(['down', 'partial']),
  openedAt: Timestamp,
});
export type GateIncident = Static<typeof GateIncident>;

/** The p99 latency of successful probes in the latest rounds. */
export const GateLatency = Strict({
  /** Interpolated inside its bucket; null without a single sample. */
  p99Us: Nullable(Count),
  samples: Count,
  windowMs: Millis,
  /** Whether the window had to be longer than 30 s to hold enough samples. */
  widened: Type.Boolean(),
});
export type GateLatency = Static<typeof GateLatency>;

/** An SLO that covers monitors of the service. */
export const GateObjective = Strict({
  objective: Type.String({ minLength: 1, maxLength: 200 }),
  sli: Type.Enum(['availability', 'latency']),
  /** Negative if overspent; null without measurements. */
  budgetLeftPpm: Nullable(Signed),
  /** Thousandths: 1000 spends exactly the budget in the objective's period. */
  burnRateMilli: Nullable(Count),
  /** The window of `burnRateMilli`. */
  burnWindowMs: Nullable(Millis),
});
export type GateObjective = Static<typeof GateObjective>;

/** User requests in one period. */
export const GateRequests = Strict({
  requests: Count,
  /** Failed, abandoned or passed over. Before 0.9.0, only 5xx. */
  errors: Count,
  /** Null where the log has no latencies, or there was no request. */
  p99Us: Nullable(Count),
});
export type GateRequests = Static<typeof GateRequests>;

/** Chances are p-values in millionths. `alerting/src/gate/exact.ts` has the tests. */
export const GateTraffic = Strict({
  windowMs: Millis,
  /** The stage under test, or all stages together. */
  own: GateRequests,
  /** All other stages of the service, in the same window. */
  others: GateRequests,
  errorsByChancePpm: Count,
  /** Own requests that were slower than the 99th percentile of the others; null without latencies. */
  slow: Nullable(Count),
  slowByChancePpm: Nullable(Count),
  /** For own requests above the stage's limit; null without latencies or a limit. */
  overLimitByChancePpm: Nullable(Count),
});
export type GateTraffic = Static<typeof GateTraffic>;

export const GateFacts = Strict({
  service: ServiceName,
  stage: GateStage,
  /** The version to deploy, if given. */
  version: Nullable(DeployedVersion),
  at: Timestamp,
  /** Leaves of the log when the incidents were read; null where the network keeps none. */
  logSize: Nullable(Count),
  monitors: Type.Array(GateMonitor, { maxItems: MAX_GATE_MONITORS }),
  disabledMonitors: Type.Array(Slug, { maxItems: MAX_GATE_MONITORS }),
  /** The open incidents of enabled and disabled monitors. */
  incidents: Type.Array(GateIncident, { maxItems: MAX_GATE_MONITORS }),
  /** Whether much of the fleet changed at once, so that incidents are held back. */
  incidentsHeld: Type.Boolean(),
  /** Null where no monitor of the service measures a latency. */
  latency: Nullable(GateLatency),
  /** Empty: the service has no objective that is measured. */
  objectives: Type.Array(GateObjective, { maxItems: MAX_GATE_OBJECTIVES }),
  /** Ignored, because all their monitors in this service are disabled. Older decisions omit it. */
  pausedObjectives: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 200 }), { maxItems: MAX_GATE_OBJECTIVES }),
  ),
  /** Absent if this stage's requests are neither read nor required. */
  traffic: Type.Optional(GateTraffic),
});
export type GateFacts = Static<typeof GateFacts>;

/** The thresholds of one stage. */
export const GateThresholds = Strict({
  maxOpenIncidents: Count,
  minBudgetLeftPpm: Signed,
  maxBurnRateMilli: Count,
  /** Null: no latency limit. */
  maxP99Us: Nullable(Count),
});
export type GateThresholds = Static<typeof GateThresholds>;

export const GATE_RULES = [
  'service.monitored',
  'monitoring.current',
  'incidents.open',
  'budget.left',
  'burn.rate',
  'latency.p99',
  'traffic.errors',
  'traffic.latency',
] as const;
export type GateRule = (typeof GATE_RULES)[number];

export const GateRuleResult = Strict({
  rule: Type.Enum([...GATE_RULES]),
  /** `unknown`: a fact is missing, so nothing is allowed. `skipped`: it does not apply. */
  result: Type.Enum(['passed', 'failed', 'unknown', 'skipped']),
  detail: Type.String({ maxLength: 1_000 }),
});
export type GateRuleResult = Static<typeof GateRuleResult>;

/** The policy that decided. */
export const GatePolicy = Type.Union([
  Strict({ kind: Type.Literal('built-in'), version: Type.Literal(1) }),
  Strict({
    kind: Type.Literal('opa'),
    /** Without user, password and query, which may be secret. */
    url: Type.String({ maxLength: 2_048 }),
    /** The id in OPA's decision log; null if OPA keeps none or did not respond. */
    decisionId: Nullable(Type.String({ maxLength: 200 })),
  }),
]);
export type GatePolicy = Static<typeof GatePolicy>;

/** Only `allowed` lets a deployment through. `indeterminate`: the policy was unavailable, or facts were missing. */
export const GateOutcome = Type.Enum(['allowed', 'refused', 'indeterminate']);
export type GateOutcome = Static<typeof GateOutcome>;

export const GatePredicate = Strict({
  network: Slug,
  decision: Uuid7,
  recordedAt: Timestamp,
  keyring: KeyRingRef,
  facts: GateFacts,
  thresholds: GateThresholds,
  policy: GatePolicy,
  outcome: GateOutcome,
  /** Why it was not allowed; empty when it was. */
  reasons: Type.Array(Type.String({ maxLength: 1_000 }), { maxItems: 64 }),
  /** The results of the built-in rules; empty for an external policy. */
  rules: Type.Array(GateRuleResult, { maxItems: GATE_RULES.length }),
});
export type GatePredicate = Static<typeof GatePredicate>;

/** in-toto Statement v1 about one decision. The subject is the service by the digest of the facts. */
export const GateStatement = StatementOf(GATE_PREDICATE_TYPE, GatePredicate, ServiceName);
export type GateStatement = Static<typeof GateStatement>;
