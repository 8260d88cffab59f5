/** Status page definitions. `files.ts` serves their content. */
import {
  PageOf,
  PageQuery,
  Slug,
  StatusPage,
  StatusPageFiles,
  Strict,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import type { Router } from '../../context.ts';
import { digestOfState } from '../../../../runtime/state-digest.ts';
import { filesToExport } from '../../../status-page/export.ts';
import { requirePresentable } from '../../../status-page/presentable.ts';
import { lockById } from '../../../../store/advisory-locks.ts';
import { insertAudit } from '../../../../store/audit.ts';
import { requireStatusPage } from '../../../status-page/directory.ts';
import { writePage } from '../../../status-page/write.ts';
import {
  deleteStatusPage,
  selectStatusPage,
  selectStatusPages,
} from '../../../status-page/status-pages-table.ts';
import { requireScope } from '../../access/auth.ts';
import { NO_CONTENT, paginate, BY_SLUG } from '../../page.ts';
import { PreconditionHeaders, requireUnchanged, etagOfDigest } from '../../preconditions.ts';
import type { PageContext } from './context.ts';
import { hostnameOf } from './domains.ts';
import { requireSameId } from '../../../errors.ts';

const tags = ['status pages'];
const READ = { scope: 'pages:read' as const };
const WRITE = { scope: 'pages:write' as const };
const Path = Strict({ id: Slug });

export function definitionRoutes(app: Router, context: PageContext): void {
  readRoutes(app, context);
  writeRoutes(app, context);
}

function readRoutes(app: Router, context: PageContext): void {
  const { database } = context;

  app.get(
    '/v1/status-pages',
    {
      config: READ,
      schema: {
        summary: 'List status pages, by id',
        tags,
        querystring: PageQuery,
        response: { 200: PageOf(StatusPage) },
      },
    },
    ({ query }) =>
      paginate(query, BY_SLUG, (after, limit) => selectStatusPages(database, after ?? '', limit)),
  );

  app.get(
    '/v1/status-pages/:id',
    {
      config: READ,
      schema: {
        summary: 'Show the definition of a status page',
        tags,
        params: Path,
        response: { 200: StatusPage },
      },
    },
    async ({ params }, reply) => {
      const { page } = await requireStatusPage(database, params.id);
      reply.header('etag', etagOf(page));
      return page;
    },
  );

  app.get(
    '/v1/status-pages/:id/files',
    {
      config: READ,
      schema: {
        summary: 'Export a status page as files for another host',
        tags,
        params: Path,
        querystring: Strict({ base: StatusPageFiles.properties.base }),
        response: { 200: StatusPageFiles },
      },
    },
    async ({ params, query }) =>
      filesToExport((await requireStatusPage(database, params.id)).page, query.base, context),
  );
}

function writeRoutes(app: Router, { database, directory, secretBox, settings }: PageContext): void {
  app.put(
    '/v1/status-pages/:id',
    {
      config: WRITE,
      schema: {
        summary: 'Create or replace a status page',
        tags,
        params: Path,
        headers: PreconditionHeaders,
        body: StatusPage,
        response: { 200: StatusPage },
      },
    },
    async (request, reply) => {
      const { body, actor, headers } = request;
      const { id } = request.params;
      requireSameId(body.id, id);
      requirePresentable(body);
      const page = await database.transaction(async (tx) => {
        await lockById(tx, 'statusPage', id);
        const stored = await selectStatusPage(tx, id);
        requireUnchanged(headers, stored && etagOf(stored.page), id);
        if (body.domain !== undefined && body.domain !== stored?.page.domain) {
          requireAssignable(body.domain, request, settings.publicUrl);
        }
        return writePage(tx, body, stored, secretBox, actor);
      });
      await directory.refresh();
      reply.header('etag', etagOf(page));
      return page;
    },
  );

  app.delete(
    '/v1/status-pages/:id',
    {
      config: WRITE,
      schema: {
        summary: 'Delete a status page',
        tags,
        params: Path,
        headers: PreconditionHeaders,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor, headers }, reply) => {
      await database.transaction(async (tx) => {
        await lockById(tx, 'statusPage', id);
        const { page: stored } = await requireStatusPage(tx, id);
        requireUnchanged(headers, etagOf(stored), id);
        await deleteStatusPage(tx, id);
        const before = digestOfState(stored);
        await insertAudit(tx, { actor, action: 'status_page.deleted', subject: id, before });
      });
      await directory.refresh();
      return reply.status(204).send(null);
    },
  );
}

/** A custom domain hides the console and API on that host, so only admins may assign one. */
function requireAssignable(domain: string, request: FastifyRequest, publicUrl: string): void {
  requireScope(request, 'admin');
  if (domain !== hostnameOf(request) && domain !== new URL(publicUrl).hostname) return;
  throw new TrustMonitorError('input.invalid', `${domain} is the address of the console`, {
    where: '/domain',
    hint: 'Use another name, such as status.example.com.',
  });
}

const etagOf = (page: StatusPage): string => etagOfDigest(digestOfState(page));
