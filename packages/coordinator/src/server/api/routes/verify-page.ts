/** The browser verifier: one page, which trusts this server no more than any other. */
import { readVerifyPage } from '@trustmonitor/evidence/node';
import type { FastifyInstance } from 'fastify';

export function verifyPageRoutes(app: FastifyInstance): void {
  app.get(
    '/verify',
    // An HTML page, left out of the OpenAPI document.
    { config: { scope: 'public' }, schema: { hide: true } },
    async (_request, reply) =>
      reply
        .type('text/html; charset=utf-8')
        // The page declares its own script policy, which then also applies to a saved copy.
        .header('content-security-policy', "frame-ancestors 'none'")
        .header('x-content-type-options', 'nosniff')
        .header('referrer-policy', 'no-referrer')
        .header('cache-control', 'no-cache')
        .send(Buffer.from(await readVerifyPage())),
  );
}
