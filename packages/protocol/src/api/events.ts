import Type, { type Static } from 'typebox';
import { Micros, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { AlertSeverity } from '../resources/routing.ts';
import { DeploymentOutcome } from './deployments.ts';
import { QuarantineReason } from './network.ts';
import { Verdict, Vote } from '../votes/verdict.ts';
import { AnomalyKind } from '../monitors/anomalies.ts';

const incident = {
  at: Timestamp,
  incident: Uuid7,
  monitor: Slug,
  verdict: Verdict,
};

/** The events of `GET /v1/events`, each sent after its commit. */
export const LiveEvent = Type.Union([
  Strict({
    type: Type.Literal('vote.cast'),
    at: Timestamp,
    monitor: Slug,
    round: Uuid7,
    region: Slug,
    agent: Slug,
    vote: Vote,
    /** How long the probe took; null where nothing was probed. */
    latencyUs: Nullable(Micros),
  }),
  Strict({
    type: Type.Literal('verdict.changed'),
    at: Timestamp,
    monitor: Slug,
    round: Uuid7,
    from: Nullable(Verdict),
    to: Verdict,
  }),
  Strict({ type: Type.Literal('incident.opened'), ...incident }),
  Strict({
    type: Type.Literal('incident.updated'),
    ...incident,
    /** Present if somebody has answered, and absent if the outage itself has changed. */
    change: Type.Optional(Type.Enum(['acknowledged', 'unacknowledged', 'escalated', 'noted'])),
    by: Type.Optional(Type.String()),
  }),
  Strict({ type: Type.Literal('incident.resolved'), ...incident }),
  Strict({
    type: Type.Literal('agent.lost'),
    at: Timestamp,
    agent: Slug,
    region: Slug,
    lastSeenAt: Timestamp,
  }),
  Strict({
    type: Type.Enum(['agent.flagged', 'agent.cleared']),
    at: Timestamp,
    agent: Slug,
    /** Monitors on which it disagrees with the quorum; empty once cleared. */
    monitors: Type.Array(Slug),
  }),
  Strict({
    /** The monitor starts or stops flapping. */
    type: Type.Enum(['monitor.flapping', 'monitor.settled']),
    at: Timestamp,
    monitor: Slug,
  }),
  Strict({
    type: Type.Enum(['region.quarantined', 'region.released']),
    at: Timestamp,
    region: Slug,
    reason: QuarantineReason,
  }),
  Strict({
    type: Type.Enum(['region.drained', 'region.undrained']),
    at: Timestamp,
    region: Slug,
    by: Type.String(),
  }),
  Strict({
    type: Type.Enum(['agent.drained', 'agent.undrained']),
    at: Timestamp,
    agent: Slug,
    region: Slug,
    by: Type.String(),
  }),
  Strict({
    type: Type.Enum(['monitor.anomalous', 'monitor.normal']),
    at: Timestamp,
    monitor: Slug,
    kind: AnomalyKind,
    summary: Type.String(),
  }),
  Strict({
    /** It is updated when its severity or its stage changes. */
    type: Type.Enum([
      'warning.opened',
      'warning.updated',
      'warning.acknowledged',
      'warning.resolved',
    ]),
    at: Timestamp,
    warning: Uuid7,
    kind: Type.String({ examples: ['certificate'] }),
    severity: AlertSeverity,
    /** One of the monitors that see it. Absent for the warning of a source or an SLO. */
    monitor: Type.Optional(Slug),
  }),
  Strict({
    type: Type.Enum(['deployment.added', 'deployment.finished']),
    at: Timestamp,
    deployment: Uuid7,
    service: Type.String(),
    version: Type.String(),
    outcome: DeploymentOutcome,
  }),
  Strict({
    /** A resource is written when it is created or edited. */
    type: Type.Enum(['resource.written', 'resource.deleted']),
    at: Timestamp,
    kind: Type.String({ examples: ['monitor', 'channel', 'status_page'] }),
    /** Its id. */
    resource: Type.String(),
    /** Present if it is a monitor. */
    monitor: Type.Optional(Slug),
  }),
]);
export type LiveEvent = Static<typeof LiveEvent>;
