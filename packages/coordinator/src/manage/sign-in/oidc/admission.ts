/**
 * Decides which users of the identity provider may sign in, and with which scopes. Pure.
 *
 * A list entry is `email:ada@example.com` or `group:sre`. A user who matches none has no scopes and
 * is refused.
 */
import type { Scope } from '@trustmonitor/protocol';

export type Role = 'admin' | 'operator' | 'reader';

/** List entries by the role that they grant. */
export type Admission = Readonly<Record<Role, readonly string[]>>;

/** Most privileged first: a user on several lists gets the highest role. */
const ROLES: readonly (readonly [Role, readonly Scope[]])[] = [
  ['admin', ['admin']],
  [
    'operator',
    [
      'read',
      'monitors:write',
      'incidents:write',
      'maintenance:write',
      'channels:write',
      'checks:run',
    ],
  ],
  ['reader', ['read']],
];

export type Claims = Readonly<Record<string, unknown>>;

/** Parses an entry. One with an `@` is an email address, unless it is marked as a group. */
export function readEntry(text: string): string {
  if (text.startsWith('group:')) return text;
  if (text.startsWith('email:')) return text.toLowerCase();
  return text.includes('@') ? `email:${text.toLowerCase()}` : `group:${text}`;
}

/** The email address if the provider has verified it, else null. An unverified one could be anyone's. */
export function verifiedEmail({ email, email_verified }: Claims): string | null {
  // Amazon Cognito sends the text "true" (https://docs.aws.amazon.com/cognito/latest/developerguide/userinfo-endpoint.html).
  const isVerified = email_verified === true || email_verified === 'true';
  return typeof email === 'string' && isVerified ? email.toLowerCase() : null;
}

/**
 * Merges ID token and UserInfo claims. The email address and its verification come from the same
 * source.
 */
export function mergeClaims(idToken: Claims, userInfo: Claims): Claims {
  const merged = { ...idToken, ...userInfo };
  return userInfo['email'] === undefined
    ? merged
    : { ...merged, email_verified: userInfo['email_verified'] };
}

/** The list entries that match the user. */
export function entriesOf(claims: Claims, groupsClaim: string, admission: Admission): string[] {
  const email = verifiedEmail(claims);
  const groups = [claims[groupsClaim]].flat().filter((group) => typeof group === 'string');
  const held = new Set([
    ...(email === null ? [] : [`email:${email}`]),
    ...groups.map((group) => `group:${group}`),
  ]);
  return [...new Set(Object.values(admission).flat())].filter((entry) => held.has(entry));
}

/** Empty for a user who is on no list. */
export function scopesOf(entries: readonly string[], admission: Admission): readonly Scope[] {
  const role = ROLES.find(([name]) => admission[name].some((entry) => entries.includes(entry)));
  return role?.[1] ?? [];
}
