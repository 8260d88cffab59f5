/** Feeds: Atom (RFC 4287) and RSS 2.0, and maintenance as iCalendar (RFC 5545). */
import { cleanText, formatTimestamp } from '@trustmonitor/protocol';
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
export function calendar({ page, maintenance, past, atMs, words }: PageView, base: string): string {
  const events = [...past.toReversed(), ...maintenance].flatMap(
    ({ id, fromMs, untilMs, reason, components }) => [
      'BEGIN:VEVENT',
      `UID:${id}-${stamp(fromMs)}@${new URL(base).hostname}`,
      `DTSTAMP:${stamp(atMs)}`,
      `DTSTART:${stamp(fromMs)}`,
      `DTEND:${stamp(untilMs)}`,
      `SUMMARY:${escapeText(fill(words.maintenance.title, { reason }))}`,
      `DESCRIPTION:${escapeText(components.map(({ name }) => name).join(', '))}`,
      `URL:${base}`,
      'END:VEVENT',
    ],
  );
  const lines = [
    'BEGIN:VCALENDAR',
    'VERSION:2.0',
    'PRODID:-//TrustMonitor//Status page//EN',
    `X-WR-CALNAME:${escapeText(page.title)}`,
    ...events,
    'END:VCALENDAR',
  ];
  return lines.map((line) => `${fold(line)}\r\n`).join('');
}

/** `20260131T120000Z` */
function stamp(atMs: number): string {
  return `${new Date(atMs).toISOString().replaceAll(/[-:]/g, '').slice(0, 15)}Z`;
}

function escapeText(text: string): string {
  return cleanText(text, 'lines')
    .replaceAll(/[\\;,]/g, '\\$&')
    .replaceAll(/\r?\n|\r/g, '\\n');
}

/** Folds at 75 octets without splitting a character. Continuation lines start with a space. */
function fold(line: string): string {
  let folded = '';
  let octets = 0;
  for (const character of line) {
    const size = Buffer.byteLength(character);
    if (octets + size > 75) {
      folded += '\r\n ';
      octets = 1;
    }
    folded += character;
    octets += size;
  }
  return folded;
}
