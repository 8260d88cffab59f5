import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { Selector } from '../selectors/selector.ts';
import { Role } from './users.ts';

export const Secret = Type.String({ minLength: 1, maxLength: 200 });

export const Trusted = Type.Optional(
  Type.Boolean({ description: 'Stay signed in on this device for 30 days, even while idle.' }),
);

/** A browser signs in with a token, or with the code from a link. */
export const SessionInput = Type.Union([
  Strict({ token: Secret, trusted: Trusted }),
  Strict({ code: Secret, trusted: Trusted }),
]);
export type SessionInput = Static<typeof SessionInput>;

/** The caller's identity. */
export const SessionResource = Strict({
  /** The token's name. */
  name: Type.String(),
  /** What the caller may do with everything. */
  scopes: Type.Array(Type.String()),
  network: Slug,
  /** When the session ends at the latest; null for a caller that sends a token. */
  expiresAt: Nullable(Timestamp),
  /** Absent for a token. */
  user: Type.Optional(
    Strict({ id: Uuid7, kind: Type.Enum(['account', 'oidc']), name: Type.String() }),
  ),
  /** What the caller may do with the monitors of teams. */
  teams: Type.Optional(
    Type.Array(
      Strict({
        id: Slug,
        name: Type.String(),
        selector: Selector,
        role: Role,
        scopes: Type.Array(Type.String()),
      }),
    ),
  ),
  /** True in an admin's session while nobody has an account. */
  needsAccount: Type.Optional(Type.Boolean()),
});
export type SessionResource = Static<typeof SessionResource>;

/** Follows `/#sign-in=` in a link to the console. */
export const SignInCode = Strict({ code: Secret, expiresAt: Timestamp });
export type SignInCode = Static<typeof SignInCode>;

/** Sign-in methods other than a token. */
export const SignInWays = Strict({
  /** Present once somebody has been invited. */
  accounts: Type.Optional(
    Strict({ canReset: Type.Boolean({ description: 'Whether reset links can be mailed.' }) }),
  ),
  /** Null while no identity provider is configured. */
  oidc: Nullable(
    Strict({
      name: Type.String(),
      url: Type.String({
        description: 'The sign-in URL; `?next=` is the path to return to.',
      }),
      isReachable: Type.Boolean(),
    }),
  ),
});
export type SignInWays = Static<typeof SignInWays>;

/** A sign-in of the command line. */
export const LoginResource = Strict({ isApproved: Type.Boolean() });
export type LoginResource = Static<typeof LoginResource>;
