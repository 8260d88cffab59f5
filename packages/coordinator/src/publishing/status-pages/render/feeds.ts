/** Feeds: Atom (RFC 4287) and RSS 2.0, and maintenance as iCalendar (RFC 5545). */
import { formatTimestamp } from '@trustmonitor/protocol';
import { writeCalendar } from '../../../platform/runtime/icalendar.ts';
import { markup } from '../../../platform/runtime/markup.ts';
import type { PageView } from '../view/view.ts';
import { fill } from '../view/words.ts';
import { listEntries } from './feed-entries.ts';

/** `base` is the URL of the page's folder, with a trailing slash. */
export function atomFeed(view: PageView, base: string): string {
  const { page, atMs, words } = view;
  const some = listEntries(view, base);
  // An old incident may have the latest update.
  const changedMs = some.length === 0 ? atMs : Math.max(...some.map(({ updatedMs }) => updatedMs));
  return markup`<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom" xml:lang="${words.tag}">
<id>${base}</id>
<title>${page.title}</title>
<updated>${formatTimestamp(changedMs)}</updated>
<author><name>${page.title}</name></author>
<link rel="self" href="${base}feed.atom"/>
<link rel="alternate" type="text/html" href="${base}"/>
${some.map(
  ({ id, title, url, publishedMs, updatedMs, html }) => markup`<entry>
<id>${id}</id>
<title>${title}</title>
<published>${formatTimestamp(publishedMs)}</published>
<updated>${formatTimestamp(updatedMs)}</updated>
<link rel="alternate" type="text/html" href="${url}"/>
<content type="html">${html}</content>
</entry>
`,
)}</feed>
`.text;
}

export function rssFeed(view: PageView, base: string): string {
  const { page, words } = view;
  return markup`<?xml version="1.0" encoding="utf-8"?>
<rss version="2.0" xmlns:atom="http://www.w3.org/2005/Atom"><channel>
<title>${page.title}</title>
<link>${base}</link>
<description>${page.description ?? fill(words.page.incidentsOf, { page: page.title })}</description>
<language>${words.tag}</language>
<atom:link href="${base}feed.rss" rel="self" type="application/rss+xml"/>
${separateDates(listEntries(view, base)).map(
  ({ id, title, url, publishedMs, html }) => markup`<item>
<title>${title}</title>
<link>${url}</link>
<guid isPermaLink="false">${id.replace(/^urn:uuid:/, '')}</guid>
<pubDate>${new Date(publishedMs).toUTCString()}</pubDate>
<description>${html}</description>
</item>
`,
)}</channel></rss>
`.text;
}

/** RSS has whole seconds, and some readers take entries of one date for the same. `entries` are newest first. */
function separateDates<T extends { readonly publishedMs: number }>(entries: readonly T[]): T[] {
  let second = -Infinity;
  const separated = entries.toReversed().map((entry) => {
    second = Math.max(second + 1, Math.floor(entry.publishedMs / 1_000));
    return { ...entry, publishedMs: second * 1_000 };
  });
  return separated.toReversed();
}

/** Scheduled and past maintenance. */
export function calendar(view: PageView, base: string): Promise<string> {
  const { page, maintenance, past, atMs, words } = view;
  const entries = [...past.toReversed(), ...maintenance].map(
    ({ id, fromMs, untilMs, reason, components }) => ({
      uid: `${id}-${stamp(fromMs)}@${new URL(base).hostname}`,
      title: fill(words.maintenance.title, { reason }),
      fromMs,
      untilMs,
      description: components.map(({ name }) => name).join(', '),
      url: base,
    }),
  );
  return writeCalendar({ product: 'Status page', name: page.title, entries }, atMs);
}

/** `20260131T120000Z` */
function stamp(atMs: number): string {
  return `${new Date(atMs).toISOString().replaceAll(/[-:]/g, '').slice(0, 15)}Z`;
}
