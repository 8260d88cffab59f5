import Type, { type Static } from 'typebox';
import { Nullable, Strict, Timestamp } from '../schema.ts';

/** A registered domain that monitors use, as its registry last described it over RDAP. */
export const DomainResource = Strict({
  domain: Type.String(),
  /** `pending`: no lookup has succeeded yet. `no_rdap`: its registry offers no RDAP service. */
  state: Type.Enum(['pending', 'registered', 'not_found', 'no_rdap']),
  /** Null if the registry does not publish it. */
  expiresAt: Nullable(Timestamp),
  /** Statuses that take it out of the DNS, such as `client hold`, and an unconfirmed `auto renew period`. */
  holds: Type.Array(Type.String()),
  checkedAt: Nullable(Timestamp),
  /** Why the latest lookup failed; null if it succeeded. */
  error: Nullable(Type.String()),
});
export type DomainResource = Static<typeof DomainResource>;
