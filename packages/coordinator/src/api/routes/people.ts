/** People, their roles and their sessions. */
import {
  InvitationInput,
  ListedSession,
  PageOf,
  Strict,
  UserLink,
  UserResource,
  UserRolesInput,
  Uuid7,
} from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import Type from 'typebox';
import { callerIn, reachFor } from '../http/access/auth.ts';
import { reachIn } from '../http/access/teams.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints, type Endpoints } from '../http/endpoints.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { NOT_MAILED, mailLink, type NewLink } from '../../manage/sign-in/accounts/links.ts';
import { selectSessions, type StoredSession } from '../../manage/sign-in/sessions-table.ts';
import { endSession } from '../../manage/sign-in/sessions.ts';
import {
  changeRoles,
  invite,
  removeUser,
  renewLink,
  type Admin,
} from '../../manage/people/manage.ts';
import { listUsers, requireManaged, showUser } from '../../manage/sign-in/accounts/users.ts';
import { commitEarly } from '../http/idempotency.ts';
import { reviewRoles, reviewUserRemoval } from '../../manage/people/review.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

const Named = Type.String({
  minLength: 1,
  maxLength: 254,
  description: 'An id or an email address.',
});
const Path = Strict({ id: Named });

type Request = Pick<FastifyRequest, 'token' | 'actor' | 'permission'>;

const adminOf = (request: Request): Admin => ({
  token: callerIn(request),
  reach: reachIn(request),
  actor: request.actor,
});

export function userRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'users');
  api.get('/v1/users', {
    scope: 'users:read',
    teams: 'filtered',
    summary: 'List accounts, people from the identity provider, and with `tokens:read` API tokens',
    response: { 200: PageOf(UserResource) },
    handler: async (request) => {
      const asker = adminOf(request);
      const users = await listUsers(context.database, asker);
      return { data: users.map((user) => showUser(user, asker.reach)), nextCursor: null };
    },
  });
  linkRoutes(api, context);
  changeRoutes(api, context);
  sessionRoutes(endpoints(app, 'session'), context);
}

function linkRoutes(api: Endpoints, context: ApiContext): void {
  const send = async (
    reply: FastifyReply,
    link: NewLink,
    { reach }: Admin,
    isMailed = true,
  ): Promise<UserLink> => {
    const shown = {
      user: showUser(link.account, reach),
      url: link.url,
      expiresAt: link.expiresAt.toISOString(),
    };
    await commitEarly(reply.status(201), { ...shown, ...NOT_MAILED });
    return { ...shown, ...(isMailed ? await mailLink(context, link) : NOT_MAILED) };
  };

  api.post('/v1/users', {
    scope: 'admin',
    teams: 'filtered',
    operationId: 'inviteUser',
    summary: 'Invite a person; the link is shown only in this response',
    body: InvitationInput,
    response: { 201: UserLink },
    handler: async (request, reply) => {
      const [{ body }, by] = [request, adminOf(request)];
      return send(reply, await invite(context, body, by), by, body.mail);
    },
  });

  api.post('/v1/users/:id/links', {
    scope: 'admin',
    teams: 'filtered',
    summary: 'Renew an invitation, or create a link that replaces the way a person signs in',
    params: Path,
    response: { 201: UserLink },
    handler: async (request, reply) => {
      const by = adminOf(request);
      return send(reply, await renewLink(context, request.params.id, by), by);
    },
  });
}

function changeRoutes(api: Endpoints, context: ApiContext): void {
  api.put('/v1/users/:id/roles', {
    scope: 'admin',
    teams: 'filtered',
    summary: "Replace a person's roles",
    params: Path,
    body: UserRolesInput,
    response: { 200: UserResource },
    review: (request) =>
      reviewRoles(context, request.params.id, request.body.roles, adminOf(request)),
    handler: async (request) => {
      const [{ params, body }, by] = [request, adminOf(request)];
      return showUser(await changeRoles(context, params.id, body.roles, by), by.reach);
    },
  });

  api.delete('/v1/users/:id', {
    scope: 'admin',
    teams: 'filtered',
    summary: 'Remove a person, and end their sessions, links and the tokens that they created',
    params: Path,
    review: (request) => reviewUserRemoval(context, request.params.id, adminOf(request)),
    handler: (request) => removeUser(context, request.params.id, adminOf(request)),
  });
}

function sessionRoutes(api: Endpoints, { database }: ApiContext): void {
  const managed = (request: Request, user: string) =>
    requireManaged(database, user, { token: callerIn(request), reach: reachFor(request, 'admin') });
  const requireSession = async (request: Request, id: Uuid7) => {
    const stored = (await selectSessions(database, id)).find((one) => one.id === id);
    const session = found(stored, `session ${id}`);
    if (session.token !== callerIn(request).id) await managed(request, session.token);
    return session;
  };

  api.get('/v1/sessions', {
    scope: 'token',
    teams: 'shared',
    summary: "List the caller's sessions or, for an admin, those of `user`",
    querystring: Strict({ user: Type.Optional(Named) }),
    response: { 200: PageOf(ListedSession) },
    handler: async (request) => {
      const { user } = request.query;
      const token =
        user === undefined ? callerIn(request).id : (await managed(request, user)).token;
      const sessions = await selectSessions(database, token);
      const current = request.permission?.grant.session;
      return {
        data: sessions.map((one) => showSession(one, one.hash === current)),
        nextCursor: null,
      };
    },
  });

  api.delete('/v1/sessions/:id', {
    scope: 'token',
    teams: 'shared',
    summary: 'End a session of the caller or, for an admin, one of another user',
    params: Strict({ id: Uuid7 }),
    review: async (request) => {
      const { device, address, hash } = await requireSession(request, request.params.id);
      return describeAct('End', 'session', `of ${device} at ${address}`, [
        hash === request.permission?.grant.session
          ? 'It is this session, so you are signed out.'
          : 'That device is signed out, and can sign in again.',
      ]);
    },
    handler: async (request) =>
      endSession(database, await requireSession(request, request.params.id), request.actor),
  });
}

function showSession(session: StoredSession, isCurrent: boolean): ListedSession {
  const { id, device, address, isTrusted } = session;
  return {
    id,
    device,
    address,
    isTrusted,
    isCurrent,
    createdAt: session.createdAt.toISOString(),
    lastUsedAt: session.lastUsedAt.toISOString(),
    expiresAt: session.expiresAt.toISOString(),
  };
}
