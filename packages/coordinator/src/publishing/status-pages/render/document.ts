/** The layout of every page. It needs no script, font or other host. */
import type { StatusPage } from '@trustmonitor/protocol';
import type { Words } from '../languages/index.ts';
import { LOGO_FIELDS, ownLogoOf, type Logos } from '../definitions/logo.ts';
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import type { PageView } from '../view/view.ts';
import { fillMarkup, timeOf } from '../view/words.ts';

/** The size limit of each HTML document. */
export const MAX_BYTES = 50_000;

/** The content security policy: only the page's files and its logo. As a meta tag it applies on any host. */
export function policyOf(page: Logos): string {
  const origins = LOGO_FIELDS.flatMap((field) => {
    const logo = page[field];
    return logo === undefined || ownLogoOf(page, field) !== null ? [] : ` ${new URL(logo).origin}`;
  });
  const images = [...new Set(origins)].join('');
  return (
    `default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; ` +
    `img-src 'self'${images}; base-uri 'none'; form-action 'none'`
  );
}

/** For the response header, which can also say which sites may frame the document. */
export const servedPolicyOf = (page: Logos, ancestors: readonly string[] = []): string =>
  `${policyOf(page)}; frame-ancestors ${ancestors.join(' ') || "'none'"}`;

/** The start of every document, up to the shared part of its `<head>`. */
export const preamble = (policy: string, { tag, dir }: Words): Markup => markup`<!doctype html>
<html lang="${tag}" dir="${dir}">
<head>
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">`;

function renderLogo(page: Logos, up: string): Markup | null {
  const [light, dark] = LOGO_FIELDS.map((field) => {
    const own = ownLogoOf(page, field);
    return own === null ? page[field] : `${up}${own.path}`;
  });
  if (light === undefined) return null;
  const image = markup`<img src="${light}" alt="" height="40">`;
  if (dark === undefined) return image;
  return markup`<picture><source srcset="${dark}" media="(prefers-color-scheme:dark)">${image}</picture>`;
}

/** The owner's links and text. An imprint and a privacy notice belong on every page, also on forms. */
export function renderOwnFooter({ links = [], footer = '' }: StatusPage): Markup {
  const items = links.map(({ label, url }) => markup`<a href="${url}">${said(label)}</a>`);
  const nav = items.length === 0 ? null : markup`<p class="links">${items}</p>`;
  return markup`${nav}${footer === '' ? null : markup`<p class="own" dir="auto">${footer}</p>`}`;
}

/** `up` is the relative path from the document to the page's folder. */
export function document(
  { page, atMs, isLastKnown, subscribeUrl, words }: PageView,
  title: string,
  up: string,
  body: readonly Markup[],
): string {
  const updates =
    subscribeUrl === undefined
      ? null
      : markup`<a class="button" href="${subscribeUrl}">${words.page.getUpdates}</a>`;
  const outdated =
    isLastKnown === true
      ? markup`<p class="outdated">${fillMarkup(words.page.lastKnown, { time: timeOf(atMs) })}</p>`
      : null;
  const home = page.homepage ?? `${up}index.html`;
  return markup`${preamble(policyOf(page), words)}
<title>${title}</title>
<link rel="stylesheet" href="${up}style.css">
<link rel="alternate" type="application/atom+xml" title="${page.title}" href="${up}feed.atom">
<link rel="alternate" type="application/rss+xml" title="${page.title}" href="${up}feed.rss">
<script src="${up}live.js" defer></script>
</head>
<body>
<header><h1><a href="${home}">${renderLogo(page, up)}<span>${said(page.title)}</span></a></h1>${updates}</header>
<main>
${page.draft === true ? markup`<p class="draft">${words.page.draft}</p>` : null}${outdated}${body}
<p class="as-of">${fillMarkup(words.page.asOf, { time: timeOf(atMs) })}</p>
</main>
<footer>${renderOwnFooter(page)}<p>${words.page.footer} <a href="${up}history.html">${words.page.history}</a> · <a href="${up}feed.atom">Atom</a> · <a href="${up}feed.rss">RSS</a> · <a href="${up}calendar.ics">${words.page.calendar}</a> · <a href="${up}api/v2/summary.json">JSON</a></p></footer>
</body>
</html>
`.text;
}
