/** JSON pointers (RFC 6901). */

/** Escapes one reference token (section 3). */
export function escapePointer(token: string): string {
  return token.replaceAll('~', '~0').replaceAll('/', '~1');
}
