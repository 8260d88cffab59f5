/** What all messages to one subscriber share: the page's look and words, and their own links. Pure. */
import type { StatusPage } from '@trustmonitor/protocol';
import { attachLogo } from '../../../recipients/channels/send-mail.ts';
import type { Subscription } from '../../../messages/kinds/subscription.ts';
import { addressOf } from '../definitions/address.ts';
import { wordsOf } from '../languages/index.ts';
import { fill, isolated } from '../view/words.ts';

export function describeSubscription(
  page: StatusPage,
  publicUrl: string,
  secret: string,
): Subscription {
  const { mail, form, tag, dir } = wordsOf(page);
  const url = addressOf(page, publicUrl);
  const title = isolated(page.title);
  const logo = attachLogo(page.logo);
  return {
    sender: { name: page.title, language: { tag, dir }, logo, accent: page.accent, hasCards: true },
    page: title,
    confirmUrl: `${url}confirm/${secret}`,
    unsubscribeUrl: `${url}unsubscribe/${secret}`,
    words: {
      ...form,
      ...mail,
      asked: fill(mail.asked, { page: title }),
      invited: fill(mail.invited, { page: title }),
    },
    countMore: (first, count) => fill(mail.andMore, { title: first, count }),
  };
}
