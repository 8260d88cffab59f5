/** The ways in which an outage would not reach a person, and what a change takes from whatever refers to a monitor. */
import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';

/** The most harmful first. */
export const GAP_KINDS = [
  'nobody',
  'failing_channels',
  'no_verdict',
  'composite_rule',
  'not_on_call',
  'unreachable',
  'late',
  'unknown_escalation',
  'severity',
  'no_carrier',
  'unknown_name',
  'rename',
  'namesake',
  'loss',
  'empty_selector',
] as const;

export const GapResource = Strict({
  id: Type.String({ description: 'The same for as long as the problem lasts.' }),
  kind: Type.Enum([...GAP_KINDS]),
  summary: Type.String({ examples: ['6 monitors page nobody on call'] }),
  remedy: Type.String(),
  /** Null if it is open now. */
  from: Nullable(Timestamp),
  monitors: Type.Array(Slug),
  slos: Type.Array(Slug),
  sources: Type.Array(Slug),
  /** How many of their alerts have reached nobody since it opened. Absent if none. A source has its own count. */
  unreachedAlerts: Type.Optional(Type.Integer({ minimum: 1 })),
  /** The owners of those monitors, whose next apply would undo an edit. Absent if there are none. */
  owners: Type.Optional(Type.Array(Type.String())),
  /** The bulk action `add-recipient` with this recipient closes the gap of the monitors. */
  fix: Type.Optional(
    Strict({
      recipient: Type.String({ examples: ['rotation:primary'] }),
      name: Type.String({ examples: ['Primary'] }),
      withEscalation: Type.Optional(
        Type.Boolean({
          description: 'The routing pages others too, so pass this on to the bulk action.',
        }),
      ),
    }),
  ),
});
export type GapResource = Static<typeof GapResource>;
