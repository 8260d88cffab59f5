/** Queues messages in the outbox, with the ordering keys from their story. */
import { cleanText, markUnsafe, type Uuid7 } from '@trustmonitor/protocol';
import { isIncident } from '../../messages/kinds/incident.ts';
import { type Message, buildStory } from '../../messages/story.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertOutbox, type NewMessage } from '../../recipients/channels/outbox-table.ts';
import { isInbound } from '../../messages/kinds/inbound.ts';

/**
 * Queues the message for each channel, in the transaction of its event. It waits only for earlier
 * messages on the same subject.
 */
export async function enqueue(
  tx: Queryable,
  channels: readonly string[],
  message: Message,
): Promise<void> {
  await insertOutbox(tx, prepareMessage(channels, message));
}

export function prepareMessage(channels: readonly string[], message: Message): NewMessage {
  return {
    channels,
    incidents: incidentsOf(message),
    keys: buildStory(message).keys,
    payload: withPlainTexts(message),
    isInbound: ungroup(message).every(isInbound),
  };
}

/** Also sanitises text stored by earlier releases, and text from targets and jobs. */
export function withPlainTexts(message: Message): Message {
  return JSON.parse(JSON.stringify(message), (_, value: unknown) =>
    typeof value === 'string' ? markUnsafe(cleanText(value, 'lines')) : value,
  ) as Message;
}

const ungroup = (message: Message): readonly Message[] =>
  message.type === 'alerts.grouped' ? message.alerts : [message];

function incidentsOf(message: Message): Uuid7[] {
  const ids = ungroup(message).flatMap((one) =>
    isIncident(one) ? one.incident : 'continuedAs' in one ? one.continuedAs : [],
  );
  return [...new Set(ids)];
}
