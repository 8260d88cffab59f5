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
  return clean(value) as T;
}

function clean(value: unknown): unknown {
  if (typeof value === 'string') return cleanText(value);
  if (Array.isArray(value)) {
    const items: unknown[] = value;
    const cleaned = items.map(clean);
    return cleaned.every((item, index) => item === items[index]) ? value : cleaned;
  }
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value);
  const cleaned = entries.map(([key, item]) => [cleanText(key), clean(item)] as const);
  const same = cleaned.every(([key, item], i) => key === entries[i]?.[0] && item === entries[i][1]);
  return same ? value : Object.fromEntries(cleaned);
}
