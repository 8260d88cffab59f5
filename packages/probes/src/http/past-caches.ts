/** `cache: bypass`. Most CDNs ignore a client's `no-cache`, so each request also gets a new URL. */
import { randomBytes } from 'node:crypto';

const PARAMETER = 'trustmonitor-cache';
const ADDED = new RegExp(`[?&]${PARAMETER}=[0-9a-f]+`);

export const NO_CACHE = [
  ['cache-control', 'no-cache'],
  ['pragma', 'no-cache'],
] as const;

/** The rest of the query keeps its spelling. */
export function uncachedUrl(url: URL): URL {
  if (ADDED.test(url.search)) return url;
  const added = `${PARAMETER}=${randomBytes(8).toString('hex')}`;
  return withQuery(url, url.search === '' ? added : `${url.search}&${added}`);
}

/** The URL as users would see it. */
export const plainUrl = (url: URL): URL =>
  ADDED.test(url.search) ? withQuery(url, url.search.replace(ADDED, '').replace(/^&/, '')) : url;

const withQuery = (url: URL, search: string): URL => Object.assign(new URL(url), { search });
