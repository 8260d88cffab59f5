/**
 * The address that visitors see, which a reverse proxy may have given another host and a sub-path.
 *
 * Routes are written without the sub-path. It is taken off a request if the proxy has left it on,
 * and put before a `Location` that begins with a slash and before a cookie's `Path`. Links in
 * pages are relative, or begin with `request.basePath`.
 */
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';

declare module 'fastify' {
  interface FastifyRequest {
    /** Such as `/uptime`; empty at the root of a host, and on a status page's own domain. */
    basePath: string;
  }
  interface FastifyInstance {
    /** Of `TM_PUBLIC_URL`. */
    publicOrigin: string;
  }
}

const firstSegment = (path: string): string => path.split('/')[1] ?? '';

export class PublicAddress {
  readonly #origin: string;
  readonly #basePath: string;
  /** Under `/status`, for example, nobody can tell whether the proxy has taken it off. So it must. */
  #isAlsoRoute = false;

  constructor(publicUrl: string) {
    const { origin, pathname } = new URL(publicUrl);
    this.#origin = origin;
    this.#basePath = pathname.replace(/\/+$/, '');
  }

  /** For Fastify's `rewriteUrl`. */
  readonly routedUrl = ({ url = '/' }: IncomingMessage): string => {
    if (this.#basePath === '' || this.#isAlsoRoute || !url.startsWith(this.#basePath)) return url;
    const rest = url.slice(this.#basePath.length);
    if (rest.startsWith('/')) return rest;
    return rest === '' || rest.startsWith('?') ? `/${rest}` : url;
  };

  /** Call before the routes are added, and after the hooks that store responses. */
  install(app: FastifyInstance, hasOwnDomain: (request: IncomingMessage) => boolean): void {
    const basePath = this.#basePath;
    app.decorate('publicOrigin', this.#origin);
    app.decorateRequest('basePath', '');
    if (basePath === '') return;
    app.addHook('onRoute', ({ url }) => {
      if (firstSegment(url) === firstSegment(basePath)) this.#isAlsoRoute = true;
    });
    app.addHook('onRequest', (request, _reply, done) => {
      if (!hasOwnDomain(request.raw)) request.basePath = basePath;
      done();
    });
    app.addHook('onSend', (request, reply, payload, done) => {
      const location = reply.getHeader('location');
      if (typeof location === 'string' && /^\/(?!\/)/.test(location)) {
        reply.header('location', request.basePath + location);
      }
      const cookies = [reply.getHeader('set-cookie') ?? []].flat().map(String);
      if (cookies.length > 0) {
        const scoped = cookies.map((cookie) => scopedTo(request.basePath, cookie));
        reply.removeHeader('set-cookie').header('set-cookie', scoped);
      }
      done(null, payload);
    });
  }
}

/** Browsers drop a `__Host-` cookie with another path than `/` (RFC 6265bis, 4.1.3.2). */
function scopedTo(basePath: string, cookie: string): string {
  return cookie.startsWith('__Host-') ? cookie : cookie.replace('; Path=/', `; Path=${basePath}/`);
}

export const hostnameOf = ({ headers }: Pick<IncomingMessage, 'headers'>): string =>
  (headers.host ?? '').toLowerCase().replace(/\.?(?::\d*)?$/, '');
