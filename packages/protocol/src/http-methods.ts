/** The methods that a check can send. */

/** Queries, the first three of WebDAV. They came with format 7 of evidence files. */
export const QUERY_METHODS = ['PROPFIND', 'REPORT', 'SEARCH', 'QUERY'] as const;

export const HTTP_METHODS = [
  'GET',
  'HEAD',
  'POST',
  'PUT',
  'PATCH',
  'DELETE',
  'OPTIONS',
  ...QUERY_METHODS,
] as const;

/** They change nothing at the server (RFC 9110 section 9.2.1). */
export const SAFE_METHODS: ReadonlySet<string> = new Set([
  'GET',
  'HEAD',
  'OPTIONS',
  ...QUERY_METHODS,
]);
