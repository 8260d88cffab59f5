import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';

/** The key exchange of a monitor that speaks TLS, by each region's last passing check. If they differ, the weaker one. */
export const KeyExchangeResource = Strict({
  monitor: Slug,
  target: Type.String(),
  /** Such as `X25519MLKEM768`. Null if no check has passed, or no agent could tell: it is too old, or its network refuses large TLS hellos. */
  keyExchange: Nullable(Type.String()),
  postQuantum: Nullable(Type.Boolean()),
  checkedAt: Timestamp,
});
export type KeyExchangeResource = Static<typeof KeyExchangeResource>;
