import Type, { type Static } from 'typebox';
import { Nullable, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { ACTOR_FIELDS } from './audit.ts';
import { FieldChange } from './plan.ts';

/** One change of a monitor, or of another resource of a monitors file. */
export const ChangeResource = Strict({
  id: Uuid7,
  at: Timestamp,
  actor: Type.String({ description: 'An email address, the name of a token, or `system`.' }),
  ...ACTOR_FIELDS,
  actorName: Nullable(Type.String()),
  action: Type.Enum(['create', 'update', 'delete']),
  restored: Type.Optional(
    Type.Boolean({ description: 'For `create`: a deleted monitor was restored.' }),
  ),
  fields: Type.Union([Type.Array(FieldChange), Type.Null()], {
    description: 'As a monitors file writes them. Null if an earlier release did not record them.',
  }),
  spec: Type.Union([Type.Record(Type.String(), Type.Unknown()), Type.Null()], {
    description:
      'The version after the change: PUT restores it. Null if it is not kept, or the caller may not write.',
  }),
  obstacle: Type.Optional(
    Type.String({
      description: 'Why the caller cannot restore this version, such as a secret that is gone.',
    }),
  ),
});
export type ChangeResource = Static<typeof ChangeResource>;
