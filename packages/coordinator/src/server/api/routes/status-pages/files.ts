/**
 * Status pages as visitors see them: `/status/PAGE/`.
 * A page is made at most every few seconds, however many look.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { MadePages, type MadeFile } from '../../../status-page/made-pages.ts';
import { listPage } from '../../../status-page/list.ts';
import { selectListedPages } from '../../../status-page/status-pages-table.ts';
import { isPrivate } from '../../../status-page/passwords.ts';
import { admit } from './access.ts';
import type { PageContext } from './context.ts';
import { VISITED } from './visit.ts';

/** At `/status`. */
const MOST_LISTED = 200;

const PUBLIC = {
  'cache-control': 'public, max-age=15, stale-if-error=86400',
  'access-control-allow-origin': '*',
};
const PRIVATE = { 'cache-control': 'private, no-store', 'x-robots-tag': 'noindex' };

export function fileRoutes(app: FastifyInstance, context: PageContext): void {
  const { database, directory } = context;
  const pages = new MadePages(context);

  app.get('/status', VISITED, async (_request, reply) => {
    const listed = await selectListedPages(database, MOST_LISTED);
    const [first] = listed;
    if (first === undefined) throw noPage('There is none yet: PUT /v1/status-pages/ID makes one.');
    if (listed.length === 1) return reply.redirect(`/status/${first.id}/`);
    const { text, policy } = listPage(listed);
    return secured(reply, policy).headers(PUBLIC).type('text/html; charset=utf-8').send(text);
  });

  app.get<{ Params: { id: string } }>('/status/:id', VISITED, ({ params }, reply) =>
    reply.redirect(`/status/${encodeURIComponent(params.id)}/`),
  );

  app.get<{ Params: { id: string; '*': string } }>(
    '/status/:id/*',
    VISITED,
    async (request, reply) => {
      const { id, '*': path } = request.params;
      const stored = await directory.get(id);
      // The password form needs the style sheet, which holds only colours.
      if (path !== 'style.css' && !(await admit(reply, stored, path, context))) return reply;
      const made = await pages.get(stored);
      const file = await made.file(path === '' ? 'index.html' : path);
      if (file === null) throw noPage('Begin at the address of the page itself.');
      return send(request, reply.headers(isPrivate(stored.page) ? PRIVATE : PUBLIC), file);
    },
  );
}

function send(
  { headers }: FastifyRequest,
  reply: FastifyReply,
  { type, content, etag, policy }: MadeFile,
): FastifyReply {
  secured(reply, policy).header('etag', etag);
  if (headers['if-none-match'] === etag) return reply.status(304).send();
  return reply.type(type).send(content);
}

/** The security headers of every response. */
function secured(reply: FastifyReply, policy: string | null): FastifyReply {
  reply.header('x-content-type-options', 'nosniff').header('referrer-policy', 'no-referrer');
  return policy === null ? reply : reply.header('content-security-policy', policy);
}

function noPage(hint: string): TrustMonitorError {
  return new TrustMonitorError('not_found', 'there is no such status page', { hint });
}
