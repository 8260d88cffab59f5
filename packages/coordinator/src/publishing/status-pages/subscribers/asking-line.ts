/** A page's invitations, or its confirmations that could not be mailed at once, as a line of the mail queue. */
import type { Line, WaitingMail } from '../../../recipients/channels/mail/queue.ts';
import type { Database } from '../../../platform/store/database.ts';
import { selectToAsk, type Asking } from '../tables/mailing-table.ts';
import { selectStatusPage } from '../tables/status-pages-table.ts';
import { confirmationMessage, invitationMessage } from './confirmation.ts';
import { recordOutcome } from './outcome.ts';

export function makeAskingLine(
  { database, publicUrl }: { readonly database: Database; readonly publicUrl: string },
  asking: Asking & { readonly channel: string },
): Line {
  const { channel, isInvitation } = asking;
  let isOver = false;
  const next = async (): Promise<WaitingMail | null> => {
    const subscriber = isOver ? null : await selectToAsk(database, asking);
    if (subscriber === null) return null;
    const { secret, address, askedAt, failures, sentUntil } = subscriber;
    return {
      id: secret,
      sinceMs: askedAt.getTime(),
      failures,
      write: async () => {
        const page = (await selectStatusPage(database, asking.page))?.page;
        if (page === undefined || page.draft === true || page.updates?.channel !== channel) {
          isOver = true;
          return null;
        }
        if ((await selectToAsk(database, asking, secret)) === null) return null;
        const write = isInvitation ? invitationMessage : confirmationMessage;
        return { to: address, letter: write(page, publicUrl, secret).letter };
      },
      record: (outcome) => recordOutcome(database, subscriber, outcome, sentUntil),
    };
  };
  const name = `${isInvitation ? 'invitations' : 'confirmations'} of ${asking.page}`;
  return {
    name,
    page: asking.page,
    channel,
    priority: isInvitation ? 'invitation' : 'requested',
    next,
  };
}
