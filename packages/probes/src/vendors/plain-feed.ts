/**
 * Any RSS or Atom feed of incidents. It is a history without states, so a recent entry that does not
 * say that it is over is a warning, and never an outage.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import { decodeHTML } from 'entities';
import type { Impact } from './bulletin.ts';
import type { Format } from './format.ts';
import { parseXmlFeed, toPlainText, type Entry } from './xml-feed.ts';

/** How long an entry counts after its last update: longer if that update says that it is open. */
const UNLABELLED_MS = DAY_MS;
const OPEN_MS = 7 * DAY_MS;
/** How far ahead an entry may be dated. Maintenance is announced so; an incident has a wrong time zone. */
const skewOf = ({ state }: Impact): number => (state === 'maintenance' ? 600_000 : DAY_MS);

/** `<strong>Resolved</strong>` or `Status: Resolved`. */
const LABEL =
  /(?:<(?:b|strong|h\d)>\s?|\bstatus:\s?(?:<\/\w+>\s?)?)(investigating|identified|monitoring|resolved|completed?|postmortem|scheduled)\b(?=\s?(?:[<:.\n-]|$))/gi;
const OVER = /^(?:resolved|completed?|postmortem)$/i;
const OVER_TITLE =
  /(?<!\b(?:not|partially|partly|being|be) )\b(?:resolved|completed|post-?mortem|operating normally)\b/i;
const OVER_TEXT =
  /(?<!\b(?:once|until|when|after|if|soon as)\b[^.]{0,80})\b(?:ha(?:s|ve)(?: now)? been|is now|was|we have|we've) (?:fully )?resolved\b/i;
/** Only at the start of the text. Later, "is resolved" is often a hope: "We are checking that the issue is resolved". */
const OVER_OPENING =
  /^(?:resolved(?=\s?(?:[:.!–—-]|$))|(?:the|this) (?:issue|incident|problem|outage) is (?:fully )?resolved(?=[.!]|$))/i;
const OPEN = /^(?:investigating|identified)$/i;
const MAINTENANCE = /\bmaintenance\b/i;
const PLANNED =
  /\b(?:(?:re)?scheduled|planned|upcoming|routine|maintenance window|will (?:be )?(?:perform|undergo|carry|conduct)\w*)\b/i;
const UNPLANNED = /\b(?:un-?scheduled|un-?planned|unexpected|emergency|overr[au]n\w*)\b/i;
const TROUBLE = /\b(?:outages?|down|errors?|fail\w*|degraded|issues?|after|following)\b/i;
/** A company's home page links its blog, whose posts are no incidents. */
const OF_INCIDENTS = /status|incident|outage|health|uptime/i;

/** `url` is that of the feed. */
export const readPlainFeed =
  (url: string): Format =>
  async (get) => {
    const feed = await get(url, parseFeed, { isText: true });
    if (feed === null) return null;
    const nowMs = Date.now();
    const impacts = feed.open.filter(
      (one) => !(one.sinceMs > nowMs + skewOf(one) || one.untilMs < nowMs),
    );
    return { name: feed.name, impacts, services: 'words', regions: null };
  };

/** `url` is that of a page that links the feed. */
export const readLinkedFeed =
  (url: string): Format =>
  async (get, choice) => {
    const links = await get(url, listFeedLinks, { isText: true, isStable: true });
    const found = links
      ?.filter(({ href }) => URL.canParse(href, url))
      .map(({ href, title }) => ({ address: new URL(href, url), title }))
      .find(
        ({ address, title }) =>
          /^https?:$/.test(address.protocol) && OF_INCIDENTS.test(`${address.href} ${title}`),
      );
    return found ? readPlainFeed(found.address.href)(get, choice) : null;
  };

function listFeedLinks(html: unknown) {
  const links = (String(html).match(/<link\s[^<>]{1,2000}>/gi) ?? []).flatMap((tag) => {
    const read = (name: string) =>
      decodeHTML(
        new RegExp(`\\s${name}\\s*=\\s*("[^"]*"|'[^']*'|[^\\s>]+)`, 'i')
          .exec(tag)?.[1]
          ?.replace(/^["']|["']$/g, '') ?? '',
      );
    return /(?:rss|atom)\+xml/i.test(read('type'))
      ? { href: read('href'), title: read('title') }
      : [];
  });
  return links.length > 0 ? links : null;
}

function parseFeed(text: unknown) {
  const feed = parseXmlFeed(text);
  if (feed === null) return null;
  const dated = feed.entries.filter(({ updatedMs }) => !Number.isNaN(updatedMs));
  const open = listLatest(dated).flatMap(parseEntry);
  if (dated.length === 0 && feed.entries.length > 0) {
    const title = 'its entries have no readable dates';
    open.push({ title, state: 'unknown', sinceMs: NaN, untilMs: NaN, services: [], regions: [] });
  }
  return { name: feed.title, open };
}

/** Some feeds have an entry for each update of an incident. A link that all entries share names none. */
function listLatest(entries: readonly Entry[]): Entry[] {
  const pageOf = ({ link }: Entry) => link.replace(/#.*/s, '');
  const namesIncident = (page: string) => /^[^/]*\/\/[^/]+\/\D*\d/.test(page);
  const subjectOf = ({ title }: Entry) =>
    title.replace(/^.*: |\[resolved\]|\W/gi, '').toLowerCase();
  const seen = new Set<string>();
  return entries
    .toSorted((a, b) => b.updatedMs - a.updatedMs)
    .filter((entry) => {
      const key = namesIncident(pageOf(entry)) ? pageOf(entry) : subjectOf(entry) || entry.title;
      return !seen.has(key) && seen.add(key);
    });
}

/** In doubt it is not: incidents mention maintenance too, as their cause or their remedy. */
function isPlannedMaintenance(title: string, text: string, labels: readonly string[]): boolean {
  if (UNPLANNED.test(title) || labels.some((label) => OPEN.test(label))) return false;
  if (labels.some((label) => /^scheduled$/i.test(label))) return true;
  if (!MAINTENANCE.test(title) || TROUBLE.test(title) || UNPLANNED.test(text)) return false;
  return PLANNED.test(title) || (PLANNED.test(text) && !TROUBLE.test(text));
}

function parseEntry(entry: Entry): (Impact & { readonly untilMs: number })[] {
  const { title, body, categories, publishedMs, updatedMs } = entry;
  const text = toPlainText(body);
  const labels = [...body.matchAll(LABEL)].map(([, label = '']) => label);
  // The updates are in either order.
  const isOver =
    OVER_TITLE.test(title) ||
    [labels[0], labels.at(-1), ...categories].some((label) => OVER.test(label ?? '')) ||
    (labels.length === 0 && (OVER_OPENING.test(text) || OVER_TEXT.test(text)));
  const isPlanned = isPlannedMaintenance(title, text, labels);
  const impact = {
    title: title || text,
    state: isPlanned ? ('maintenance' as const) : ('degraded' as const),
    sinceMs: publishedMs,
    untilMs: updatedMs + (labels.length > 0 && !isPlanned ? OPEN_MS : UNLABELLED_MS),
    services: [title, text, ...categories].map((name) => ({ name })),
    regions: [],
  };
  return isOver ? [] : [impact];
}
