/** HttpOnly cookies for the session, for a sign-in in progress, and for a browser that is known. */
import type { FastifyRequest } from 'fastify';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { claimedId, isSigned, signId } from '../../platform/runtime/signed-id.ts';

/**
 * Browsers take a `__Host-` name only over https, with `Secure` and without a domain. So over https
 * only that name is read: a page of another subdomain can plant the plain one, with another user's
 * session.
 */
const nameOf = (name: string, isSecure: boolean): string => (isSecure ? `__Host-${name}` : name);
const SESSION = 'tm_session';
const SIGN_IN = 'tm_sign_in';
const DEVICE = 'device';

/** 32 bytes in base64url. */
const ID = '[A-Za-z0-9_-]{43}';
/** Base64, as it is sealed. */
const SEALED = '[A-Za-z0-9+/=]{1,2000}';

type Headers = Pick<FastifyRequest, 'headers'>;

/** The session id, if any. `isSecure` is the result of `isOverHttps`. */
export function sessionIdOf(request: Headers, isSecure: boolean): string | null {
  return cookieOf(request, nameOf(SESSION, isSecure), ID);
}

/** The `Set-Cookie` value for a session. An empty id and 0 seconds clear it. */
export function sessionCookie(id: string, seconds: number, isSecure: boolean): string {
  const secure = isSecure ? '; Secure' : '';
  return `${nameOf(SESSION, isSecure)}=${id}; Path=/; Max-Age=${seconds}; HttpOnly; SameSite=Strict${secure}`;
}

/** The sealed state of a sign-in in progress, if any. */
export function pendingOf(request: Headers, isSecure: boolean): string | null {
  return cookieOf(request, nameOf(SIGN_IN, isSecure), SEALED);
}

/** `Lax`, because the provider's redirect back is a cross-site navigation. */
export function pendingCookie(sealed: string, seconds: number, isSecure: boolean): string {
  const secure = isSecure ? '; Secure' : '';
  return `${nameOf(SIGN_IN, isSecure)}=${sealed}; Path=/; Max-Age=${seconds}; HttpOnly; SameSite=Lax${secure}`;
}

/** One for each account, so that people can share a browser. */
const deviceName = (account: string, isSecure: boolean) =>
  nameOf(`tm_device_${account.slice(-12)}`, isSecure);
/** The longest that browsers allow. */
const DEVICE_SECONDS = 400 * 86_400;

/**
 * Marks a browser as this person's, also after they sign out. It gives no access: it only lets a link
 * from their own alert acknowledge at once. `Lax`, because that link is opened from another site.
 */
export function deviceCookie(box: SecretBox, account: string, isSecure: boolean): string {
  const secure = isSecure ? '; Secure' : '';
  return `${deviceName(account, isSecure)}=${signId(box, DEVICE, account)}; Path=/; Max-Age=${DEVICE_SECONDS}; HttpOnly; SameSite=Lax${secure}`;
}

export function isDeviceOf(request: Headers, box: SecretBox, account: string, isSecure: boolean) {
  const signed = cookieOf(request, deviceName(account, isSecure), ID);
  return signed !== null && claimedId(signed) === account && isSigned(box, DEVICE, signed);
}

/** Decided per request: the API may be reached both through a proxy and directly. */
export function isOverHttps(
  { protocol, host }: Pick<FastifyRequest, 'protocol' | 'host'>,
  publicUrl: string,
): boolean {
  // Behind a TLS-terminating proxy, its headers or the public URL indicate https.
  const known = new URL(publicUrl);
  return protocol === 'https' || (known.protocol === 'https:' && known.host === host);
}

function cookieOf({ headers }: Headers, name: string, pattern: string): string | null {
  return (
    new RegExp(`(?:^|;\\s*)${name}=(${pattern})(?:;|$)`).exec(headers.cookie ?? '')?.[1] ?? null
  );
}
