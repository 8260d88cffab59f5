/** The web console at `/`. Its files are public; the API protects the data. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import { ConsoleSite, type SiteFile } from './site.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { PUBLIC_PAGE, TYPEFACE_FILE, secured } from '../../http/browser.ts';
import type { Router } from '../../http/context.ts';
import { isNotModified } from '../../http/preconditions.ts';

/** The build output of `packages/console`. It is served if present, and never imported. */
const BUILT = new URL('../../../../../console/dist/', import.meta.url);

/** The routes of the single-page app (`packages/console/src/routes.ts`). */
export const CONSOLE_PATHS = [
  '/',
  '/monitors/*',
  '/groups/*',
  '/clients',
  '/clients/*',
  '/alerts',
  // Not `/alerts/*`, where sources send: a wrong method must not look like a success.
  '/alerts/past',
  '/alerts/review',
  '/alert/*',
  '/incidents',
  '/incidents/*',
  '/warnings',
  '/warnings/*',
  '/check',
  '/regions',
  '/deployments',
  '/traffic',
  '/slos',
  '/slos/*',
  '/reports',
  '/proofs',
  '/notifications',
  '/sources',
  '/maintenance',
  '/transparency',
  '/settings',
  '/downloads',
  '/diagnostics',
  '/recovery',
  '/audit',
  '/on-call',
  '/people',
  '/account',
  '/login/*',
  '/status-pages',
  '/status-pages/*',
  '/import',
  '/wall',
] as const;

const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' blob:; manifest-src 'self'; " +
  "font-src 'self'; frame-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

export function consoleRoutes(app: Router): void {
  const site = new ConsoleSite(BUILT);
  const sendPage = async (reply: FastifyReply, name: string): Promise<FastifyReply> => {
    const file = await site.page(name, reply.request.basePath);
    if (file !== null) return send(reply, file, 'no-cache');
    throw new TrustMonitorError('not_found', 'the console has not been built', {
      hint: 'Build it with `npm run build`. The API is described at /docs.',
    });
  };

  for (const path of CONSOLE_PATHS) {
    app.get(path, PUBLIC_PAGE, async ({ headers, url }, reply) => {
      // A program that follows a notification's link with a token wants the API resource.
      // Proxies in front of the console may send their own credentials.
      if (path.endsWith('/*') && /^bearer +tm_/i.test(headers.authorization ?? '')) {
        return reply.redirect(`/v1${url}`, 307);
      }
      // The console shows anomalies on the monitor's page.
      const monitor = /^(\/monitors\/[\w-]+)\/baseline(?:$|\?)/.exec(url)?.[1];
      if (monitor !== undefined) return reply.redirect(monitor, 307);
      return sendPage(reply, 'index.html');
    });
  }

  for (const name of ['push-worker.js', 'event-worker.js', 'manifest.webmanifest']) {
    app.get(`/${name}`, PUBLIC_PAGE, (_request, reply) => sendPage(reply, name));
  }

  app.get<{ Params: { name: string } }>('/assets/:name', PUBLIC_PAGE, async ({ params }, reply) => {
    const hint = 'The console may have been upgraded: reload the page.';
    const isTypeface = params.name === TYPEFACE_FILE;
    const asset = await (isTypeface ? site.typeface() : site.asset(params.name));
    const lifetime = isTypeface ? 'max-age=86400' : 'max-age=31536000, immutable';
    return send(reply, found(asset, 'such part of the console', hint), `public, ${lifetime}`);
  });
}

function send(reply: FastifyReply, file: SiteFile, cacheControl: string): FastifyReply {
  const { type, bytes, gzipped, etag } = file;
  const { headers } = reply.request;
  secured(reply, POLICY)
    .header('cache-control', cacheControl)
    .header('cross-origin-opener-policy', 'same-origin')
    .header('vary', 'accept-encoding')
    .header('etag', etag);
  if (isNotModified(headers, etag)) return reply.status(304).send();
  reply.type(type);
  if (!/\bgzip\b/.test(headers['accept-encoding'] ?? '')) return reply.send(bytes);
  return reply.header('content-encoding', 'gzip').send(gzipped);
}
