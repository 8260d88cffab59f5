/** Incidents and past maintenance of the last 90 days, by month, paginated by size. */
import { MAX_BYTES, document } from './document.ts';
import { completedItem, incidentItem } from './items.ts';
import { bytesOf, markup, type Markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import { storiesOf } from '../view/stories.ts';
import type { PageView } from '../view/view.ts';
import { fill } from '../view/words.ts';

/** Leaves room for the rest of the page. */
const MAX_ENTRY_BYTES = MAX_BYTES - 10_000;
/** Reserved for a heading, which may precede any entry. */
const HEADING_BYTES = 90;
const MONTH = { month: 'long', year: 'numeric', numberingSystem: 'latn' } as const;

interface Entry {
  readonly atMs: number;
  readonly item: Markup;
}

/** The render function of each page, by path. */
export function historyPages(view: PageView): (readonly [path: string, make: () => string])[] {
  const parts = partsOf(entriesOf(view));
  return parts.map((entries, i) => [pathOf(i), () => historyPage(view, entries, i, parts.length)]);
}

const pathOf = (i: number): string => (i === 0 ? 'history.html' : `history-${i + 1}.html`);

function entriesOf(view: PageView): Entry[] {
  return [
    ...storiesOf(view).map((one) => ({ atMs: one.beganAtMs, item: incidentItem(one, view) })),
    ...view.past.map((one) => ({ atMs: one.fromMs, item: completedItem(one, view.words) })),
  ].toSorted((a, b) => b.atMs - a.atMs);
}

/** At least one part, which may be empty. */
function partsOf(entries: readonly Entry[]): Entry[][] {
  const parts: Entry[][] = [[]];
  let bytes = 0;
  for (const entry of entries) {
    const more = bytesOf(entry.item) + HEADING_BYTES;
    const last = parts.at(-1);
    if (last === undefined || (bytes + more > MAX_ENTRY_BYTES && last.length > 0)) {
      parts.push([entry]);
      bytes = more;
    } else {
      last.push(entry);
      bytes += more;
    }
  }
  return parts;
}

function historyPage(view: PageView, entries: readonly Entry[], i: number, of: number): string {
  const { words } = view;
  return document(view, `${words.page.history} - ${view.page.title}`, '', [
    markup`<header><h2 class="title">${words.page.last90Days}</h2><a href="index.html">${words.page.back}</a></header>`,
    entries.length === 0 ? markup`<p class="card empty">${words.page.noHistory}</p>` : markup``,
    ...byMonth(entries, words).map(
      ([month, items]) =>
        markup`<section><h3>${month}</h3><ul class="card incidents">${items}</ul></section>`,
    ),
    of === 1 ? markup`` : pagination(i, of, words),
  ]);
}

function pagination(i: number, of: number, { page }: Words): Markup {
  const newer = i === 0 ? null : markup`<a href="${pathOf(i - 1)}" rel="prev">${page.newer}</a> · `;
  const older =
    i === of - 1 ? null : markup` · <a href="${pathOf(i + 1)}" rel="next">${page.older}</a>`;
  return markup`<nav class="pages" aria-label="${page.history}"><p>${newer}${fill(page.pageOf, { number: i + 1, count: of })}${older}</p></nav>`;
}

function byMonth(
  entries: readonly Entry[],
  { tag, timezone = 'UTC' }: Words,
): [month: string, items: Markup[]][] {
  const months = new Map<string, Markup[]>();
  const format = new Intl.DateTimeFormat(tag, { ...MONTH, timeZone: timezone });
  for (const { atMs, item } of entries) {
    const month = format.format(atMs);
    months.getOrInsert(month, []).push(item);
  }
  return [...months];
}
