import Type, { type Static } from 'typebox';
import { Strict, Timestamp } from '../schema.ts';

/** A head of the log that enough witnesses have cosigned. */
export const CheckpointResource = Strict({
  /** Leaves of the tree. */
  size: Type.Integer({ minimum: 0 }),
  /** When the log signed it. */
  signedAt: Timestamp,
  /** When the witness quorum was reached. */
  cosignedAt: Timestamp,
  /** The witnesses and times, to the second, from the note's cosignatures. */
  cosignatures: Type.Array(
    Strict({ witness: Type.String({ examples: ['example/eu-west-1'] }), at: Timestamp }),
  ),
  /** The published signed note. */
  note: Type.String({
    examples: ['trustmonitor/example/log\n18\nAAAA...=\n\n— trustmonitor/example/log BBBB...=\n'],
  }),
});
export type CheckpointResource = Static<typeof CheckpointResource>;
