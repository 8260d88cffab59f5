/** Recipients of the weekly email digest. */
import Type, { type Static } from 'typebox';
import { EMAIL } from '../channel-definitions/email.ts';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';

export const WeeklyDigestInput = Strict({
  /** The email channel whose server sends it. */
  channel: Slug,
  to: Type.Array(EMAIL.input.properties.from, {
    minItems: 1,
    maxItems: 50,
    examples: [['team@example.com']],
  }),
});
export type WeeklyDigestInput = Static<typeof WeeklyDigestInput>;

export const WeeklyDigest = Strict({
  /** Null while it is off. */
  spec: Nullable(WeeklyDigestInput),
  deliveries: Type.Array(
    Strict({
      to: Type.String(),
      lastSentAt: Nullable(Timestamp),
      lastError: Nullable(Type.String()),
    }),
  ),
});
export type WeeklyDigest = Static<typeof WeeklyDigest>;
