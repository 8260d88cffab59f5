import Type, { type Static } from 'typebox';
import { LogGap, RingCover } from '../evidence-schemas/continuity.ts';
import { Count, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';

/** Versions of the key ring that the backup lacked, and that witnesses gave back. */
const RecoveredRings = Strict({
  from: Count,
  to: Count,
  /** For the root to sign with the gap: the versions that were in force since the restore. */
  covers: Type.Array(RingCover),
  /** Likewise: the places of those versions' revocations in the continued log. */
  revocations: Type.Array(Strict({ kid: Type.String(), logSize: Count })),
  /** Roles whose key was rotated after the backup, so that its private half is lost. */
  lostKeys: Type.Array(Type.String()),
});
export type RecoveredRings = Static<typeof RecoveredRings>;

/** What the witnesses say about a log that may have been restored from a backup. */
export const LogGapResource = Strict({
  /** The record for the root to sign; null if no witness that answered is ahead of the log, or was restored with it. */
  gap: Nullable(LogGap),
  /** Whether the agents that answered are enough to cosign, together with the external witnesses. */
  hasQuorum: Type.Boolean(),
  /** Witnesses that are online, but of a release that cannot cross a gap. */
  outdated: Type.Array(Slug),
  /** Witnesses that did not answer. */
  silent: Type.Array(Slug),
  /** Witnesses of other organisations, whose operators must reset them after a gap. */
  external: Type.Array(Type.String()),
  recovered: Type.Optional(RecoveredRings),
  /** Agents that joined after the backup by a key ring that did not come back, and must join again. */
  unknownAgents: Type.Array(Strict({ agent: Slug, region: Slug })),
  /** Ids of keys that were revoked after the backup, and that the coordinator cannot revoke again. */
  revokedKeys: Type.Array(Type.String()),
});
export type LogGapResource = Static<typeof LogGapResource>;

/** The incidents that late results had signed again without their first failure, and whose records now state it. */
export const MovedStartsResource = Strict({
  declared: Type.Array(Strict({ incident: Uuid7, monitor: Slug, beganAt: Timestamp })),
});
export type MovedStartsResource = Static<typeof MovedStartsResource>;
