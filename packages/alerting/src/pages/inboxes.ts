/** Reads the router's channels and output as the input of `findPages`. */
import type { ChannelFacts, RoutingConfig } from '../routing/model/config.ts';
import type { Item, Send } from '../routing/model/message.ts';
import type { Inbox, PageNews, Notification } from './pages.ts';

type Channels = RoutingConfig['channels'];

/** Null for a client's channel, which nobody answers. */
export function readInbox(channel: string, facts: Omit<ChannelFacts, 'maxItems'>): Inbox | null {
  const { isPaging, isPersonal, owner, perGroup, only } = facts;
  if (only !== undefined) return null;
  if (isPersonal) return { channel, kind: 'phone', person: owner || channel };
  if (perGroup !== undefined) return { channel, kind: perGroup === 'page' ? 'phone' : 'chat' };
  return { channel, kind: isPaging ? 'pager' : 'chat' };
}

/** Whether no shared channel wakes anybody, no rule names a person or a rotation, and nobody asks for every outage. */
export function hasOnlyChats({
  channels,
  callees,
  volunteers,
}: Pick<RoutingConfig, 'channels' | 'callees' | 'volunteers'>): boolean {
  const wakes = ([id, facts]: [string, ChannelFacts]): boolean =>
    !facts.isPersonal && (readInbox(id, facts)?.kind ?? 'chat') !== 'chat';
  return ![...channels].some(wakes) && !callees?.size && !volunteers?.all.length;
}

/** The messages of one turn. Each piece of news keeps its item. */
export function readSends(
  sends: readonly Send[],
  atMs: number,
  channels: Channels,
): Notification<PageNews & { readonly item: Item }>[] {
  return sends.flatMap(({ channel, items }) => {
    const facts = channels.get(channel);
    const inbox = facts && readInbox(channel, facts);
    const news = items.map((item) => {
      return { key: item.knownAs ?? item.alert, says: readItem(item), reopens: item.reopens, item };
    });
    return inbox ? { atMs, inbox, news } : [];
  });
}

function readItem({ step, verdict, ack, isSummary }: Item): PageNews['says'] {
  if (step === 'resolved' || verdict === 'up') return 'up';
  if (step === 'acknowledged' || ack !== undefined || isSummary) return 'quiet';
  // A message about flapping gives the monitor's state, whatever its step.
  return step === 'opened' || step === 'escalated' || verdict !== undefined ? 'down' : 'still down';
}
