import Type, { type Static } from 'typebox';
import { Nullable, Strict, Timestamp, Uuid7 } from '../schema.ts';

/** A temporary ban of an address that guesses tokens or passwords. */
export const BanResource = Strict({
  id: Uuid7,
  /** As in `address:203.0.113.9`. */
  subject: Type.String(),
  reason: Type.String(),
  /** Counts consecutive bans; each lasts twice as long. */
  offence: Type.Integer({ minimum: 1 }),
  state: Type.Enum(['active', 'over', 'lifted']),
  startedAt: Timestamp,
  until: Timestamp,
  liftedAt: Nullable(Timestamp),
  liftedBy: Nullable(Type.String()),
});
export type BanResource = Static<typeof BanResource>;
