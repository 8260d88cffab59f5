import Type, { type Static } from 'typebox';
import { messageParserOf } from '../parsing/parse.ts';
import { Nullable, Strict } from '../schema.ts';

/** A heartbeat's ping, which a coordinator without the database asks another to store. */
const PassedPing = Strict({
  v: Type.Literal(1),
  monitor: Type.String(),
  kind: Type.Enum(['ok', 'fail', 'start', 'log']),
  atMs: Type.Number(),
  /** Of its HTTP request. */
  method: Type.String(),
  rid: Nullable(Type.String()),
  message: Nullable(Type.String()),
  exitCode: Nullable(Type.Integer()),
  output: Nullable(Type.String()),
});
export type PassedPing = Static<typeof PassedPing>;

export const passedPingParser = messageParserOf(PassedPing);
