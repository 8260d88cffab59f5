/** The layout of every page. It needs no script, font or other host. */
import type { StatusPage } from '@trustmonitor/protocol';
import type { Words } from '../languages/index.ts';
import { LOGO_FIELDS, findOperatorLogo, ownLogoOf, type Logos } from '../definitions/logo.ts';
import { findScheme, nameSchemes, type Scheme } from '../definitions/scheme.ts';
import { OWN_CSS_PATH } from '../definitions/own-css.ts';
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import { offersEvidence } from '../view/incidents.ts';
import type { PageView } from '../view/view.ts';
import { fill, fillMarkup, formatSeconds, timeOf } from '../view/words.ts';

/** The size limit of each HTML document. */
export const MAX_BYTES = 50_000;

type Look = Logos & Pick<StatusPage, 'css'>;

/**
 * The content security policy: only the page's files and its logo. As a meta tag it applies on any host.
 * Own CSS may embed images and fonts. Of a logo's host it gets only the logo.
 */
export function policyOf(page: Look): string {
  const hasCss = page.css !== undefined;
  const sources = LOGO_FIELDS.flatMap((field) => {
    const logo = page[field];
    if (logo === undefined || ownLogoOf(page, field) !== null) return [];
    const { origin, pathname } = new URL(logo);
    return ` ${origin}${hasCss ? pathname.replaceAll(/[;,]/g, encodeURIComponent) : ''}`;
  });
  const images = [...new Set(sources)].join('') + (hasCss ? ' data:; font-src data:' : '');
  return (
    `default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; ` +
    `img-src 'self'${images}; base-uri 'none'; form-action 'none'`
  );
}

/** For the response header, which can also say which sites may frame the document. */
export const servedPolicyOf = (page: Look, ancestors: readonly string[] = []): string =>
  `${policyOf(page)}; frame-ancestors ${ancestors.join(' ') || "'none'"}`;

/** The start of every document, up to the shared part of its `<head>`. */
export const preamble = (
  policy: string,
  { tag, dir }: Words,
  scheme: Scheme = 'auto',
): Markup => markup`<!doctype html>
<html lang="${tag}" dir="${dir}">
<head>
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="${nameSchemes(scheme)}">`;

/** `up` leads to the page's folder. */
export const linkStyles = ({ css }: Look, up: string): Markup =>
  markup`<link rel="stylesheet" href="${up}style.css">${css === undefined ? null : markup`<link rel="stylesheet" href="${up}${OWN_CSS_PATH}">`}`;

/** The logo, or else the title's first letter, and the title. */
export function renderBrand(
  page: Logos & Pick<StatusPage, 'title'>,
  home: string,
  up: string,
  scheme: Scheme = 'auto',
): Markup {
  const [light, dark] = LOGO_FIELDS.map((field) => {
    const own = ownLogoOf(page, field);
    return own === null ? page[field] : `${up}${own.path}`;
  });
  const source =
    dark === undefined || scheme === 'light'
      ? null
      : markup`<source srcset="${dark}" media="${scheme === 'dark' ? 'all' : '(prefers-color-scheme:dark)'}">`;
  const initial = /[\p{L}\p{N}]\p{M}*/u.exec(page.title)?.[0] ?? '';
  const mark =
    light === undefined
      ? markup`<span class="initial" data-letter="${initial}" aria-hidden="true"></span>`
      : markup`<picture>${source}<img src="${light}" alt="" height="40"></picture>`;
  return markup`<h1><a href="${home}">${mark}${said(page.title)}</a></h1>`;
}

/** The owner's links and text. An imprint and a privacy notice belong on every page, also on forms. */
export function renderOwnFooter({ links = [], footer = '' }: StatusPage): Markup {
  const items = links.map(({ label, url }) => markup`<a href="${url}">${said(label)}</a>`);
  const nav = items.length === 0 ? null : markup`<p class="links">${items}</p>`;
  return markup`${nav}${footer === '' ? null : markup`<p class="own" dir="auto">${footer}</p>`}`;
}

/** `Checked every 30 s from 3 regions. Measured outages are digitally signed.` */
export function describeMethod({ checks, words, isLastKnown }: PageView): string {
  const { checked, checkedFrom, footer } = words.page;
  if (checks === undefined || isLastKnown === true) return footer;
  const range = (texts: readonly string[]): string => [...new Set(texts)].join('–');
  const how = fill(checks.regions[1] > 1 ? checkedFrom : checked, {
    interval: range(checks.intervalMs.map((ms) => formatSeconds(ms, words))),
    count: range(checks.regions.map(String)),
  });
  return `${how} ${footer}`;
}

/** Part of `<main>`, which the script refreshes. */
function renderColophon(view: PageView, up: string): Markup {
  const { page: words } = view.words;
  const verify = view.incidents.some((one) => offersEvidence(view.page, one))
    ? markup` <a href="${up}about.html#verify">${words.verify}</a>`
    : null;
  const method = markup`<p class="method s-operational"><span>${describeMethod(view)}${verify}</span></p>`;
  const asOf = fillMarkup(words.asOf, { time: timeOf(view.atMs) });
  return markup`<div class="colophon">${method}<p>${asOf} · <a href="${up}about.html#feeds">${words.feedsAndBadges}</a></p>${renderOperator(view, up)}</div>`;
}

function renderOperator({ operator, words }: PageView, up: string): Markup | null {
  if (!operator) return null;
  const logo = findOperatorLogo(operator);
  const image = logo && markup`<img src="${up}${logo.path}" alt="" height="20">`;
  const text = fillMarkup(words.page.monitoredBy, { name: said(operator.name) });
  return markup`<p class="operator">${image}<span>${text}</span></p>`;
}

/** `up` is the relative path from the document to the page's folder. */
export function document(
  view: PageView,
  title: string,
  up: string,
  body: readonly Markup[],
): string {
  const { page, atMs, isLastKnown, subscribeUrl, words } = view;
  const updates =
    subscribeUrl === undefined
      ? null
      : markup`<a class="button" href="${subscribeUrl}">${words.page.getUpdates}</a>`;
  const outdated =
    isLastKnown === true
      ? markup`<p class="outdated">${fillMarkup(words.page.lastKnown, { time: timeOf(atMs) })}</p>`
      : null;
  return markup`${preamble(policyOf(page), words, findScheme(page))}
<title>${title}</title>
${linkStyles(page, up)}
<link rel="alternate" type="application/atom+xml" title="${page.title}" href="${up}feed.atom">
<link rel="alternate" type="application/rss+xml" title="${page.title}" href="${up}feed.rss">
<script src="${up}live.js" defer></script>
</head>
<body>
<header>${renderBrand(page, page.homepage ?? `${up}index.html`, up, findScheme(page))}<nav><a href="${up}history.html">${words.page.history}</a>${updates}</nav></header>
<main>
${page.draft === true ? markup`<p class="draft">${words.page.draft}</p>` : null}${outdated}${body}
${renderColophon(view, up)}
</main>
<footer>${renderOwnFooter(page)}</footer>
</body>
</html>
`.text;
}
