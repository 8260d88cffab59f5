/** A ping of a heartbeat monitor. */
import Type, { type Static } from 'typebox';
import { Millis, Nullable, Strict, Timestamp } from '../schema.ts';

export const PingResource = Strict({
  at: Timestamp,
  kind: Type.Enum(['ok', 'fail', 'start', 'log']),
  /** The job's id for the run; null where it gave none. */
  rid: Nullable(Type.String()),
  /** Null where the job gave none. */
  exitCode: Nullable(Type.Integer({ minimum: 0, maximum: 255 })),
  /** The time since the job's start ping; null without one. */
  runMs: Nullable(Millis),
  /** The job's last lines of output. Untrusted: render as plain text. */
  output: Nullable(Type.String()),
});
export type PingResource = Static<typeof PingResource>;
