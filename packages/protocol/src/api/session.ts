import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';

const Secret = Type.String({ minLength: 1, maxLength: 200 });

/** A browser signs in with a token, or with the code from a link. */
export const SessionInput = Type.Union([Strict({ token: Secret }), Strict({ code: Secret })]);
export type SessionInput = Static<typeof SessionInput>;

/** The caller's identity. */
export const SessionResource = Strict({
  /** The token's name. */
  name: Type.String(),
  scopes: Type.Array(Type.String()),
  network: Slug,
  /** When the session ends at the latest; null for a caller that sends a token. */
  expiresAt: Nullable(Timestamp),
});
export type SessionResource = Static<typeof SessionResource>;

/** Follows `/#sign-in=` in a link to the console. */
export const SignInCode = Strict({ code: Secret, expiresAt: Timestamp });
export type SignInCode = Static<typeof SignInCode>;

/** Sign-in methods other than a token. */
export const SignInWays = Strict({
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
