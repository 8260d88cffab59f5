/** The messages that ask somebody to confirm a subscription. Pure. */
import type { StatusPage } from '@trustmonitor/protocol';
import { addressOf } from '../definitions/address.ts';
import { writeConfirmation, writeInvitation } from '../../../messages/kinds/subscription.ts';
import { describeSubscription } from './subscription.ts';
import type { Message } from './deliver.ts';

export function confirmationMessage(page: StatusPage, publicUrl: string, secret: string): Message {
  const { id, title } = page;
  const url = addressOf(page, publicUrl);
  const subscription = describeSubscription(page, publicUrl, secret);
  const { confirmUrl } = subscription;
  return {
    letter: writeConfirmation(subscription),
    event: { type: 'subscription.requested', page: { id, title, url }, confirmUrl },
  };
}

/** For an address that an operator has added. */
export const invitationMessage = (
  page: StatusPage,
  publicUrl: string,
  secret: string,
): Message => ({
  ...confirmationMessage(page, publicUrl, secret),
  letter: writeInvitation(describeSubscription(page, publicUrl, secret)),
});
