import Type, { type Static } from 'typebox';
import { Sha256Hex, Slug, Strict } from '../schema.ts';
import { RootKey } from './keyring.ts';

export const JOIN_TYPE = 'https://trustmonitor.dev/join/v1';

/** Public NKey of a client of the broker. */
export const Nkey = Type.String({ pattern: '^U[A-Z2-7]{55}$' });

/**
 * An enrolment request, signed with every key in it as proof of possession. The region comes from the token, group
 * and operator from the key ring.
 */
export const JoinStatement = Strict({
  _type: Type.Literal(JOIN_TYPE),
  /** SHA-256 of the join token. */
  token: Sha256Hex,
  agent: Slug,
  nkey: Nkey,
  voteKey: RootKey,
  witnessKey: RootKey,
});
export type JoinStatement = Static<typeof JoinStatement>;
