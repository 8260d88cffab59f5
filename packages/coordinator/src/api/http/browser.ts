/** Route options and headers for pages and static files. */
import type { FastifyReply } from 'fastify';

/** Needs no token, and is left out of the OpenAPI document. */
export const PUBLIC_PAGE = { config: { scope: 'public' as const }, schema: { hide: true } };

/** The stable name of the console's typeface among its assets. */
export const TYPEFACE_FILE = 'typeface.woff2';

/** Defines the family `Inter` for a page that is one folder below the console. Text does not wait for it. */
export const TYPEFACE_RULE = `@font-face { font-family: Inter; font-weight: 100 900; font-display: swap; src: url(../assets/${TYPEFACE_FILE}) }`;

/** Sets the security headers. `policy` is the content security policy. */
export function secured(reply: FastifyReply, policy: string | null): FastifyReply {
  reply.header('x-content-type-options', 'nosniff').header('referrer-policy', 'no-referrer');
  return policy === null ? reply : reply.header('content-security-policy', policy);
}

/** For a page that declares its own script policy, which then also applies to a saved copy. */
export function sendStandalonePage(reply: FastifyReply, page: Uint8Array): FastifyReply {
  return secured(reply, "frame-ancestors 'none'")
    .type('text/html; charset=utf-8')
    .header('cache-control', 'no-cache')
    .send(Buffer.from(page));
}
