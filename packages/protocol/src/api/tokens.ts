import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';
import { RequestTime } from './request-time.ts';

/**
 * What a token may do. `x:write` includes `x:read`; `read` includes every `:read` except those of
 * tokens, users and the audit log; `admin` includes all.
 */
export const SCOPES = [
  'monitors:read',
  'monitors:write',
  'incidents:read',
  'incidents:write',
  'events:read',
  'checks:run',
  'deployments:read',
  'deployments:write',
  'gate:read',
  'gate:ask',
  'channels:read',
  'channels:write',
  'pages:read',
  'pages:write',
  'maintenance:read',
  'maintenance:write',
  'agents:read',
  'agents:write',
  'keys:write',
  'tokens:read',
  'tokens:write',
  'users:read',
  'audit:read',
  'bans:read',
  'bans:write',
  'read',
  'admin',
] as const;

/** Lets an outsider audit the logged evidence of one monitor. */
type MonitorScope = `evidence:${string}:read`;
export const evidenceScopeOf = (monitor: string): MonitorScope => `evidence:${monitor}:read`;
const MonitorScope = Type.Unsafe<MonitorScope>(
  Type.String({
    pattern: '^evidence:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?:read$',
    patternErrorMessage: 'must be a scope, such as monitors:read or evidence:checkout:read',
    examples: ['evidence:checkout:read'],
  }),
);

export type Scope = (typeof SCOPES)[number] | MonitorScope;

/** The sensitive scopes that `read` does not include. */
const SENSITIVE: readonly Scope[] = ['tokens:read', 'users:read', 'audit:read', 'bans:read'];

/** Whether the scopes `held` include `needed`. */
export function covers(held: readonly string[], needed: Scope): boolean {
  if (held.includes('admin') || held.includes(needed)) return true;
  if (!needed.endsWith(':read')) return false;
  if (held.includes(needed.replace(':read', ':write'))) return true;
  return held.includes('read') && !SENSITIVE.includes(needed);
}

export const TokenInput = Strict({
  name: writtenText(Type.String({ minLength: 1, maxLength: 100 })),
  scopes: Type.Array(Type.Union([Type.Enum([...SCOPES]), MonitorScope]), {
    minItems: 1,
    maxItems: 32,
    uniqueItems: true,
  }),
  team: Type.Optional(
    Type.With(Slug, { description: 'Limits the scopes to the monitors of this team.' }),
  ),
  expiresAt: Type.Optional(
    Type.Union([RequestTime(), Type.Null()], { description: 'null: it never expires.' }),
  ),
});
export type TokenInput = Static<typeof TokenInput>;

/** A token as it is listed: never its secret. */
export const TokenResource = Strict({
  id: Uuid7,
  name: Type.String(),
  scopes: Type.Array(Type.String()),
  team: Type.Optional(Slug),
  state: Type.Enum(['active', 'expired', 'revoked']),
  createdAt: Timestamp,
  createdBy: Type.String(),
  expiresAt: Nullable(Timestamp),
  /** To the minute. */
  lastUsedAt: Nullable(Timestamp),
  revokedAt: Nullable(Timestamp),
});
export type TokenResource = Static<typeof TokenResource>;

export const CreatedToken = Strict({
  ...TokenResource.properties,
  token: Type.String({ description: 'The token. It is shown only once.' }),
});
export type CreatedToken = Static<typeof CreatedToken>;
