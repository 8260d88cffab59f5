/**
 * CSRF protection: a request authorised by a cookie must come from our own origin. `SameSite=Strict`
 * is not enough, since other ports and subdomains count as the same site.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';

/** Another origin cannot set this header without CORS permission, which none has. */
const CONSOLE_HEADER = 'x-trustmonitor-console';

/** Throws `auth.forbidden` for a write that is not known to come from a page of this origin. */
export function requireSameOrigin({ method, headers, host, server }: FastifyRequest): void {
  if (method === 'GET' || method === 'HEAD') return;
  const { origin } = headers;
  const site = headers['sec-fetch-site'];
  // Unless it is told otherwise, nginx replaces the host with that of its upstream.
  const isOwn = origin === undefined || origin === server.publicOrigin || hostOf(origin) === host;
  const isForeign = !isOwn || (site !== undefined && site !== 'same-origin');
  if (!isForeign && headers[CONSOLE_HEADER] !== undefined) return;
  throw new TrustMonitorError(
    'auth.forbidden',
    isForeign ? 'the request came from another site' : `the header ${CONSOLE_HEADER} is missing`,
    { hint: 'Sessions are only for the console: programs send a token.' },
  );
}

function hostOf(origin: string): string | null {
  return URL.canParse(origin) ? new URL(origin).host : null;
}
