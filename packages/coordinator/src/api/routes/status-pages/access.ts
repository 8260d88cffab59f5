/** Access to a private page or a draft: by its password, or by a console session. */
import type { FastifyReply, FastifyRequest } from 'fastify';
import { hashToken } from '../../../platform/runtime/token.ts';
import { NO_ACCESS, passwordForm } from '../../../publishing/status-pages/render/forms.ts';
import {
  PASS_SECONDS,
  isPass,
  isPassword,
  isPrivate,
  passOf,
} from '../../../publishing/status-pages/definitions/passwords.ts';
import type { StoredPage } from '../../../publishing/status-pages/tables/status-pages-table.ts';
import type { StoredToken } from '../../../platform/accounts/tokens-table.ts';
import { isOverHttps, sessionIdOf } from '../../http/cookie.ts';
import { formOf, homeLinkOf, homeOf, sendForm, type PagePath } from './visit.ts';
import { PUBLIC_PAGE } from '../../http/browser.ts';
import { type ApiContext, type Router } from '../../http/context.ts';
import { bearerOf } from '../../http/access/auth.ts';
import { findToken } from '../../../manage/sign-in/find-token.ts';
import { reachOf } from '../../../platform/teams/index.ts';

/** Redirect only to the page's own documents. */
const nextOf = (path: string): string =>
  /^(?:incidents\/)?[\w-]+(?:\.html)?$/.test(path) ? path : '';

/** False if the visitor was sent to sign in instead. `path` is relative to the page. */
export async function admit(
  reply: FastifyReply,
  stored: StoredPage,
  path: string,
  context: ApiContext,
): Promise<boolean> {
  const { request } = reply;
  const { page } = stored;
  if (page.draft === true) {
    const token = await tokenOf(request, context);
    if (mayRead(token, stored)) return true;
  }
  await context.directory.hideDraft(stored);
  if (!isPrivate(page)) return true;
  if (page.access === 'password') {
    if (knowsPassword(request, stored, context)) return true;
    // Feed readers send a password only when challenged; a browser would hide the form behind its dialog.
    if (/\.(?:atom|rss|ics)$/.test(path))
      reply.header('www-authenticate', `Basic realm="${page.id}", charset="UTF-8"`);
    sendForm(reply.status(401), page, passwordForm(homeLinkOf(request, page), nextOf(path)));
    return false;
  }
  const token = await tokenOf(request, context);
  if (mayRead(token, stored)) return true;
  if (token === null && bearerOf(request) === null) {
    // The console signs the visitor in and redirects back.
    reply
      .header('cache-control', 'no-store')
      .redirect(`/status-pages/${page.id}/view?next=${nextOf(path)}`, 303);
  } else {
    sendForm(reply.status(token === null ? 401 : 403), page, NO_ACCESS);
  }
  return false;
}

export function mayRead(token: StoredToken | null, { claim }: StoredPage): boolean {
  const reach = token && reachOf(token, 'pages:read');
  return reach !== null && (!reach.isLimited || reach.has(claim));
}

function knowsPassword(
  { headers }: FastifyRequest,
  stored: StoredPage,
  { secretBox, clock }: ApiContext,
): boolean {
  const pass = /(?:^|;\s*)tm_page=([\w.-]+)/.exec(headers.cookie ?? '')?.[1];
  if (pass !== undefined && isPass(secretBox, stored, pass, clock())) return true;
  const basic = /^Basic +(\S+)$/i.exec(headers.authorization ?? '')?.[1];
  if (basic === undefined) return false;
  const pair = Buffer.from(basic, 'base64').toString();
  return isPassword(secretBox, stored, pair.slice(pair.indexOf(':') + 1));
}

export async function tokenOf(
  request: FastifyRequest,
  { database, settings, tokens }: ApiContext,
): Promise<StoredToken | null> {
  const bearer = bearerOf(request);
  if (bearer !== null) return findToken(database, bearer, tokens);
  const id = sessionIdOf(request, isOverHttps(request, settings.publicUrl));
  return id === null ? null : ((await tokens.useSession(database, hashToken(id)))?.token ?? null);
}

export function unlockRoutes(
  app: Router,
  { directory, secretBox, clock, settings }: ApiContext,
): void {
  // As a sign-in, wrong passwords count towards a ban.
  const options = { ...PUBLIC_PAGE, config: { ...PUBLIC_PAGE.config, isSignIn: true } };
  app.post<PagePath>('/status/:id/unlock', options, async (request, reply) => {
    const stored = await directory.hideDraft(await directory.get(request.params.id));
    const form = formOf(request);
    const home = homeOf(request, stored.page);
    const next = nextOf(form.get('next') ?? '');
    if (stored.page.access !== 'password') return reply.redirect(home + next, 303);
    if (!isPassword(secretBox, stored, form.get('password') ?? '')) {
      const again = passwordForm(homeLinkOf(request, stored.page), next, 'wrongPassword');
      return sendForm(reply.status(401), stored.page, again);
    }
    const pass = passOf(secretBox, stored, Math.floor(clock()) + PASS_SECONDS * 1_000);
    const secure = home === '/' || isOverHttps(request, settings.publicUrl) ? '; Secure' : '';
    return reply
      .header(
        'set-cookie',
        `tm_page=${pass}; Path=${home}; Max-Age=${PASS_SECONDS}; HttpOnly; SameSite=Lax${secure}`,
      )
      .redirect(home + next, 303);
  });
}
