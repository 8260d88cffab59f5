import Type, { type Static } from 'typebox';
import { AlertSeverity } from '../resources/routing.ts';
import { Nullable, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { IncidentAckInput, IncidentAlert } from './incidents.ts';

/** A sentence, and the time that completes it: `Ada is next`, in 8 minutes. */
const Statement = Strict({ text: Type.String(), at: Nullable(Timestamp) });

const Others = Strict({
  count: Type.Integer({ minimum: 0 }),
  /** At most ten, that of the `monitor` in the query first. */
  first: Type.Array(
    Strict({
      id: Uuid7,
      kind: Type.String(),
      monitor: Nullable(Type.String()),
      name: Type.String(),
    }),
  ),
});

/** Something that people answer, whatever raised it. */
export const AlertResource = Strict({
  id: Uuid7,
  kind: Type.String({
    examples: ['outage'],
    description:
      '`outage`, `warning`, `anomaly`, `burn`, `source`, `notice`, or `blind` for a notice that leaves monitors unchecked.',
  }),
  record: Nullable(
    Type.Enum(['incident', 'warning'], { description: 'What has its id, and more details.' }),
  ),
  state: Type.Enum(['firing', 'acknowledged', 'resolved']),
  severity: AlertSeverity,
  needsAnswer: Type.Boolean({
    description:
      'It is urgent, and is not acknowledged, silenced, planned, covered or meant to wake nobody.',
  }),
  title: Type.String(),
  monitor: Nullable(Type.String()),
  target: Nullable(Type.String()),
  /** That of its monitor. */
  group: Nullable(Type.String()),
  reason: Nullable(Type.String()),
  runbook: Type.String(),
  since: Timestamp,
  resolvedAt: Nullable(Timestamp),
  outageMs: Type.Optional(
    Type.Number({ description: 'In the list of resolved alerts: the length of its outage.' }),
  ),
  markedAs: Type.Optional(
    Type.Enum(['false_alarm', 'planned_work'], {
      description: 'In the list of resolved alerts: the correction of its outage.',
    }),
  ),
  acknowledged: Nullable(
    Strict({
      by: Type.String(),
      name: Type.Optional(Type.String()),
      at: Timestamp,
      note: Nullable(Type.String()),
      until: Type.Optional(Timestamp),
    }),
  ),
  /** The silence, maintenance or other alert that holds all its notifications. */
  held: IncidentAlert.properties.held,
  whoKnows: Statement,
  /** No message has arrived, and none is on its way or held. */
  isUnheard: Type.Boolean(),
  /** Null once it is resolved. */
  next: Nullable(Statement),
  /** Whether it can be escalated. */
  hasNextStep: Type.Boolean(),
  /** The other outages of its group, which are answered with it. */
  members: Others,
  /** The alerts that are held because of it. */
  covers: Others,
});
export type AlertResource = Static<typeof AlertResource>;

export const AlertDetail = Strict({
  ...AlertResource.properties,
  /** The channels that it is routed to, and what holds their notifications back. */
  receivers: Type.Array(IncidentAlert),
});
export type AlertDetail = Static<typeof AlertDetail>;

export const AlertAckInput = Strict({
  ...IncidentAckInput.properties,
  group: Type.Optional(
    Type.Boolean({ description: 'Also the other open alerts of its group.', default: true }),
  ),
});
