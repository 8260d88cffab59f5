/** API tokens, in the format `tm_<secret>_<checksum>`. */
import { hash, randomBytes, timingSafeEqual } from 'node:crypto';

const PREFIX = 'tm_';
const SECRET_BYTES = 32;
const CHECKSUM_CHARACTERS = 8;

/** A random secret for a token, a session or a sign-in link. */
export const newSecret = (): string => randomBytes(SECRET_BYTES).toString('base64url');

/** The format lets scanners find leaked tokens, and distinguishes a typo from a guess. */
export function newToken(): string {
  const secret = newSecret();
  return `${PREFIX}${secret}_${checksum(secret)}`;
}

function checksum(secret: string): string {
  return hash('sha256', secret).slice(0, CHECKSUM_CHARACTERS);
}

export function isWellFormed(token: string): boolean {
  const at = token.lastIndexOf('_');
  if (!token.startsWith(PREFIX) || at <= PREFIX.length) return false;
  const given = Buffer.from(token.slice(at + 1));
  const expected = Buffer.from(checksum(token.slice(PREFIX.length, at)));
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** Only this hash of a token is stored. */
export const hashToken = (token: string): string => hash('sha256', token);
