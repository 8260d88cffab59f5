/**
 * The command line's sign-in. It makes up a secret, and a person approves its SHA-256 in the console. That begins a session,
 * whose secret has never passed through the browser or a URL.
 */

/** Tells such a secret from an API token, and from a cookie's value. */
export const LOGIN_PREFIX = 'tms_';

/** Both ends show this part of the hash, so that the person approves their own terminal. */
export const showLoginCode = (hash: string): string =>
  `${hash.slice(0, 4)}-${hash.slice(4, 8)}`.toUpperCase();
