/**
 * `cache: bypass`. Definitions spell it as a request header, because released verifiers refuse a
 * field that they do not know. A CDN's rules can match the header too.
 */
import type { SentHeaders } from './common.ts';

const HEADER = 'trustmonitor-cache';

interface Request {
  readonly headers: SentHeaders;
}

export const bypassesCache = ({ headers }: Request): boolean => headers[HEADER] === 'bypass';

export const cacheHeaders = (cache: 'allow' | 'bypass' | undefined): SentHeaders =>
  cache === 'bypass' ? { [HEADER]: cache } : {};

/** The inverse of `cacheHeaders`. */
export function writtenCache(request: Request): Partial<Request> & { cache?: 'bypass' } {
  if (!bypassesCache(request)) return {};
  return {
    cache: 'bypass',
    headers: Object.fromEntries(
      Object.entries(request.headers).filter(([name]) => name !== HEADER),
    ),
  };
}
