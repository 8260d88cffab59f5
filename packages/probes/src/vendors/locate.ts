/** Where a status page's feed may be, given any address of that page. */
import { findKnownVendor, type KnownVendor } from '@trustmonitor/protocol';
import { readAws } from './aws.ts';
import { readAzure } from './azure.ts';
import { readBetterStack } from './better-stack.ts';
import type { Format } from './format.ts';
import { readGoogle } from './google.ts';
import { readHeroku, readSalesforceTrust } from './heroku.ts';
import { readInstatus } from './instatus.ts';
import { readLinkedFeed, readPlainFeed } from './plain-feed.ts';
import { readSlack } from './slack.ts';
import { readStatuspage } from './statuspage.ts';

export interface FeedPlace {
  /** Ends with a slash. */
  readonly base: string;
  readonly format: Format;
  /** It tells less than the places before it, which may have failed only for a while. */
  readonly isFallback?: true;
}

const readWorkspace = readGoogle('Google Workspace', { hasRegions: false });
const TRUST = { base: 'https://api.status.salesforce.com/', format: readSalesforceTrust };

const KNOWN_PLACES: Readonly<Record<KnownVendor, readonly FeedPlace[]>> = {
  aws: [
    {
      base: 'https://health.aws.amazon.com/',
      format: readAws('https://servicedata-us-east-1-prod.s3.amazonaws.com/services.json'),
    },
  ],
  azure: [
    { base: 'https://rssfeed.azure.status.microsoft/', format: readAzure },
    { base: 'https://azure.status.microsoft/', format: readAzure },
  ],
  googleCloud: [
    {
      base: 'https://status.cloud.google.com/',
      format: readGoogle('Google Cloud', { hasRegions: true }),
    },
  ],
  googleWorkspace: [
    { base: 'https://www.google.com/appsstatus/dashboard/', format: readWorkspace },
  ],
  heroku: [{ base: 'https://status.heroku.com/', format: readHeroku }, TRUST],
  herokuOnTrust: [TRUST],
  slack: [{ base: 'https://slack-status.com/', format: readSlack }],
};

const HOSTED = [readStatuspage, readInstatus, readBetterStack];

/** An incident, the history, or a feed itself. */
const SUBPAGE =
  /\/(?:(?:api\/v2|incidents?|maintenances?|history)\/.*|(?:v\d\/)?[^/]+\.(?:html|json|atom|rss))$/;

const AWS_PATH = /^\/(?:health\/status|public\/currentevents)/;

/** Whether the address alone says which feed it has. */
export const hasKnownFeed = (url: string): boolean =>
  findKnownVendor(url) !== null || AWS_PATH.test(new URL(url).pathname);

/** Most likely first. What is left of the path may be the page's folder, or a language or an id below its root. */
export function listFeedPlaces(url: string): readonly FeedPlace[] {
  const known = findKnownVendor(url);
  if (known !== null) return KNOWN_PLACES[known];
  const { origin, pathname } = new URL(url);
  const folder = pathname.replace(SUBPAGE, '').split('/').filter(Boolean);
  const paths = [folder, folder.slice(0, -1), []].map((names) => [origin, ...names, ''].join('/'));
  const [bases, root] = [[...new Set(paths)], `${origin}/`];
  return [
    ...bases.flatMap((base) => HOSTED.map((format) => ({ base, format }))),
    ...listCopies(root, pathname, bases),
    ...[readPlainFeed(url), readLinkedFeed(url)].map((format) => ({
      base: root,
      format,
      isFallback: true as const,
    })),
  ];
}

/** The known vendors' feeds on another host, such as a proxy, or one of Google's other dashboards. */
function listCopies(root: string, path: string, bases: readonly string[]): FeedPlace[] {
  // A healthy AWS answers `[]`, as any server might, so only its own paths stand for it.
  if (AWS_PATH.test(path)) return [{ base: root, format: readAws('services.json') }];
  if (path.startsWith('/appsstatus'))
    return [{ base: `${root}appsstatus/dashboard/`, format: readWorkspace }];
  if (/^\/products\/heroku/i.test(path)) return [{ ...TRUST, base: root }];
  return [
    ...bases.map((base) => ({ base, format: readGoogle('', { hasRegions: true }) })),
    ...[readSlack, readHeroku, readAzure].map((format) => ({ base: root, format })),
  ];
}
