/** Route options and headers for pages and static files. */
import type { FastifyReply } from 'fastify';

/** Needs no token, and is left out of the OpenAPI document. */
export const PUBLIC_PAGE = { config: { scope: 'public' as const }, schema: { hide: true } };

/** The stable name of the console's typeface among its assets. */
export const TYPEFACE_FILE = 'typeface.woff2';

/** Defines the family `Inter` for a page that is one folder below the console. Text does not wait for it. */
const TYPEFACE_RULE = `@font-face { font-family: Inter; font-weight: 100 900; font-display: swap; src: url(../assets/${TYPEFACE_FILE}) }`;

/** The console's typeface and colours, for the pages that stand alone beside it. */
export const PAGE_LOOK = `${TYPEFACE_RULE}
:root { color-scheme: light dark; --ground: #f4f6fb; --surface: #fff; --line: #e2e7f1; --text: #0f172a; --soft: #525e77; --accent: #2950e3; --on-accent: #fff; --up: #14a866; --partial: #ee7418; --down: #dc2637 }
@media (prefers-color-scheme: dark) { :root { --ground: #0b0f1a; --surface: #131927; --line: #232c40; --text: #e9edf6; --soft: #9ba7c0; --accent: #8aa9ff; --on-accent: #0a1230; --up: #25c47f; --partial: #f8933f; --down: #ff6670 } }`;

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
