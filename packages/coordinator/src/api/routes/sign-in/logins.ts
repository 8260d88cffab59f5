/** The command line's sign-in through the browser. */
import { LoginResource, Sha256Hex, Strict, TrustMonitorError } from '@trustmonitor/protocol';
import { useSession } from '../../../manage/sign-in/sessions-table.ts';
import { approveLogin } from '../../../manage/sign-in/sessions.ts';
import { bearerOf, callerIn } from '../../http/access/auth.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';

const LoginPath = Strict({ hash: Sha256Hex });

export function loginRoutes(app: Router, { database }: ApiContext): void {
  const api = endpoints(app, 'session');

  api.get('/v1/session/logins/:hash', {
    scope: 'public',
    summary: 'Show whether a sign-in of the command line is approved',
    params: LoginPath,
    response: { 200: LoginResource },
    handler: async ({ params: { hash } }) => ({
      isApproved: (await useSession(database, hash)) !== null,
    }),
  });

  api.put('/v1/session/logins/:hash', {
    scope: 'token',
    teams: 'shared',
    operationId: 'approveLogin',
    summary: 'Approve a sign-in of the command line, with the caller’s permissions',
    params: LoginPath,
    response: { 200: LoginResource },
    handler: async (request) => {
      // A command line that could approve its successor would never be signed out.
      if (bearerOf(request) !== null) {
        throw new TrustMonitorError('auth.forbidden', 'only the console can approve a sign-in', {
          hint: 'Open the link that `trustmonitor login` prints.',
        });
      }
      const login = { hash: request.params.hash, token: callerIn(request).id };
      await approveLogin(database, login, request.actor);
      return { isApproved: true };
    },
  });
}
