/** Parses RSS 1.0, RSS 2.0 and Atom. */
import { decodeHTML } from 'entities';
import { XMLParser } from 'fast-xml-parser';
import { textAt, valueAt } from './feed.ts';

export interface Entry {
  readonly title: string;
  /** HTML. */
  readonly body: string;
  readonly link: string;
  readonly categories: readonly string[];
  /** Each is NaN if the entry has no readable time. */
  readonly publishedMs: number;
  readonly updatedMs: number;
}

export interface XmlFeed {
  readonly title: string;
  readonly entries: readonly Entry[];
}

const MAX_BODY = 20_000;
const MAX_LINK = 2_000;
/** These hold HTML, which many feeds do not escape. */
const MARKUP = ['title', 'description', 'summary', 'content', 'encoded'];
/** The parser accepts a feed that was cut off, which would then seem to have no incident. */
const END = /<\/(?:\w+:)?(?:rss|feed|RDF)\s*>/;

/** Null for any other text. */
export function parseXmlFeed(text: unknown): XmlFeed | null {
  if (typeof text !== 'string' || !END.test(text.slice(-2_000))) return null;
  const document = parseXml(text);
  const [rdf, atom] = [valueAt(document, 'RDF'), valueAt(document, 'feed')];
  const head = valueAt(document, 'rss', 'channel') ?? valueAt(rdf, 'channel') ?? atom;
  if (head === undefined) return null;
  const entries = [...listIn(rdf ?? head, 'item'), ...listIn(atom, 'entry')];
  return { title: toPlainText(readText(head, 'title')), entries: entries.map(parseEntry) };
}

function parseXml(text: string): unknown {
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '@',
    removeNSPrefix: true,
    parseTagValue: false,
    // Entities that a document defines itself can expand without bounds.
    processEntities: false,
    stopNodes: MARKUP.map((name) => `*.${name}`),
  });
  try {
    return parser.parse(text);
  } catch {
    return null;
  }
}

const listIn = (node: unknown, name: string): unknown[] => [valueAt(node, name) ?? []].flat();

/** An element with attributes is a mapping. */
const readContent = (node: unknown): string =>
  decodeHTML((textAt(node) || textAt(node, '#text')).replace(/<!\[CDATA\[|\]\]>/g, ''));

/** The first of these children that has any. */
const readText = (node: unknown, ...names: string[]): string =>
  names.flatMap((name) => listIn(node, name).map(readContent)).find((text) => text !== '') ?? '';

export const toPlainText = (html: string): string =>
  decodeHTML(html.replace(/<\/?[a-z][^<>]*>/gi, ' '))
    .replace(/\s+/g, ' ')
    .trim();

function parseEntry(node: unknown): Entry {
  const page = listIn(node, 'link').find((link) =>
    ['', 'alternate'].includes(textAt(link, '@rel')),
  );
  const timeOf = (...names: string[]) => Date.parse(readText(node, ...names));
  return {
    title: toPlainText(readText(node, 'title')),
    body: readText(node, 'content', 'encoded', 'description', 'summary').slice(0, MAX_BODY),
    link: (readContent(page) || textAt(page, '@href')).slice(0, MAX_LINK),
    categories: listIn(node, 'category').map((one) => textAt(one, '@term') || readContent(one)),
    publishedMs: timeOf('published', 'pubDate', 'date', 'updated'),
    updatedMs: timeOf('updated', 'pubDate', 'date', 'published'),
  };
}
