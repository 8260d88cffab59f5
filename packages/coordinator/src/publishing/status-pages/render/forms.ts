/** The pages on which visitors enter a password, subscribe, confirm and unsubscribe. They work without scripts. */
import type { PageComponent, StatusPage } from '@trustmonitor/protocol';
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import {
  linkStyles,
  policyOf,
  preamble,
  renderBrand,
  renderOwnFooter,
  servedPolicyOf,
} from './document.ts';
import { wordsOf, type Words } from '../languages/index.ts';
import { isPrivate } from '../definitions/passwords.ts';
import { kindsOf } from '../definitions/subscriber-kinds.ts';
import { findScheme } from '../definitions/scheme.ts';
import { fillMarkup } from '../view/words.ts';
import type { SubscriberKind } from '../tables/subscribers-table.ts';
import { publicIdOf } from '../view/rows.ts';

type FormWords = Words['form'];
export type Fault = keyof FormWords;

export type Form = (words: FormWords) => {
  readonly heading: string;
  readonly body: Markup;
  /** There is no page to go back to yet. */
  readonly isGate?: boolean;
};

/** Unlike other pages, these may submit forms to their own server. */
const withForms = (policy: string): string =>
  policy.replace("form-action 'none'", "form-action 'self'");

/** `home`: the path of the page as this visitor reaches it. */
export function formDocument(page: StatusPage, home: string, form: Form) {
  const words = wordsOf(page);
  const { heading, body, isGate } = form(words.form);
  // A private page or a draft reveals only its title and colours, and no own CSS can reach a password.
  const isOpen = !isPrivate(page) && page.draft !== true;
  const look: Pick<StatusPage, 'title' | 'logo' | 'darkLogo' | 'css'> = isOpen
    ? page
    : { title: page.title };
  const { text } = markup`${preamble(withForms(policyOf(look)), words, findScheme(page))}
<meta name="robots" content="noindex">
<title>${heading} - ${page.title}</title>
${linkStyles(look, home)}
</head>
<body class="narrow">
<header>${renderBrand(look, home, home, findScheme(page))}</header>
<main>
<div class="card prose"><h2 class="title">${heading}</h2>
${body}</div>
${isGate === true ? null : markup`<p class="back"><a href="${home}">${words.page.back}</a></p>`}
</main>
<footer>${isPrivate(page) ? null : renderOwnFooter(page)}</footer>
</body>
</html>
`;
  return { text, policy: withForms(servedPolicyOf(look)) };
}

const alertOf = (fault: Fault | null, words: FormWords): Markup | null =>
  fault === null ? null : markup`<p class="state s-down" role="alert">${words[fault]}</p>`;

export const passwordForm =
  (home: string, next: string, fault: Fault | null = null): Form =>
  (words) => ({
    heading: words.private,
    isGate: true,
    body: markup`${alertOf(fault, words)}<form method="post" action="${home}unlock"><input type="hidden" name="next" value="${next}"><label for="password">${words.password}</label><input id="password" name="password" type="password" maxlength="200" autocomplete="current-password" required autofocus><button>${words.viewStatus}</button></form>`,
  });

export const NO_ACCESS: Form = (words) => ({
  heading: words.private,
  isGate: true,
  body: markup`<p>${fillMarkup(words.noAccess, { scope: markup`<code>pages:read</code>` })}</p>`,
});

const FIELDS: Readonly<Record<SubscriberKind, (words: FormWords) => Markup>> = {
  email: (words) =>
    markup`<label for="email">${words.email}</label><input id="email" name="email" type="email" dir="ltr" maxlength="254" autocomplete="email" placeholder="you@example.com" required><button>${words.byEmail}</button>`,
  slack: (words) =>
    markup`<label for="slack">${words.slack}</label><input id="slack" name="slack" type="url" dir="ltr" maxlength="1000" placeholder="https://hooks.slack.com/services/…" required><button>${words.bySlack}</button>`,
  webhook: (words) =>
    markup`<label for="webhook">${words.webhook}</label><input id="webhook" name="webhook" type="url" dir="ltr" maxlength="1000" placeholder="https://example.com/hook" required><button>${words.byWebhook}</button>`,
};

export const subscribeForm =
  (page: StatusPage, fault: Fault | null = null): Form =>
  (words) => ({
    heading: wordsOf(page).page.getUpdates,
    body: markup`${alertOf(fault, words)}<p>${words.intro}</p><ul class="ways">${kindsOf(page).map((kind) => markup`<li><form method="post">${FIELDS[kind](words)}</form></li>`)}<li><b>${words.feeds}</b><br><a href="feed.atom">Atom</a> · <a href="feed.rss">RSS</a> · <a href="calendar.ics">${words.calendar}</a></li></ul>`,
  });

export interface Choice {
  readonly components: readonly PageComponent[];
  /** Null for all. */
  readonly chosen: readonly string[] | null;
  /** It gets messages already, and only changes its choice. */
  readonly isActive: boolean;
}

/** Mail scanners open links: only a button changes something. */
export const confirmForm =
  ({ components, chosen, isActive }: Choice, fault: Fault | null = null): Form =>
  (words) => {
    const boxes = components.map(
      ({ name, group, ...ids }) =>
        markup`<label><input type="checkbox" name="component" value="${publicIdOf(ids)}"${chosen?.includes(ids.id) === true ? markup` checked` : ''}> ${said(name)} <small>${said(group)}</small></label>`,
    );
    const choice = markup`<fieldset><legend>${words.components}</legend><small>${words.componentsHint}</small>${boxes}</fieldset>`;
    return {
      heading: isActive ? words.subscribed : words.confirmTitle,
      body: markup`${alertOf(fault, words)}<form method="post">${boxes.length === 0 ? null : choice}<button>${isActive ? words.save : words.confirm}</button></form>`,
    };
  };

const notice =
  (heading: keyof FormWords, text: keyof FormWords): Form =>
  (words) => ({ heading: words[heading], body: markup`<p>${words[text]}</p>` });

/** The same for known and unknown addresses, so that it does not reveal subscribers. */
export const CONFIRMATION_SENT = notice('oneMoreStep', 'linkSent');
export const CONFIRMED = notice('subscribed', 'willNotify');
export const NOT_FOUND = notice('notFound', 'checkAddress');
export const UNSUBSCRIBED = notice('unsubscribed', 'noMore');

export const EXPIRED: Form = (words) => ({
  heading: words.expired,
  body: markup`<p><a href="../subscribe">${words.again}</a></p>`,
});

export const UNSUBSCRIBE: Form = (words) => ({
  heading: words.unsubscribe,
  body: markup`<form method="post"><button>${words.unsubscribeButton}</button></form>`,
});
