/** One attempt at one channel: the sender's only contact with the outside. */
import { failedDelivery, type Delivery } from '@trustmonitor/channels';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { channelIdOf, type StoredChannel } from '../../platform/store/channels.ts';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import { deliver, type Message, type Sending } from '../../recipients/channels/registry.ts';
import { vapidKeysOf } from '../../recipients/channels/vapid.ts';

/** Whether somebody has it, or probably has. */
export const hasReached = (delivery: Delivery): boolean =>
  delivery.ok || delivery.retry === 'unconfirmed' || delivery.refusedFor !== undefined;

/** Never rejects. */
export type Send = (
  stored: StoredChannel,
  message: Message,
  attempt: Omit<Sending, 'vapid' | 'stored'>,
) => Promise<Delivery>;

export function createSend({
  secretBox,
  log,
}: {
  readonly secretBox: SecretBox;
  readonly log: Logger;
}): Send {
  let vapid: Sending['vapid'] | undefined;
  return async (stored, message, attempt) => {
    try {
      vapid ??= vapidKeysOf(secretBox);
      return await deliver(unsealChannel(stored, secretBox), message, {
        ...attempt,
        vapid,
        stored,
      });
    } catch (error) {
      // One message that cannot be sent must not keep the channel's others waiting.
      log.error(
        { err: error, channel: channelIdOf(stored), message: message.id },
        'message not sent',
      );
      const isKey = isTrustMonitorError(error, 'key.invalid');
      return failedDelivery('slowly', isKey ? error.message : 'internal error, see the log');
    }
  };
}
