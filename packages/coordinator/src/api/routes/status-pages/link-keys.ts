/** An unlisted page answers only at `/status/ID_KEY/`, and at its domain. Its routes then see the plain id. */
import { isOpenByLink, pagePath } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { hashToken } from '../../../platform/runtime/token.ts';
import { requireStatusPage } from '../../../publishing/status-pages/definitions/directory.ts';
import { selectSubscription } from '../../../publishing/status-pages/tables/subscribers-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { mayRead, tokenOf } from './access.ts';
import { pageAtDomain } from './domains.ts';

interface Params {
  id?: string;
  readonly '*'?: string;
  readonly secret?: string;
}

export function requireLinkKeys(app: Router, context: ApiContext): void {
  const { database, directory } = context;
  app.addHook<{ Params: Params }>('preHandler', async (request, reply) => {
    const { params } = request;
    if (params.id === undefined || isOnlyRedirected(request)) return;
    const [id = '', key] = params.id.split('_', 2);
    params.id = id;
    const stored = await directory.get(id);
    const { linkKey } = stored.page;
    const isRight =
      key === undefined
        ? linkKey === undefined || !isOpenByLink(stored.page)
        : linkKey !== undefined && hashToken(key) === hashToken(linkKey);
    if (isRight || pageAtDomain(request.raw, context) === id) return;
    // A subscriber can leave by the link in any earlier mail.
    const { secret = '' } = params;
    if (
      request.routeOptions.url?.includes('/unsubscribe/') === true &&
      (await selectSubscription(database, id, secret))
    )
      return;
    if (request.method === 'GET' && mayRead(await tokenOf(request, context), stored)) {
      const rest = request.url.split('/').slice(3).join('/');
      return reply.header('cache-control', 'no-store').redirect(pagePath(stored.page) + rest);
    }
    // As for a page that does not exist, also while the database is slow or away.
    await requireStatusPage(database, id);
    throw notFound(`status page ${id}`);
  });
}

/** To the address with its slash, or in lower case, whether or not the page exists. */
const isOnlyRedirected = ({ routeOptions, params }: FastifyRequest<{ Params: Params }>): boolean =>
  routeOptions.url === '/status/:id' ||
  (params['*'] !== undefined && /[A-Z]/.test(params.id ?? ''));
