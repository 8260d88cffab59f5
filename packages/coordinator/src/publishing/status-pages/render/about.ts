/** Where the foot of a page leads: how to verify its outages, and its feeds and badges. */
import { markup, type Markup } from '../../../platform/runtime/markup.ts';
import { listComponents, type PageView } from '../view/view.ts';
import { fillMarkup } from '../view/words.ts';
import { describeMethod, document } from './document.ts';
import { publicIdOf } from '../view/rows.ts';

export function aboutPage(view: PageView, base: string): string {
  const { words, page } = view;
  const { about, feedsAndBadges, verify, back } = words.page;
  const feeds = [
    ['Atom', 'feed.atom'],
    ['RSS', 'feed.rss'],
    [words.form.calendar, 'calendar.ics'],
    ['JSON', 'api/v2/summary.json'],
  ] as const;
  const row = (label: string | Markup, path: string): Markup =>
    markup`<li><a href="${path}">${label}</a><code dir="ltr">${base}${path}</code></li>`;
  const rows = [
    ...feeds.map(([label, path]) => row(label, path)),
    ...listBadges(view).map(([alt, path]) => row(markup`<img src="${path}" alt="${alt}">`, path)),
  ];
  const how = fillMarkup(page.evidence === true ? words.proof.howHere : words.proof.howOnRequest, {
    history: 'history.html',
    verifier: 'verify.html',
  });
  return document(view, `${about} - ${page.title}`, '', [
    markup`<header><h2 class="title">${about}</h2><a href="index.html">${back}</a></header>`,
    markup`<section id="verify"><h3>${verify}</h3><div class="card prose"><p>${describeMethod(view)} ${words.proof.why}</p><p>${how}</p><pre tabindex="0" dir="ltr">trustmonitor verify evidence.json --root root.json</pre></div></section>`,
    markup`<section id="feeds"><h3>${feedsAndBadges}</h3><ul class="card addresses">${rows}</ul></section>`,
  ]);
}

/** The page's own, and those of its first monitor as an example. */
function listBadges(view: PageView): (readonly [alt: string, path: string])[] {
  const { title, responseTimes } = view.page;
  const first = listComponents(view).find(({ isMonitored }) => isMonitored);
  const files = ['.svg', '/uptime.svg', ...(responseTimes === true ? ['/response-time.svg'] : [])];
  const own = first
    ? files.map((file) => [first.name, `badges/${publicIdOf(first)}${file}`] as const)
    : [];
  return [[title, 'badge.svg'], ...own];
}
