import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';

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

const Witnesses = Strict({
  alive: Type.Array(Slug),
  lost: Type.Array(Slug),
  /** Revoked or replaced. They still count towards the majority, and can never cosign. */
  revoked: Type.Array(Slug),
});

/** The agents that witness the log. External witnesses are taken to be online. */
export const WitnessesResource = Strict({
  ...Witnesses.properties,
  /** How many more can be lost before evidence stops; null if the log needs no agent. */
  spare: Nullable(Count),
  /** The witnesses of which too few can cosign; null while evidence is issued. */
  blockedBy: Nullable(
    Strict({
      ...Witnesses.properties,
      /** They belong to an earlier key ring, and have yet to cosign the change. */
      earlier: Type.Boolean(),
      /** Whether it would be enough to bring the lost ones back. */
      recoverable: Type.Boolean(),
      /** The root key can stand in for the missing witness, so `log unblock` needs no new root file. */
      keepsRootFile: Type.Optional(Type.Literal(true)),
    }),
  ),
  /** There are two witnesses, and the root key cannot stand in for one until it signs the key ring again. */
  lacksTiebreaker: Type.Optional(Type.Literal(true)),
});
export type WitnessesResource = Static<typeof WitnessesResource>;

export const TiebreakResource = Strict({
  /** The newest key ring version that a cosigned checkpoint covers. */
  cosignedKeyring: Count,
  /** The newest checkpoint that lacks only the tiebreaker's cosignature. */
  tied: Nullable(Strict({ size: Count, note: Type.String() })),
});
export type TiebreakResource = Static<typeof TiebreakResource>;

export const TiebreakInput = Strict({
  size: Count,
  line: Type.String({ maxLength: 512, description: 'A signature line of a signed note.' }),
});
export type TiebreakInput = Static<typeof TiebreakInput>;

/** Where an audit finds the results of a period. */
export const LogPeriodResource = Strict({
  /** Results from before this time have expired. */
  keptFrom: Timestamp,
  before: Nullable(
    Type.String({ description: 'A cosigned checkpoint from before the kept part.' }),
  ),
  after: Nullable(Type.String({ description: 'One from after the period, or else the newest.' })),
});
export type LogPeriodResource = Static<typeof LogPeriodResource>;
