/** Who would be notified of an alert, without raising one. */
import Type, { type Static } from 'typebox';
import { HOLD_KINDS, RoutingInput } from '../resources/routing.ts';
import { AlertsInput } from '../monitors/monitor-alerts.ts';
import { PlacesQuery } from './../resources/status-page.ts';
import { SloInput } from '../resources/slo.ts';
import { Source } from './sources.ts';
import { RequestTime } from './request-time.ts';
import { Millis, Nullable, Slug, Strict, Timestamp } from '../schema.ts';

export const RoutingPreviewInput = Strict({
  monitor: Type.Optional(Slug),
  /** A monitor as it would be saved: instead of `monitor`, or in place of these fields of it. */
  unsaved: Type.Optional(Strict({ ...PlacesQuery.properties, alerts: Type.Optional(AlertsInput) })),
  alert: Type.Optional(
    Type.Enum(['down', 'partial', 'warning'], { description: 'Default: `down`.' }),
  ),
  /** Instead of a monitor: a critical alert of this source, as it would be saved. */
  source: Type.Optional(Source),
  /** Instead of a monitor: a fast burn of this SLO, as it would be saved. */
  slo: Type.Optional(
    Strict({
      id: SloInput.properties.id,
      selector: SloInput.properties.selector,
      alerts: SloInput.properties.alerts,
    }),
  ),
  at: Type.Optional(
    RequestTime('When the alert begins. Open outages count only without it. Default: now.'),
  ),
  /** Rules to try instead of the stored ones. They are not saved. */
  routing: Type.Optional(RoutingInput),
});
export type RoutingPreviewInput = Static<typeof RoutingPreviewInput>;

export const RoutingPreview = Strict({
  /** Why the monitor raises no such alert; null if it does. */
  notRaised: Nullable(Type.String()),
  /** Why people and rotations that are named would not be reached. */
  problems: Type.Optional(Type.Array(Type.String())),
  /** The earliest first. */
  recipients: Type.Array(
    Strict({
      channel: Type.String(),
      /** For a shared channel that has one. */
      channelName: Type.Optional(Type.String()),
      /** The name of the person whose own channel it is. */
      person: Nullable(Type.String()),
      /** How that person is notified. */
      by: Type.Optional(Type.String({ examples: ['sms'] })),
      rule: Nullable(
        Type.String({
          description:
            'The JSON pointer of the rule, empty for the root. Null: the monitor’s own `alerts`.',
        }),
      ),
      limited: Type.Optional(
        Type.Boolean({ description: 'It gets the outage by its `only`, and by no rule.' }),
      ),
      /** Unless 0, it is notified only if the alert is still unacknowledged. */
      afterMs: Millis,
      againAfterMs: Type.Optional(
        Type.Array(Millis, { description: 'When later steps and repeats notify it again.' }),
      ),
      remindEveryMs: Nullable(Millis),
      /** What would hold the notification back. */
      held: Nullable(Strict({ kind: Type.Enum([...HOLD_KINDS]), until: Nullable(Timestamp) })),
    }),
  ),
});
export type RoutingPreview = Static<typeof RoutingPreview>;

export const EscalationResource = Strict({
  id: Type.String({
    description: 'A monitor chooses it with this value of the label `escalation`.',
  }),
  name: Type.String(),
  monitors: Type.Array(Slug, { description: 'The monitors with that label.' }),
});
export type EscalationResource = Static<typeof EscalationResource>;
