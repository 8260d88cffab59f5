/** Console sign-in with a token or a one-time code, and sign-out. */
import {
  SessionInput,
  SessionResource,
  SignInCode,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { isOverHttps, sessionCookie, sessionIdOf } from '../../http/cookie.ts';
import { loginRoutes } from './logins.ts';
import { oidcRoutes } from './oidc.ts';
import { signIn, endSession, makeCode } from '../../../manage/sign-in/sessions.ts';
import { hashToken } from '../../../platform/runtime/token.ts';
import { bearerOf, callerIn } from '../../http/access/auth.ts';
import { accountRoutes } from './accounts.ts';
import { sendSession, showSession } from './show-session.ts';
import { visitorOf } from './visitor.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';
import { NOT_REHEARSED } from '../../http/act-review.ts';

export function sessionRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'session');
  const { database, settings } = context;
  oidcRoutes(app, context);
  accountRoutes(app, context);
  loginRoutes(app, context);

  api.get('/v1/session', {
    config: { absentStatus: 401 },
    scope: 'token',
    teams: 'shared',
    summary: 'Show the caller and their permissions',
    response: { 200: SessionResource },
    handler: (request) => showSession(context, callerIn(request), request.sessionEndsAt),
  });

  api.post('/v1/session', {
    scope: 'public',
    config: { isSignIn: true },
    operationId: 'signIn',
    summary: 'Sign in: exchange a token for a session cookie',
    body: SessionInput,
    response: { 201: SessionResource },
    handler: async (request, reply) => {
      const begun = await signIn(database, request.body, visitorOf(request, context));
      return sendSession(reply, begun, context);
    },
  });

  api.delete('/v1/session', {
    scope: 'token',
    teams: 'shared',
    operationId: 'signOut',
    summary: 'Sign out',
    config: NOT_REHEARSED,
    review: () => describeAct('End', 'session', null, ['You are signed out on this device.']),
    handler: async (request, reply) => {
      const isSecure = isOverHttps(request, settings.publicUrl);
      const id = bearerOf(request) ?? sessionIdOf(request, isSecure);
      const token = callerIn(request).id;
      if (id !== null) await endSession(database, { hash: hashToken(id), token }, request.actor);
      const cookie = sessionCookie('', 0, isSecure);
      reply.header('set-cookie', cookie);
    },
  });

  api.post('/v1/session/codes', {
    scope: 'token',
    summary: 'Create a one-time sign-in code with the permissions of the calling token',
    response: { 201: SignInCode },
    handler: async (request, reply) => {
      if (request.sessionEndsAt !== null) {
        throw new TrustMonitorError('auth.forbidden', 'a session cannot create sign-in codes', {
          hint: 'Send the token itself.',
        });
      }
      return reply.status(201).send(await makeCode(database, callerIn(request), request.actor));
    },
  });
}
