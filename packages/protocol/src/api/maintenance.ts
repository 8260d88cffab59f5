import Type, { type Static } from 'typebox';
import { MaintenanceInput, MaintenanceWindow } from '../resources/maintenance.ts';
import { Nullable, Sha256Hex, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { OwnerName } from './owner.ts';
import { OwningTeams } from '../selectors/selector.ts';

/** One occurrence, as it was announced in the log. */
const OccurrenceResource = Strict({
  id: Uuid7,
  startsAt: Timestamp,
  /** The same as `startsAt` for one that was cancelled. */
  endsAt: Timestamp,
  announcedAt: Timestamp,
  /** How many monitors the announcement binds. */
  monitors: Type.Integer({ minimum: 0 }),
  /** SHA-256 of its plan and, where it was ended early, of its end: `/log/payload/DIGEST`. */
  statements: Type.Array(Sha256Hex, { minItems: 1, maxItems: 2 }),
});

export const MaintenanceResource = Strict({
  ...MaintenanceWindow.properties,
  owner: Nullable(OwnerName),
  teams: OwningTeams,
  state: Type.Enum(['planned', 'running', 'over']),
  /** The latest announced occurrences, oldest first. */
  occurrences: Type.Array(OccurrenceResource),
  endsAt: Type.Optional(
    Type.String({ ...Timestamp, description: 'While it runs: its end, with all extensions.' }),
  ),
  leaseUntil: Type.Optional(
    Type.String({ ...Timestamp, description: 'While it runs with a lease: when that expires.' }),
  ),
  countsAsDowntime: Type.Optional(
    Type.Array(Slug, {
      description:
        'The monitors that were down when it was extended. The added time counts as their downtime until they recover.',
    }),
  ),
  /** The next start, if any. */
  nextAt: Nullable(Timestamp),
  createdAt: Timestamp,
  /** The input form, for PUT. */
  spec: MaintenanceInput,
});
export type MaintenanceResource = Static<typeof MaintenanceResource>;

/** The maintenance that currently suppresses a monitor's notifications. */
export const InMaintenanceResource = Strict({
  window: Slug,
  until: Timestamp,
  reason: Type.String(),
});

export const Planned = Type.Optional(
  Type.Boolean({
    description:
      'True while the monitor is in maintenance and has no outage. People then see "maintenance" instead of its state.',
  }),
);
