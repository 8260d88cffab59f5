/** Feeds: incidents as Atom (RFC 4287) and RSS 2.0, maintenance as iCalendar (RFC 5545). */
import { cleanText } from '@trustmonitor/protocol';
import { markup } from '../../../platform/runtime/markup.ts';
import { declaredMark, editedAt, noteOf, titleEdit } from './items.ts';
import type { Words } from '../languages/index.ts';
import { changedAt, isDeclared, storiesOf, type Story } from '../view/stories.ts';
import type { PageView } from '../view/view.ts';
import { fill, timeOf } from '../view/words.ts';

const MAX_ENTRIES = 50;

/** `base` is the URL of the page's folder, with a trailing slash. */
export function atomFeed(view: PageView, base: string): string {
  const { page, atMs, words } = view;
  const some = storiesOf(view).slice(0, MAX_ENTRIES);
  // An old incident may have the latest update.
  const changed = some.map(changedAt).toSorted().at(-1) ?? new Date(atMs).toISOString();
  return markup`<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom" xml:lang="${words.tag}">
<id>${base}</id>
<title>${page.title}</title>
<updated>${changed}</updated>
<author><name>${page.title}</name></author>
<link rel="self" href="${base}feed.atom"/>
<link rel="alternate" type="text/html" href="${base}"/>
${some.map(
  (incident) => markup`<entry>
<id>urn:uuid:${incident.id}</id>
<title>${incident.title}</title>
<published>${new Date(incident.openedAtMs).toISOString()}</published>
<updated>${changedAt(incident)}</updated>
<link rel="alternate" type="text/html" href="${base}incidents/${incident.id}.html"/>
<content type="html">${timelineMarkup(incident, words)}</content>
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
${storiesOf(view)
  .slice(0, MAX_ENTRIES)
  .map(
    (incident) => markup`<item>
<title>${incident.title}</title>
<link>${base}incidents/${incident.id}.html</link>
<guid isPermaLink="false">${incident.id}</guid>
<pubDate>${new Date(incident.openedAtMs).toUTCString()}</pubDate>
<description>${timelineMarkup(incident, words)}</description>
</item>
`,
  )}</channel></rss>
`.text;
}

/** Newest step first; both formats want its HTML escaped again. */
function timelineMarkup({ timeline, source }: Story, words: Words): string {
  const entries = timeline.toReversed().map((item) => {
    const time = timeOf(Date.parse(item.at));
    if (item.kind === 'record') return markup`<p>${time}: ${item.text}</p>`;
    const edit = item.edits.at(-1);
    return markup`<p>${time}${edit ? markup` (${editedAt(edit, words)})` : null}</p>${noteOf(item, words)}`;
  });
  const mark = isDeclared(source)
    ? markup`<p>${declaredMark(words)}${titleEdit(source, words)}</p>`
    : null;
  return markup`<div dir="${words.dir}">${entries}${mark}</div>`.text;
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
