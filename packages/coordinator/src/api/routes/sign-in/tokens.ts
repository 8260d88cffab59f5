/** Creates, lists and revokes API tokens. */
import {
  CreatedToken,
  PageOf,
  PageQuery,
  Strict,
  TokenInput,
  TokenResource,
  Uuid7,
} from '@trustmonitor/protocol';
import { selectTokenPage, type ListedToken } from '../../../platform/accounts/tokens-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { paginate, BY_UUID } from '../../http/pagination.ts';
import { createToken, revoke, requireToken } from '../../../manage/sign-in/tokens.ts';
import { callerIn } from '../../http/access/auth.ts';
import { reviewTokenRevocation } from '../../../manage/people/review.ts';

const Path = Strict({ id: Uuid7 });

export function tokenRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'tokens');
  const { database, clock } = context;

  api.get('/v1/tokens', {
    scope: 'tokens:read',
    summary: 'List tokens, newest first, including revoked ones',
    querystring: PageQuery,
    response: { 200: PageOf(TokenResource) },
    handler: ({ query }) =>
      paginate(query, BY_UUID, async (before, limit) =>
        (await selectTokenPage(database, before, limit)).map((row) => showToken(row, clock())),
      ),
  });

  api.get('/v1/tokens/:id', {
    scope: 'tokens:read',
    summary: 'Show a token',
    params: Path,
    response: { 200: TokenResource },
    handler: async ({ params: { id } }) => showToken(await requireToken(database, id), clock()),
  });

  api.post('/v1/tokens', {
    scope: 'tokens:write',
    summary: 'Create a token; it is shown only in this response',
    body: TokenInput,
    response: { 201: CreatedToken },
    handler: async (request, reply) => {
      const { body, actor } = request;
      const { stored, made } = await createToken(context, body, callerIn(request), actor);
      reply.status(201).header('location', `/v1/tokens/${stored.id}`);
      return { ...showToken(stored, clock()), token: made };
    },
  });

  api.delete('/v1/tokens/:id', {
    scope: 'tokens:write',
    summary: 'Revoke a token, from the next request on',
    params: Path,
    review: (request) => reviewTokenRevocation(context, request.params.id, callerIn(request)),
    handler: ({ params, actor, token }) => revoke(database, params.id, token?.scopes ?? [], actor),
  });
}

function showToken(token: ListedToken, nowMs: number): TokenResource {
  const { id, name, scopes, team, createdBy, expiresAt, revokedAt } = token;
  const isExpired = expiresAt !== null && expiresAt.getTime() <= nowMs;
  return {
    id,
    name,
    scopes: [...scopes],
    ...(team !== null && { team }),
    state: revokedAt !== null ? 'revoked' : isExpired ? 'expired' : 'active',
    createdAt: token.createdAt.toISOString(),
    createdBy,
    expiresAt: expiresAt?.toISOString() ?? null,
    lastUsedAt: token.lastUsedAt?.toISOString() ?? null,
    revokedAt: revokedAt?.toISOString() ?? null,
  };
}
