/** Where a status page's feed may be, given any address of that page. */
import { readBetterStack } from './better-stack.ts';
import type { Format } from './feed.ts';
import { readInstatus } from './instatus.ts';
import { readStatuspage } from './statuspage.ts';

export interface FeedPlace {
  /** Ends with a slash. */
  readonly base: string;
  readonly format: Format;
}

const FORMATS = [readStatuspage, readInstatus, readBetterStack];

/** An incident, the history, or a feed itself. */
const SUBPAGE =
  /\/(?:(?:api\/v2|incidents?|maintenances?|history)\/.*|(?:v\d\/)?[^/]+\.(?:html|json|atom|rss))$/;

/** Most likely first. What is left of the path may be the page's folder, or a language or an id below its root. */
export function listFeedPlaces(url: string): FeedPlace[] {
  const { origin, pathname } = new URL(url);
  const folder = pathname.replace(SUBPAGE, '').split('/').filter(Boolean);
  const paths = [folder, folder.slice(0, -1), []].map((names) => [origin, ...names, ''].join('/'));
  return [...new Set(paths)].flatMap((base) => FORMATS.map((format) => ({ base, format })));
}
