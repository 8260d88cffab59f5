/** What the subscribers of a status page get, in the page's name and language. */
import type { Letter, Section } from '@trustmonitor/channels';

export interface Subscription {
  readonly sender: NonNullable<Letter['sender']>;
  /** The page's title, safe to put before other text. */
  readonly page: string;
  /** It also chooses the components, then and later. */
  readonly confirmUrl: string;
  readonly unsubscribeUrl: string;
  readonly words: Readonly<
    Record<
      | 'confirmSubject'
      | 'confirmTitle'
      | 'asked'
      | 'confirm'
      | 'ignore'
      | 'invited'
      | 'decline'
      | 'components'
      | 'unsubscribe',
      string
    >
  >;
  /** `Checkout is down (and 2 more)` */
  readonly countMore: (title: string, count: number) => string;
}

/** One incident or maintenance. */
export type News = Section & { readonly title: string };

export function writeConfirmation({ sender, page, confirmUrl, words }: Subscription): Letter {
  return {
    sender,
    subject: `${page}: ${words.confirmSubject}`,
    title: words.confirmTitle,
    lead: words.asked,
    links: [{ label: words.confirm, url: confirmUrl }],
    footer: { lead: words.ignore },
  };
}

/** Its reader has asked for nothing, and can refuse permanently. */
export function writeInvitation(subscription: Subscription): Letter {
  const { unsubscribeUrl, words } = subscription;
  return {
    ...writeConfirmation(subscription),
    lead: words.invited,
    footer: { lead: words.decline, links: [{ label: words.unsubscribe, url: unsubscribeUrl }] },
    unsubscribeUrl,
  };
}

export function writeNews(subscription: Subscription, first: News, more: readonly News[]): Letter {
  const { sender, page, confirmUrl, unsubscribeUrl, words, countMore } = subscription;
  // Many read only the subject, which must not say "Resolved" while something else is down.
  const { title } = [first, ...more].find(({ state }) => state === 'failing') ?? first;
  return {
    ...first,
    sender,
    subject: `${page}: ${more.length === 0 ? title : countMore(title, more.length)}`,
    sections: more,
    footer: {
      links: [
        { label: words.components, url: confirmUrl },
        { label: words.unsubscribe, url: unsubscribeUrl },
      ],
    },
    unsubscribeUrl,
  };
}
