/**
 * Sign-in with an identity provider. Every failure redirects to the console, with the error code
 * after `#sign-in-failed=`.
 */
import {
  SignInWays,
  TrustMonitorError,
  isTrustMonitorError,
  type ErrorCode,
} from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import {
  PENDING_SECONDS,
  nextPath,
  openPending,
  sealPending,
} from '../../../manage/sign-in/oidc/pending.ts';
import { OidcProvider, refusesOffline } from '../../../manage/sign-in/oidc/provider.ts';
import { sealGrant } from '../../../manage/sign-in/oidc/grants.ts';
import { upsertGrant } from '../../../manage/sign-in/oidc/grants-table.ts';
import type { OidcSettings } from '../../../manage/sign-in/oidc/settings.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { hasInvitedAccounts } from '../../../platform/accounts/accounts-table.ts';
import { findMailChannel } from '../../../manage/sign-in/accounts/mail-channel.ts';
import { visitorOf } from './visitor.ts';
import { signInPerson } from '../../../manage/sign-in/sessions.ts';
import { setSession } from './set-session.ts';
import { isOverHttps, pendingCookie, pendingOf } from '../../http/cookie.ts';
import { PUBLIC_PAGE } from '../../http/browser.ts';

const BEGIN = '/v1/session/oidc';
/** Registered with the provider, below `TM_PUBLIC_URL`. */
const CALLBACK = '/v1/session/oidc/callback';

interface Deps {
  readonly context: ApiContext;
  readonly oidc: OidcSettings;
  readonly provider: OidcProvider;
}

export function oidcRoutes(app: Router, context: ApiContext): void {
  const { settings, clock, log } = context;
  const { oidc, publicUrl } = settings;
  const provider =
    oidc && new OidcProvider(oidc, { redirectUri: publicUrl + CALLBACK, clock, log });

  endpoints(app, 'session').get('/v1/session/ways', {
    scope: 'public',
    summary: "List the console's sign-in methods other than a token",
    response: { 200: SignInWays },
    handler: async (): Promise<SignInWays> => {
      const ways = await accountWays(context);
      if (oidc === null || provider === null) return { ...ways, oidc: null };
      const isReachable = await provider.isReachable();
      return { ...ways, oidc: { name: oidc.name, url: publicUrl + BEGIN, isReachable } };
    },
  });

  if (oidc === null || provider === null) return;
  const parts = { context, oidc, provider };
  app.get<{ Querystring: { next?: unknown } }>(BEGIN, PUBLIC_PAGE, (request, reply) =>
    onConsole(reply, parts, () => begin(request, reply, parts, nextPath(request.query.next))),
  );
  app.get(CALLBACK, PUBLIC_PAGE, (request, reply) =>
    onConsole(reply, parts, () => finish(request, reply, parts)),
  );
}

async function accountWays({ database }: ApiContext): Promise<Pick<SignInWays, 'accounts'>> {
  if (!(await hasInvitedAccounts(database))) return {};
  return { accounts: { canReset: (await findMailChannel(database)).channel !== null } };
}

/** Redirects to the URL that `work` returns, or to the console with the error code. */
async function onConsole(
  reply: FastifyReply,
  { context }: Deps,
  work: () => Promise<string>,
): Promise<FastifyReply> {
  reply.header('cache-control', 'no-store').header('referrer-policy', 'no-referrer');
  try {
    return await reply.redirect(await work(), 303);
  } catch (error) {
    const code: ErrorCode = isTrustMonitorError(error) ? error.code : 'internal';
    if (code === 'internal') context.log.error({ err: error }, 'a sign-in failed');
    return reply.redirect(`${context.settings.publicUrl}/#sign-in-failed=${code}`, 303);
  }
}

async function begin(
  request: FastifyRequest,
  reply: FastifyReply,
  { context, provider }: Deps,
  next: string,
  asksOffline = true,
): Promise<string> {
  const { secretBox, clock, settings } = context;
  const { url, ...begun } = await provider.begin(asksOffline);
  const expiresAt = clock() + PENDING_SECONDS * 1_000;
  const sealed = sealPending(secretBox, { ...begun, next, expiresAt });
  const isSecure = isOverHttps(request, settings.publicUrl);
  reply.header('set-cookie', pendingCookie(sealed, PENDING_SECONDS, isSecure));
  return url.href;
}

async function finish(request: FastifyRequest, reply: FastifyReply, deps: Deps): Promise<string> {
  const { context, oidc, provider } = deps;
  const { secretBox, clock, settings } = context;
  const isSecure = isOverHttps(request, settings.publicUrl);
  const sealed = pendingOf(request, isSecure);
  reply.header('set-cookie', pendingCookie('', 0, isSecure));
  const pending = sealed === null ? null : openPending(secretBox, sealed, clock());
  if (pending === null) {
    throw new TrustMonitorError('oidc.expired', 'this browser has no sign-in in progress', {
      hint: 'Start again, and finish within ten minutes in the same browser.',
    });
  }
  const query = request.url.split('?')[1] ?? '';
  if (refusesOffline(query, pending.state)) return begin(request, reply, deps, pending.next, false);
  const person = await provider.finish(query, pending);
  const begun = await signInPerson(context.database, person, oidc, visitorOf(request, context));
  if (person.refreshToken !== undefined) {
    const { id } = begun.token;
    await upsertGrant(context.database, id, sealGrant(secretBox, oidc, id, person.refreshToken));
  }
  setSession(reply, begun, context);
  return settings.publicUrl + pending.next;
}
