/** What an edit would have done to the pages of the past. */
import Type, { type Static } from 'typebox';
import { MonitorInput } from '../monitors/monitor-input.ts';
import { MonitorMaintenanceInput } from '../resources/maintenance.ts';
import { RoutingInput } from '../resources/routing.ts';
import { Count, Millis, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { OwnerName } from './owner.ts';

export const ReplayInput = Strict({
  /** A stored monitor as it would be saved, with its `id`. */
  monitor: Type.Optional(MonitorInput),
  /** Rules to try instead of the stored ones. */
  routing: Type.Optional(RoutingInput),
});
export type ReplayInput = Static<typeof ReplayInput>;

export const ReplayedOutage = Strict({
  monitor: Slug,
  name: Type.String(),
  incident: Nullable(Type.String({ description: 'Null if only the edit would have opened one.' })),
  beganAt: Timestamp,
  durationMs: Millis,
  outcome: Type.Enum(['paged', 'spared', 'uncertain', 'added', 'quiet'], {
    description:
      '`paged`: it paged, and still would. `spared`: it paged, and would not. `uncertain`: it paged, and may ' +
      'or may not. `added`: it did not page, and may. `quiet`: it pages in neither case.',
  }),
});
export type ReplayedOutage = Static<typeof ReplayedOutage>;

export const Replay = Strict({
  /** The period that was replayed. */
  from: Timestamp,
  to: Timestamp,
  summary: Type.String({
    examples: ['In the last 14 days: 1 page instead of 17, and 85 s later.'],
  }),
  /** The real pages, and their range with the edit. Null if there is no figure. */
  pages: Nullable(Strict({ before: Count, least: Count, most: Count })),
  laterMs: Nullable(
    Type.Integer({ description: 'The median delay of first pages; negative if they are sooner.' }),
  ),
  /** When an outage will be reported; only if the edit changes the confirmation. */
  timeToPage: Type.Optional(Type.String()),
  /** Oldest first. */
  outages: Type.Array(ReplayedOutage),
  /** What the figures do not cover, and why. */
  leftOut: Type.Array(Type.String()),
});
export type Replay = Static<typeof Replay>;

export const Tuning = Strict({
  /** The monitor's `confirm.after`. */
  presentMs: Millis,
  /** The value that was asked for, or else the least that would have helped; null if none would. */
  afterMs: Nullable(Millis),
  /** The proof for `afterMs`, or for the longest value that was tried. */
  replay: Replay,
  /** A window that would cover the short outages, if they keep a daily schedule. */
  maintenance: Nullable(
    Strict({ summary: Type.String(), window: MonitorMaintenanceInput, yaml: Type.String() }),
  ),
  /** The owner of the file that the monitor comes from, where it must be changed. */
  owner: Nullable(OwnerName),
  /** The lines for a monitors file; null without `afterMs`. */
  yaml: Nullable(Type.String()),
});
export type Tuning = Static<typeof Tuning>;
