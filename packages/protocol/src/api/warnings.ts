import Type, { type Static } from 'typebox';
import { AlertSeverity } from '../resources/routing.ts';
import { Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { IncidentAlert, IncidentResource } from './incidents.ts';

/** What the alert of a source has in place of monitors. */
export const InboundDetails = Strict({
  source: Slug,
  group: Nullable(Type.String()),
  labels: Type.Record(Type.String(), Type.String()),
  links: Type.Array(Strict({ label: Type.String(), url: Type.String() })),
});
export type InboundDetails = Static<typeof InboundDetails>;

/** A problem that is not an outage. It costs no uptime and is not signed. */
export const WarningResource = Strict({
  id: Uuid7,
  kind: Type.String({ examples: ['certificate'], description: 'See docs/warnings.md.' }),
  severity: AlertSeverity,
  state: Type.Enum(['open', 'resolved']),
  summary: Type.String(),
  reason: Type.String(),
  /** What to do about it. */
  advice: Nullable(Type.String()),
  /** The first 100 monitors that see it; once it is resolved, that saw it. */
  monitors: Type.Array(Slug),
  monitorCount: Type.Integer({ minimum: 0 }),
  regions: Type.Array(Type.String()),
  inbound: Type.Optional(InboundDetails),
  slo: Type.Optional(Type.String({ description: 'For the kind `burn`: the id of its SLO.' })),
  openedAt: Timestamp,
  resolvedAt: Nullable(Timestamp),
  /** Why it was resolved. */
  resolution: Nullable(Type.String()),
  acknowledged: IncidentResource.properties.acknowledged,
});
export type WarningResource = Static<typeof WarningResource>;

export const WarningDetail = Strict({
  ...WarningResource.properties,
  /** The channels that it is routed to, and what holds their notifications back. */
  alerts: Type.Array(IncidentAlert),
  /** Present if its escalation has a step left, to which it can be escalated. */
  hasNextStep: Type.Optional(Type.Boolean()),
});
export type WarningDetail = Static<typeof WarningDetail>;
