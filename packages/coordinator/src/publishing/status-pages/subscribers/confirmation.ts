/** The message that asks a visitor to confirm a subscription. Pure. */
import type { StatusPage } from '@trustmonitor/protocol';
import { addressOf } from '../definitions/address.ts';
import { wordsOf } from '../languages/index.ts';
import { fill, isolated } from '../view/words.ts';
import type { Message } from './deliver.ts';

export function confirmationMessage(page: StatusPage, publicUrl: string, secret: string): Message {
  const { id, title } = page;
  const { mail } = wordsOf(page);
  const url = addressOf(page, publicUrl);
  const confirmUrl = `${url}confirm/${secret}`;
  const asked = fill(mail.asked, { page: isolated(title) });
  return {
    subject: `${isolated(title)}: ${mail.confirmSubject}`,
    text: `${asked}\n\n${fill(mail.confirmHere, { url: confirmUrl })}\n\n${mail.ignore}\n`,
    event: { type: 'subscription.requested', page: { id, title, url }, confirmUrl },
  };
}
