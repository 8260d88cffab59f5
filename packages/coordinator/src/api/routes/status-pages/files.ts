/** Serves status pages to visitors at `/status/PAGE/`. */
import { BADGE_PERIODS, type BadgePeriod } from '@trustmonitor/protocol';
import { PageCache } from '../../../publishing/status-pages/page-cache.ts';
import { NOT_FOUND } from '../../../publishing/status-pages/render/forms.ts';
import { listPage } from '../../../publishing/status-pages/render/list.ts';
import { LastKnownViews } from '../../../publishing/status-pages/last-known.ts';
import { isPrivate } from '../../../publishing/status-pages/definitions/passwords.ts';
import { admit } from './access.ts';
import { sendForm } from './visit.ts';
import { isVisit } from '../../http/visitor-errors.ts';
import { invalidInput, notFound } from '../../../platform/runtime/input-errors.ts';
import { PUBLIC_PAGE, secured } from '../../http/browser.ts';
import { type ApiContext, type Router } from '../../http/context.ts';
import { isNotModified } from '../../http/preconditions.ts';
import { runWhileOpen } from '../../http/run-while-open.ts';

/** The most pages that `/status` lists. */
const MAX_LISTED = 200;

const BADGE = /^badge(?:\.|s\/)/;
const FIGURE_BADGE = /^badges\/[^/]+\//;

const PUBLIC = {
  'cache-control': 'public, max-age=15, stale-if-error=86400',
  'access-control-allow-origin': '*',
};
/** A badge has no room to say that it is old. nginx serves a stale copy by its own settings, so it keeps none. */
const PUBLIC_BADGE = {
  ...PUBLIC,
  'cache-control': 'public, max-age=15, stale-if-error=60',
  'x-accel-expires': '0',
};
const PRIVATE = { 'cache-control': 'private, no-store', 'x-robots-tag': 'noindex' };

export function fileRoutes(app: Router, context: ApiContext): void {
  const { backgroundDatabase: database, directory, keyRings, loop, clock, log } = context;
  const views = new LastKnownViews({ database, directory, keyRings, loop, clock, log });
  directory.onChange = () => views.wake();
  runWhileOpen(app, views);
  const pages = new PageCache({ ...context, views });

  app.get('/status', PUBLIC_PAGE, async ({ basePath }, reply) => {
    const listed = [...directory.pages.values()]
      .map(({ page }) => page)
      .filter((page) => page.listed !== false && page.draft !== true && !isPrivate(page))
      .slice(0, MAX_LISTED);
    const [first] = listed;
    if (first === undefined) throw noPage('Create one in the console, under Status pages.');
    if (listed.length === 1) return reply.redirect(`/status/${first.id}/`);
    const { text, policy } = listPage(listed, basePath);
    return secured(reply, policy).headers(PUBLIC).type('text/html; charset=utf-8').send(text);
  });

  app.get<{ Params: { id: string } }>('/status/:id', PUBLIC_PAGE, ({ params }, reply) =>
    reply.redirect(params.id === '' ? '/status' : `/status/${encodeURIComponent(params.id)}/`),
  );

  app.get<{ Params: { id: string; '*': string }; Querystring: { days?: unknown } }>(
    '/status/:id/*',
    PUBLIC_PAGE,
    async (request, reply) => {
      const { id, '*': path } = request.params;
      // Ids are in lower case. Whether the page exists does not matter, so no draft is given away.
      if (/[A-Z]/.test(id)) {
        const rest = request.url.split('/').slice(3).join('/');
        return reply.redirect(`/status/${encodeURIComponent(id.toLowerCase())}/${rest}`);
      }
      const stored = await directory.get(id);
      const isDraft = stored.page.draft === true;
      // The password form needs the style sheet, which holds only colours.
      const isOpen = path === 'style.css' && !isDraft;
      if (!isOpen && !(await admit(reply, stored, path, context))) return reply;
      const file = await pages.file(
        stored,
        path === '' ? 'index.html' : path,
        directory.generation,
        FIGURE_BADGE.test(path) ? readPeriod(request.query.days) : undefined,
      );
      if (file === null) {
        if (isVisit(request)) return sendForm(reply.status(404), stored.page, NOT_FOUND);
        throw noPage('Start at the main URL of the page.');
      }
      const { type, content, etag, policy } = file;
      secured(reply, policy).header('etag', etag);
      if (isPrivate(stored.page) || isDraft) reply.headers(PRIVATE);
      else reply.headers(BADGE.test(path) ? PUBLIC_BADGE : PUBLIC);
      if (isNotModified(request.headers, etag)) return reply.status(304).send();
      return reply.type(type).send(content);
    },
  );
}

/** Throws `input.invalid`: another period's figure would be taken for the one that was asked for. */
function readPeriod(days: unknown): BadgePeriod | undefined {
  const period = BADGE_PERIODS.find((one) => String(one) === days);
  if (days === undefined || period !== undefined) return period;
  throw invalidInput('days', `days must be one of ${BADGE_PERIODS.join(', ')}`, 'Write ?days=30.');
}

const noPage = (hint: string) => notFound('such status page', hint);
