/** Deleted monitors, and restoring them. */
import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';

/** How long a deleted monitor can be restored. Then its secrets are erased. */
export const RESTORABLE_DAYS = 30;

const Notes = (description: string) => Type.Array(Type.String(), { description });

export const DeletedMonitorResource = Strict({
  id: Slug,
  name: Type.String(),
  group: Nullable(Type.String()),
  type: Type.String({ examples: ['http'] }),
  target: Type.String(),
  teams: Type.Array(Slug),
  deletedAt: Timestamp,
  restorableUntil: Timestamp,
  obstacle: Type.With(Nullable(Type.String()), {
    description: 'Why it cannot be restored. Null if it can.',
  }),
});
export type DeletedMonitorResource = Static<typeof DeletedMonitorResource>;

export const DeletedMonitorDetail = Strict({
  ...DeletedMonitorResource.properties,
  spec: Type.Record(Type.String(), Type.Unknown(), {
    description: 'Its last version, as a monitors file writes it.',
  }),
  notes: Notes('What restoring it would change, leave out or restore with it.'),
});
export type DeletedMonitorDetail = Static<typeof DeletedMonitorDetail>;

export const RestoreInput = Strict({
  ids: Type.Array(Slug, { minItems: 1, maxItems: 50_000 }),
});
export type RestoreInput = Static<typeof RestoreInput>;

export const RestoreResult = Strict({
  restored: Count,
  /** Sorted by id, with the deleted monitors that they need. */
  monitors: Type.Array(
    Strict({
      id: Slug,
      name: Type.String(),
      change: Type.Enum(['restore', 'unchanged', 'refused'], {
        description: '`unchanged`: it is not deleted.',
      }),
      notes: Notes('Why it was refused, or what did not return as it was.'),
    }),
  ),
});
export type RestoreResult = Static<typeof RestoreResult>;
