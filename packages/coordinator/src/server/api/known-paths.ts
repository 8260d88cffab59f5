/** The methods of each path, for 405 responses (RFC 9110 section 15.5.6). */
import type { FastifyInstance } from 'fastify';

export class KnownPaths {
  readonly #paths: { readonly pattern: RegExp; readonly method: string }[] = [];

  constructor(app: FastifyInstance) {
    app.addHook('onRoute', ({ url, method }) => {
      // The catch-all route for CORS preflights.
      if (url === '*') return;
      const pattern = patternOf(url);
      for (const one of [method].flat()) this.#paths.push({ pattern, method: one });
    });
  }

  /** Empty if no route matches. */
  methodsOf(url: string): string[] {
    const path = url.split('?', 1)[0] ?? '';
    const fitting = this.#paths.filter(({ pattern }) => pattern.test(path));
    return [...new Set(fitting.map(({ method }) => method))];
  }
}

/** `*` matches the rest of a path, and `:name` one segment. */
function patternOf(url: string): RegExp {
  const parts = url.split('/').map((part) => {
    if (part === '*') return '.*';
    return part.startsWith(':') ? '[^/]+' : part.replace(/[.+?^${}()|[\]\\]/g, '\\$&');
  });
  return new RegExp(`^${parts.join('/')}$`);
}
