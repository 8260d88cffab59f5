/** Authentication and authorisation, by bearer token or session. */
import { LOGIN_PREFIX, TrustMonitorError, covers, type Scope } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { readOrCreate } from '../../../platform/runtime/private-file.ts';
import type { Actor } from '../../../platform/store/audit.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { useSession } from '../../../manage/sign-in/sessions-table.ts';
import { insertToken, type StoredToken } from '../../../platform/accounts/tokens-table.ts';
import { databaseFor } from '../admission.ts';
import type { ApiContext } from '../context.ts';
import { actorByToken } from '../caller.ts';
import { isOverHttps, sessionIdOf } from '../cookie.ts';
import { requireSameOrigin } from '../same-origin.ts';
import type { TokenCache } from '../../../manage/sign-in/token-cache.ts';
import { Permissions, type Permission } from './permissions.ts';
import { hashToken, isWellFormed, newToken } from '../../../platform/runtime/token.ts';
import { findToken } from '../../../manage/sign-in/find-token.ts';
import { Reach, reachOf } from '../../../platform/teams/index.ts';
import { guardTeams, limitTo } from './teams.ts';
import { runWhileOpen } from '../run-while-open.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** The caller, as named in the audit log. */
    actor: Actor;
    /** The token that authorised the request; null on public routes. */
    token: StoredToken | null;
    /** When the caller's session expires; null for an API token. */
    sessionEndsAt: Date | null;
    /** Ends with the token or the session; null on public routes. */
    permission: Permission | null;
  }
  interface FastifyContextConfig {
    scope?: RouteScope;
    /** Whether its body carries a secret that could be guessed. */
    isSignIn?: boolean;
    /** Whether it accepts cached tokens and sessions during a database outage. */
    outlivesDatabase?: boolean;
    /** Whether the token may also be the password of Basic authentication. */
    takesPassword?: boolean;
  }
}

/** The required scope. `token` accepts any valid token, and `public` needs none. */
export type RouteScope = Scope | 'token' | 'public';

/** Deny by default: a route without a scope needs `read` to be read and `admin` to be changed. */
export function scopeOf(method: string, scope: RouteScope | undefined): RouteScope {
  return scope ?? (method === 'GET' || method === 'HEAD' ? 'read' : 'admin');
}

export function requireTokens(app: FastifyInstance, context: ApiContext): void {
  const { tokens } = context;
  runWhileOpen(app, tokens);
  app.addHook('onResponse', ({ method, token, routeOptions }, _reply, done) => {
    // It may have been a sign-out, a revocation, or a change of a password or a role.
    const scope = scopeOf(method, routeOptions.config.scope);
    const isOfAccess = method !== 'GET' && (scope === 'admin' || scope === 'token');
    if (token !== null && (method === 'DELETE' || isOfAccess)) tokens.wake();
    done();
  });
  app.decorateRequest('actor');
  app.decorateRequest('token', null);
  app.decorateRequest('sessionEndsAt', null);
  app.decorateRequest('permission', null);
  const permissions = new Permissions(context);
  runWhileOpen(app, permissions);
  app.addHook('onRequest', async (request, reply) => {
    if (request.is404) return;
    const { config } = request.routeOptions;
    const scope = scopeOf(request.method, config.scope);
    if (scope === 'public') return;
    const bearer = presentedToken(request);
    const database = databaseFor(request, context);
    const cache = config.outlivesDatabase === true ? tokens : null;
    const { token, session } = await (bearer === null
      ? identifySession(request, { database, settings: context.settings }, cache)
      : identifyBearer(bearer, database, cache));
    const reach = scope === 'token' ? widestReach(token) : requireReach(token, scope);
    limitTo(request, reach, scope);
    const scopes = scope === 'token' || reach.isLimited ? [] : [scope];
    request.token = token;
    request.sessionEndsAt = session?.endsAt ?? null;
    request.actor = actorByToken(request, token);
    const grant = {
      token: token.id,
      session: session?.hash ?? null,
      scopes,
      teamRoles: token.teamRoles,
    };
    request.permission = permissions.hold(grant, token.scopes, reply);
  });
  guardTeams(app, (request) => databaseFor(request, context));
}

/** Throws `auth.forbidden` if the token has the scope nowhere. */
function requireReach(token: StoredToken | null, scope: Scope): Reach {
  const reach = token && reachOf(token, scope);
  if (reach === null) throw lacking(token, scope);
  return reach;
}

const widestReach = ({ scopes, teamRoles }: StoredToken): Reach =>
  scopes.length > 0 ? Reach.ALL : new Reach(teamRoles.map(({ team }) => team));

interface Caller {
  readonly token: StoredToken;
  /** Null for an API token. */
  readonly session: { readonly hash: string; readonly endsAt: Date } | null;
}

/** Throws `auth.refused`. */
async function identifyBearer(
  bearer: string,
  db: Queryable,
  cache: TokenCache | null,
): Promise<Caller> {
  if (bearer.startsWith(LOGIN_PREFIX)) return findSession(bearer, db, cache);
  const token = await findToken(db, bearer, cache);
  if (token === null) throw new TrustMonitorError('auth.refused', 'the token is not valid');
  return { token, session: null };
}

/** Throws `auth.missing|refused|forbidden`. */
async function identifySession(
  request: FastifyRequest,
  { database, settings }: Pick<ApiContext, 'database' | 'settings'>,
  cache: TokenCache | null,
): Promise<Caller> {
  const id = sessionIdOf(request, isOverHttps(request, settings.publicUrl));
  if (id === null) {
    throw new TrustMonitorError('auth.missing', 'this needs a token', {
      hint: 'Send "Authorization: Bearer TOKEN". A local stack has one in .trustmonitor/admin.token.',
    });
  }
  requireSameOrigin(request);
  return findSession(id, database, cache);
}

/** Throws `auth.refused`. */
async function findSession(
  secret: string,
  database: Queryable,
  cache: TokenCache | null,
): Promise<Caller> {
  const hash = hashToken(secret);
  const session = await (cache === null
    ? useSession(database, hash)
    : cache.useSession(database, hash));
  if (session === null) throw new TrustMonitorError('auth.refused', 'the session has ended');
  return { token: session.token, session: { hash, endsAt: session.expiresAt } };
}

/** Requires a further scope, for everything, for as long as the request runs. Throws `auth.forbidden`. */
export function requireScope(
  { token, permission }: Pick<FastifyRequest, 'token' | 'permission'>,
  scope: Scope,
): void {
  if (token === null || !covers(token.scopes, scope)) throw lacking(token, scope);
  permission?.grant.scopes.push(scope);
}

/** Like `requireScope`, but a role in a team is enough: the route applies the result. */
export function reachFor(
  { token, permission }: Pick<FastifyRequest, 'token' | 'permission'>,
  scope: Scope,
): Reach {
  const reach = requireReach(token, scope);
  if (!reach.isLimited) permission?.grant.scopes.push(scope);
  return reach;
}

/** For a route that is not public. */
export function callerIn({ token }: Pick<FastifyRequest, 'token'>): StoredToken {
  if (token === null) throw new TrustMonitorError('internal', 'a route without a caller');
  return token;
}

function lacking(token: StoredToken | null, scope: Scope): TrustMonitorError {
  if (token !== null && token.account !== null) {
    return new TrustMonitorError('auth.forbidden', `your role lacks "${scope}"`, {
      hint: 'Ask an admin for a role that allows this.',
    });
  }
  const who = token === null ? 'the caller' : `the token ${token.name}`;
  return new TrustMonitorError('auth.forbidden', `${who} lacks "${scope}"`, {
    hint: `Use a token with the scope ${scope}.`,
  });
}

export function bearerOf({ headers }: FastifyRequest): string | null {
  return /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? null;
}

/** The bearer token, or the password on a route that takes a token as that. */
export function presentedToken(request: FastifyRequest): string | null {
  const { takesPassword } = request.routeOptions.config;
  return bearerOf(request) ?? (takesPassword === true ? passwordOf(request) : null);
}

function passwordOf({ headers }: FastifyRequest): string | null {
  const encoded = /^Basic +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? '';
  return /^[^:]*:(.+)$/.exec(Buffer.from(encoded, 'base64').toString())?.[1] ?? null;
}

/** Creates the admin token at the first start, and ensures that it is in the database. */
export async function ensureAdminToken(db: Queryable, file: string): Promise<void> {
  const token = await readOrCreate(file, newToken);
  if (!isWellFormed(token)) {
    throw new TrustMonitorError('config.invalid', `${file} does not hold a token`, {
      where: file,
      hint: 'Remove the file: the next start creates a new token.',
    });
  }
  await insertToken(db, { name: 'admin', hash: hashToken(token), scopes: ['admin'] });
}

/** Whether the caller is an admin of everything. */
export const isAdminIn = ({ token }: Pick<FastifyRequest, 'token'>): boolean =>
  covers(token?.scopes ?? [], 'admin');
