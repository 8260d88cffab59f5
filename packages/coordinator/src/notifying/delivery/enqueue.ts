/** Queues messages in the outbox, with the ordering keys from their story. */
import { hasOnlyChats, readInbox, type Item, type RoutingConfig } from '@trustmonitor/alerting';
import { cleanText, markUnsafe, type Uuid7 } from '@trustmonitor/protocol';
import { isIncident } from '../../messages/kinds/incident.ts';
import { type AlertMessage, type Message, buildStory } from '../../messages/story.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { readChannelId } from '../../recipients/channels/former-table.ts';
import { groupMessages } from '../../messages/message.ts';
import {
  insertOutbox,
  type NewMessage,
  type OwedAlert,
  type OwedRecord,
} from '../../recipients/channels/outbox-table.ts';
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

export interface Notification {
  readonly item: Item;
  readonly message: AlertMessage;
}

/** What the router has for one channel, as one message. */
export interface Draft {
  readonly channel: string;
  readonly alerts: readonly Notification[];
}

/** What an outbox needs of a notification. */
export interface Queued extends Pick<Notification, 'message'> {
  readonly item: Pick<Item, 'alert' | 'step' | 'standsFor' | 'onlyTo'>;
}

export function prepareDraft(
  { channel, alerts }: { readonly channel: string; readonly alerts: readonly Queued[] },
  config: RoutingConfig,
  atMs: number,
): NewMessage {
  const messages = alerts.map(({ message }) => message);
  const recipients = alerts.every(({ item }) => item.onlyTo)
    ? alerts.flatMap(({ item }) => item.onlyTo ?? [])
    : undefined;
  const owed = recordOwed(channel, alerts, config);
  return { ...prepareMessage([channel], groupMessages(messages, atMs), owed), recipients };
}

export function recordOwed(
  address: string,
  alerts: readonly Queued[],
  config: RoutingConfig,
): OwedRecord {
  const channel = readChannelId(address);
  const facts = config.channels.get(channel);
  const kind = (facts && readInbox(channel, facts)?.kind) ?? null;
  const entries = alerts.flatMap(({ item: { alert: key, step, standsFor }, message }) => {
    const owed: OwedAlert = {
      key,
      ...(standsFor && { standsFor }),
      ...(step === 'opened' && { isFirst: true }),
    };
    return buildStory(message).keys.map((named) => [named, owed] as const);
  });
  const to = kind === 'chat' && !hasOnlyChats(config) ? null : kind;
  // Of several notifications of one alert, the first is the one that can open it.
  return { to, alerts: Object.fromEntries(entries.toReversed()) };
}

/** What is recorded for one part of a message. Without a record, it is owed for the alerts that it names. */
export function listOwedAlerts(owed: OwedRecord | null, part: Message): OwedAlert[] {
  const first = part.type === 'incident.opened' && { isFirst: true as const };
  return buildStory(part).keys.map((key) => owed?.alerts[key] ?? { key, ...first });
}

export function prepareMessage(
  channels: readonly string[],
  message: Message,
  owed: OwedRecord | null = null,
): NewMessage {
  // A group's recovery takes its turn after every member's messages, and supersedes those that it passes.
  const ended = ungroup(message)
    .filter(({ type }) => type.endsWith('.resolved'))
    .flatMap((part) => listOwedAlerts(owed, part))
    .flatMap(({ standsFor = [] }) => standsFor);
  return {
    channels,
    incidents: incidentsOf(message),
    keys: [...new Set([...buildStory(message).keys, ...ended])],
    payload: withPlainTexts(message),
    ...(owed && { owed }),
    isInbound: ungroup(message).every(isInbound),
  };
}

/** Also sanitises text stored by earlier releases, and text from targets and jobs. */
function withPlainTexts(message: Message): Message {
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
