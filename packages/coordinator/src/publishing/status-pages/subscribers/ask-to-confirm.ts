/** Notes a visitor's wish to subscribe, and sends the link that confirms it. */
import type { StatusPage } from '@trustmonitor/protocol';
import { newSecret } from '../../../platform/runtime/token.ts';
import { toRefusal } from '../../../recipients/channels/mail/queue.ts';
import { sendInTurn, showError } from '../../../recipients/channels/mail/turn.ts';
import { postMessage } from './deliver.ts';
import { recordOutcome } from './outcome.ts';
import { markHeld, requestSubscription, type Destination } from '../tables/subscribers-table.ts';
import { acceptUnconfirmed, NotSent } from '../../../recipients/channels/send-mail.ts';
import { confirmationMessage } from './confirmation.ts';
import type { Database } from '../../../platform/store/database.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import {
  admitRequest,
  type SubscriptionLimit,
} from '../../../platform/store/subscription-requests.ts';
import type { Logger } from 'pino';

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly settings: { readonly publicUrl: string; readonly subscriberNetworks: readonly string[] };
  readonly log: Logger;
}

/**
 * Returns the limit that refuses the request, if any. The message goes out after the response, which is
 * the same and as quick for every address.
 */
export async function askToConfirm(
  { database, secretBox, settings, log }: Deps,
  page: StatusPage,
  destination: Destination,
  client: string | null,
): Promise<SubscriptionLimit | null> {
  const { publicUrl, subscriberNetworks } = settings;
  const { limit, secret } = await database.transaction(async (tx) => {
    const reached = await admitRequest(tx, page.id, client, destination.address);
    if (reached !== null) return { limit: reached, secret: null };
    return {
      limit: null,
      secret: await requestSubscription(tx, page.id, destination, newSecret()),
    };
  });
  if (secret === null) return limit;
  const message = confirmationMessage(page, publicUrl, secret);
  const deps = { database, secretBox, subscriberNetworks };
  const write = () => ({ to: destination.address, letter: message.letter });
  const sent: Promise<unknown> =
    destination.kind === 'email'
      ? sendInTurn(deps, page.updates?.channel ?? '', { priority: 'requested' }, write)
      : postMessage(message, destination, page, deps);
  sent
    .catch(acceptUnconfirmed(log))
    .catch((err: unknown) => {
      log.warn({ err, page: page.id }, 'cannot send the confirmation of a subscription');
      return err instanceof NotSent && err.isOfServer
        ? markHeld(database, secret, showError(err))
        : recordOutcome(database, { page: page.id, secret }, toRefusal(err, 0), new Date(0));
    })
    .catch((err: unknown) => log.error({ err, page: page.id }, 'cannot record a failed message'));
  return null;
}
