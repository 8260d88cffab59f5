/** The bodies that webhooks receive. These are the fields that programs may rely on, and a message may have more. */
import Type, { type Static, type TProperties } from 'typebox';
import { Nullable } from '../schema.ts';
import { Verdict } from '../votes/verdict.ts';
import { AlertSeverity } from '../resources/routing.ts';
import { InboundDetails } from './warnings.ts';

const Text = Type.String();
const Texts = Type.Array(Text);
const Time = Type.String({ format: 'date-time', examples: ['2026-01-31T12:00:00.000Z'] });

export const WebhookMonitor = Type.Object({
  id: Text,
  name: Text,
  target: Text,
  type: Type.Optional(Text),
  group: Type.Optional(Text),
  labels: Type.Optional(Type.Object({}, { additionalProperties: Text })),
});

const acknowledged = Type.Optional(
  Type.Object({
    by: Text,
    name: Type.Optional(Text),
    note: Nullable(Text),
    until: Type.Optional(Time),
  }),
);

const describeMessage = <const Types extends string[], Fields extends TProperties>(
  types: readonly [...Types],
  fields: Fields,
) => Type.Object({ type: Type.Enum(types), at: Time, summary: Text, ...fields });

export const WebhookIncident = describeMessage(
  [
    'incident.opened',
    'incident.updated',
    'incident.escalated',
    'incident.reminder',
    'incident.acknowledged',
    'incident.resolved',
  ],
  {
    incident: Text,
    monitor: WebhookMonitor,
    verdict: Verdict,
    verdictNow: Type.Optional(Verdict),
    reason: Text,
    cause: Nullable(Text),
    failureClass: Nullable(Text),
    serverSays: Type.Optional(Text),
    effects: Type.Optional(Texts),
    changes: Texts,
    dissent: Type.Array(Type.Object({ region: Text, saw: Text })),
    regions: Texts,
    regionsDown: Texts,
    acknowledged,
    since: Time,
    beganAt: Type.Optional(Time),
    beganUnseen: Type.Optional(Type.Boolean()),
    endedAt: Type.Optional(Time),
    notifiedAt: Type.Optional(Time),
    outageMs: Type.Optional(Type.Number()),
    unobservedMs: Type.Optional(Type.Number()),
    runbook: Nullable(Text),
    links: Type.Object({
      incident: Text,
      evidence: Text,
      api: Type.Optional(Type.Object({ incident: Text, evidence: Text })),
      runbook: Text,
      dashboard: Nullable(Text),
    }),
    trace: Nullable(Type.Object({ id: Text, url: Nullable(Text) })),
    verify: Text,
  },
);

export const WebhookWarning = describeMessage(
  [
    'warning.opened',
    'warning.updated',
    'warning.escalated',
    'warning.reminder',
    'warning.acknowledged',
    'warning.resolved',
  ],
  {
    warning: Text,
    key: Text,
    kind: Text,
    severity: AlertSeverity,
    isOneOff: Type.Optional(Type.Boolean()),
    monitor: WebhookMonitor,
    reason: Text,
    advice: Nullable(Text),
    regions: Texts,
    acknowledged,
    since: Time,
    inbound: Type.Optional(InboundDetails),
    runbook: Nullable(Text),
    links: Type.Object({ warning: Text, runbook: Text }),
  },
);

export const WebhookFlapping = describeMessage(['monitor.flapping', 'monitor.settled'], {
  monitor: WebhookMonitor,
  verdict: Verdict,
  verdictNow: Type.Optional(Verdict),
  reason: Type.Optional(Text),
  openIncident: Type.Optional(Text),
  acknowledged,
  since: Time,
  runbook: Nullable(Text),
  links: Type.Object({ incident: Text, runbook: Text }),
});

export const WebhookAnomaly = describeMessage(['monitor.anomalous', 'monitor.normal'], {
  warning: Type.Optional(Text),
  kind: Text,
  monitor: WebhookMonitor,
  reason: Text,
  regions: Texts,
  since: Time,
  runbook: Nullable(Text),
  links: Type.Object({ baseline: Text, runbook: Text }),
});

export const WebhookSlo = describeMessage(['slo.burning', 'slo.recovered', 'slo.exhausted'], {
  warning: Type.Optional(Text),
  slo: Text,
  name: Text,
  sli: Text,
  monitor: Nullable(Text),
  severity: AlertSeverity,
  objective: Nullable(Type.Object({ target: Type.Number(), window: Text })),
  burn: Type.Optional(
    Type.Object({
      long: Text,
      short: Text,
      longRate: Nullable(Type.Number()),
      shortRate: Nullable(Type.Number()),
    }),
  ),
  budget: Nullable(
    Type.Object({ totalMs: Type.Number(), spentMs: Type.Number(), leftMs: Type.Number() }),
  ),
  since: Time,
  links: Type.Object({ slo: Text, runbook: Text }),
});

export const WebhookNotice = describeMessage(
  ['monitoring.failing', 'monitoring.acknowledged', 'monitoring.recovered'],
  {
    notice: Type.Optional(Text),
    topic: Text,
    subjects: Texts,
    acknowledged,
    since: Time,
    links: Type.Object({ notices: Text, runbook: Text }),
  },
);

const agentLinks = Type.Object({ agents: Text, runbook: Text });

export const WebhookUnknown = describeMessage(['monitoring.unknown', 'monitoring.restored'], {
  notice: Type.Optional(Text),
  unknown: Type.Integer(),
  monitors: Texts,
  silentRegions: Texts,
  acknowledged,
  since: Time,
  links: agentLinks,
});

export const WebhookGap = describeMessage(['monitoring.gap'], {
  reason: Nullable(Text),
  since: Time,
  links: Type.Object({ notices: Text, runbook: Text }),
});

export const WebhookFlaggedAgents = describeMessage(['monitoring.agents_flagged'], {
  agents: Type.Array(
    Type.Object({ agent: Text, agreement: Nullable(Type.Number()), monitors: Texts }),
  ),
  links: agentLinks,
});

export const WebhookWithheld = describeMessage(['alert.withheld'], {
  state: Text,
  severity: AlertSeverity,
  keys: Texts,
});

export const WebhookShift = describeMessage(['shift.started'], {
  rotation: Type.Object({ id: Text, name: Text }),
  until: Nullable(Time),
});

export const WebhookTest = describeMessage(['channel.test'], {});

export const WebhookNotification = Type.Union([
  WebhookIncident,
  WebhookWarning,
  WebhookFlapping,
  WebhookAnomaly,
  WebhookSlo,
  WebhookNotice,
  WebhookUnknown,
  WebhookGap,
  WebhookFlaggedAgents,
  WebhookWithheld,
  WebhookShift,
  WebhookTest,
]);

export const WebhookGroup = describeMessage(['alerts.grouped'], {
  alerts: Type.Array(WebhookNotification),
});

/** What a channel of the type `webhook` receives. */
export const WebhookMessage = Type.Union([WebhookNotification, WebhookGroup]);
export type WebhookMessage = Static<typeof WebhookMessage>;

const page = Type.Object({ id: Text, title: Text, url: Text });

/** What a status page's subscriber receives. */
export const SubscriberMessage = Type.Union([
  Type.Object({ type: Type.Enum(['subscription.requested']), page, confirmUrl: Text }),
  Type.Object({
    type: Type.Enum(['incident.updated']),
    page,
    incident: Type.Object({
      id: Text,
      title: Text,
      declared: Type.Boolean(),
      impact: Text,
      component: Nullable(Text),
      components: Texts,
      status: Text,
      url: Text,
    }),
    updates: Type.Array(Type.Object({ id: Text, at: Time, phase: Text, text: Text })),
    unsubscribeUrl: Text,
  }),
  Type.Object({
    type: Type.Enum(['maintenance.updated']),
    page,
    maintenance: Type.Object({
      id: Text,
      reason: Text,
      status: Text,
      from: Time,
      until: Time,
      components: Texts,
      replaces: Type.Optional(Text),
    }),
    unsubscribeUrl: Text,
  }),
]);
export type SubscriberMessage = Static<typeof SubscriberMessage>;
