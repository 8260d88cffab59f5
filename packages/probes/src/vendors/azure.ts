/** Azure's RSS feed. It has only open incidents and no severity, and an item's categories mix services and regions. */
import type { Impact } from './bulletin.ts';
import type { Format } from './format.ts';
import { parseXmlFeed, type Entry } from './xml-feed.ts';

/** A region's name has a direction, as in `West Europe` or `westeurope`, unless it is the government's. */
const REGION =
  /^(?!.*(?:azure|microsoft|iot))(?=.*(?:north|south|east|west|central|us ?gov))[a-z\d ]+$/i;
/** `Public Non-Regional` also stands beside the one region of a regional incident, so it says nothing. */
const NO_REGION = /non-regional$/i;
const OVER = /(?:^|- )(?:mitigated|resolved|(?:preliminary |final )?post incident review)\b/i;

export const readAzure: Format = async (get) => {
  const impacts = await get('en-us/status/feed/', parseFeed, { isText: true });
  const regions = { known: [], pattern: REGION, example: 'West Europe' };
  return impacts && { name: 'Azure', isCloud: true, impacts, services: 'words', regions };
};

function parseFeed(text: unknown): Impact[] | null {
  const feed = parseXmlFeed(text);
  if (feed === null || !/azure/i.test(feed.title)) return null;
  return feed.entries.filter(({ title }) => !OVER.test(title)).map(parseEntry);
}

function parseEntry({ title, categories, publishedMs }: Entry): Impact {
  const named = categories.filter((name) => !NO_REGION.test(name)).map((name) => ({ name }));
  const services = named.filter(({ name }) => !REGION.test(name));
  return {
    title,
    state: 'degraded',
    sinceMs: publishedMs,
    services: services.length === 0 ? [] : [...services, { name: title }],
    regions: named.filter(({ name }) => REGION.test(name)),
  };
}
