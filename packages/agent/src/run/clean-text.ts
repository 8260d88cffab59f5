/**
 * Sanitises external text for signing and storage. PostgreSQL rejects U+0000, and RFC 8785 has no
 * canonical form for a lone surrogate; both become U+FFFD, so that neither can invalidate a batch.
 */

// In unicode mode a whole pair is one code point, so only lone surrogates match.
// eslint-disable-next-line no-control-regex -- matches NUL on purpose
const INVALID = /[\u0000\p{Surrogate}]/u;
const ALL_INVALID = new RegExp(INVALID, 'gu');

export function cleanText(text: string): string {
  return INVALID.test(text) ? text.replaceAll(ALL_INVALID, '\uFFFD') : text;
}

/** Sanitises all strings, including keys. Copies nothing if they are already clean. */
export function cleanStrings<T>(value: T): T {
  return isClean(value) ? value : (cleanCopy(value) as T);
}

function isClean(value: unknown): boolean {
  if (typeof value === 'string') return !INVALID.test(value);
  if (typeof value !== 'object' || value === null) return true;
  if (Array.isArray(value)) return value.every(isClean);
  for (const key in value) {
    if (INVALID.test(key) || !isClean((value as Record<string, unknown>)[key])) return false;
  }
  return true;
}

function cleanCopy(value: unknown): unknown {
  if (typeof value === 'string') return cleanText(value);
  if (Array.isArray(value)) return value.map(cleanStrings);
  const entries = Object.entries(value as Record<string, unknown>);
  return Object.fromEntries(entries.map(([key, item]) => [cleanText(key), cleanStrings(item)]));
}
