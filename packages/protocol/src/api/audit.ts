import Type, { type Static } from 'typebox';
import { Nullable, Sha256Hex, Strict, Timestamp, Uuid7 } from '../schema.ts';

/** Who made a change, beside `actor`. */
export const ACTOR_FIELDS = {
  actorKind: Type.Optional(
    Type.Enum(['person', 'token', 'system'], {
      description:
        'Absent for anybody else, such as the reader of a shared channel, or if unknown.',
    }),
  ),
  actorToken: Type.Optional(Type.With(Uuid7, { description: 'The id of the API token.' })),
};

/** One change of state: who did what to what, from where. */
export const AuditResource = Strict({
  id: Uuid7,
  at: Timestamp,
  actor: Type.String({ description: 'An email address, the name of a token, or `system`.' }),
  ...ACTOR_FIELDS,
  actorName: Type.Optional(Type.String({ description: 'The person’s name at the time.' })),
  action: Type.String({ description: '`monitor.created`, `token.revoked`, `ban.started`, ...' }),
  subject: Type.String(),
  subjectName: Type.Optional(Type.String({ description: 'What it was called at the time.' })),
  detail: Type.Record(Type.String(), Type.Unknown()),
  address: Nullable(Type.String()),
  requestId: Nullable(Type.String()),
  /** SHA-256 of the canonical JSON of the subject; null where there was none, or nothing to show. */
  before: Nullable(Sha256Hex),
  after: Nullable(Sha256Hex),
});
export type AuditResource = Static<typeof AuditResource>;
