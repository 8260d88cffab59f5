/**
 * CSRF protection: a request authorised by a cookie must come from our own origin. `SameSite=Strict`
 * is not enough, since other ports and subdomains count as the same site.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';

/** Another origin cannot set this header without CORS permission, which none has. */
const CONSOLE_HEADER = 'x-trustmonitor-console';
const SAME = 'same-origin';

/** Throws `auth.forbidden` for a write that is not known to come from a page of this origin. */
export function requireSameOrigin({ method, headers, host, server }: FastifyRequest): void {
  if (method === 'GET' || method === 'HEAD') return;
  const { origin } = headers;
  const site = headers['sec-fetch-site'];
  // Unless it is told otherwise, nginx replaces the host with that of its upstream.
  const isOwn = origin === undefined || origin === server.publicOrigin || hostOf(origin) === host;
  const isForeign = !isOwn || (site ?? SAME) !== SAME;
  if (!isForeign && headers[CONSOLE_HEADER] !== undefined) return;
  // With the console's header, the browser has taken the address for ours: a proxy is in between.
  const isProxied = headers[CONSOLE_HEADER] !== undefined && (site ?? SAME) === SAME;
  if (isProxied && !isOwn && hostOf(origin) !== null)
    throw wrongAddress(origin, server.publicOrigin);
  throw new TrustMonitorError(
    'auth.forbidden',
    isForeign ? 'the request came from another site' : `the header ${CONSOLE_HEADER} is missing`,
    { hint: 'Sessions are only for the console: programs send a token.' },
  );
}

function wrongAddress(used: string, expected: string): TrustMonitorError {
  return new TrustMonitorError(
    'auth.forbidden',
    `Your browser opened ${used}, but the server expects ${expected}.`,
    {
      hint:
        'Set TM_PUBLIC_URL to the address that people open, and restart the server. ' +
        'Or have the proxy forward the Host header, with its port.',
    },
  );
}

function hostOf(origin: string): string | null {
  return URL.canParse(origin) ? new URL(origin).host : null;
}
