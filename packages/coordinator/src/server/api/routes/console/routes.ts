/** The web console at `/`. Its files are public; the API protects the data. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { ConsoleSite, type SiteFile } from './site.ts';

/** Where `packages/console` is built to: it is served if it is there, and nothing here imports it. */
const BUILT = new URL('../../../../../../console/dist/', import.meta.url);

/** Its pages; one script shows all of them (`packages/console/src/routes.ts`). */
export const CONSOLE_PATHS = [
  '/',
  '/monitors/*',
  '/incidents',
  '/incidents/*',
  '/check',
  '/regions',
  '/deployments',
  '/slos',
  '/slos/*',
  '/notifications',
  '/maintenance',
  '/transparency',
  '/settings',
  '/status-pages',
  '/status-pages/*',
  '/import',
  '/wall',
] as const;

/** What messages linked to in release 0.1.0, by the page that they link to now. */
const LINKED: Readonly<Record<string, string>> = { '/': '/v1/notices', '/regions': '/v1/agents' };

const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; manifest-src 'self'; " +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

export function consoleRoutes(app: FastifyInstance): void {
  const site = new ConsoleSite(BUILT);
  const options = { config: { scope: 'public' as const }, schema: { hide: true } };

  for (const path of CONSOLE_PATHS) {
    app.get(path, options, async (request, reply) => {
      const { headers, url } = request;
      // A program that follows a link of a message with its token wants what the page shows.
      const resource = path.endsWith('/*') ? `/v1${url}` : LINKED[path];
      // Proxies in front of the console may send their own credentials.
      if (resource !== undefined && /^bearer +tm_/i.test(headers.authorization ?? '')) {
        return reply.redirect(resource, 307);
      }
      // People see what is unusual on the monitor's page.
      const monitor = /^(\/monitors\/[\w-]+)\/baseline(?:$|\?)/.exec(url)?.[1];
      if (monitor !== undefined) return reply.redirect(monitor, 307);
      const index = await site.page('index.html');
      if (index === null) {
        throw new TrustMonitorError('not_found', 'the console has not been built', {
          hint: 'Build it with `npm run build`. The API is described at /docs.',
        });
      }
      return send(request, reply.header('cache-control', 'no-cache'), index);
    });
  }

  for (const name of ['push-worker.js', 'event-worker.js', 'manifest.webmanifest']) {
    app.get(`/${name}`, options, async (request, reply) => {
      const file = await site.page(name);
      if (file === null) throw new TrustMonitorError('not_found', 'the console has not been built');
      return send(request, reply.header('cache-control', 'no-cache'), file);
    });
  }

  app.get<{ Params: { name: string } }>('/assets/:name', options, async (request, reply) => {
    const asset = await site.asset(request.params.name);
    if (asset === null) {
      throw new TrustMonitorError('not_found', 'there is no such part of the console', {
        hint: 'The console may have been upgraded: reload the page.',
      });
    }
    return send(
      request,
      reply.header('cache-control', 'public, max-age=31536000, immutable'),
      asset,
    );
  });
}

function send(
  { headers }: FastifyRequest,
  reply: FastifyReply,
  { type, bytes, gzipped, etag }: SiteFile,
): FastifyReply {
  reply
    .header('content-security-policy', POLICY)
    .header('x-content-type-options', 'nosniff')
    .header('referrer-policy', 'no-referrer')
    .header('cross-origin-opener-policy', 'same-origin')
    .header('vary', 'accept-encoding')
    .header('etag', etag);
  if (headers['if-none-match'] === etag) return reply.status(304).send();
  reply.type(type);
  if (!/\bgzip\b/.test(headers['accept-encoding'] ?? '')) return reply.send(bytes);
  return reply.header('content-encoding', 'gzip').send(gzipped);
}
