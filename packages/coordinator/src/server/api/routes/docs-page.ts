/** `/docs`: the API reference, as one page that loads nothing from other servers. */
import { readFile } from 'node:fs/promises';
import { documentOf } from '../openapi/document.ts';
import { PUBLIC_PAGE, secured } from '../browser.ts';
import type { Router } from '../context.ts';

const PAGES = new URL('../../../../pages/', import.meta.url);
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const FILES = [
  ['/docs', 'api.html', 'text/html; charset=utf-8'],
  ['/docs/api.js', 'api.js', 'text/javascript; charset=utf-8'],
  ['/docs/api.css', 'api.css', 'text/css; charset=utf-8'],
] as const;

export function docsRoutes(app: Router): void {
  let document: unknown;
  app.get('/openapi.json', PUBLIC_PAGE, () => (document ??= documentOf(app)));
  for (const [path, file, type] of FILES) {
    app.get(path, PUBLIC_PAGE, async (_request, reply) =>
      secured(reply, POLICY)
        .type(type)
        .header('cache-control', 'no-cache')
        .send(await readFile(new URL(file, PAGES))),
    );
  }
}
