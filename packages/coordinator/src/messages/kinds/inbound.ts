/**
 * An alert that a source has sent. Its payload is a warning's with one more field, so that receivers and
 * coordinators of earlier releases understand it.
 */
import { cut } from '@trustmonitor/channels';
import type { InboundDetails } from '@trustmonitor/protocol';
import { MAX_TITLE } from '../headline.ts';
import type { MessageKind } from '../kind.ts';
import {
  ackFacts,
  describeSpan,
  fact,
  factIf,
  linksTo,
  listFact,
  timeFacts,
} from '../story-facts.ts';
import { WARNING, type WarningMessage } from './warning.ts';

export interface InboundMessage extends WarningMessage {
  readonly inbound: InboundDetails;
}

export const isInbound = (message: { readonly type: string }): message is InboundMessage =>
  'inbound' in message;

export const INBOUND: MessageKind<InboundMessage> = {
  types: { ...WARNING.types, 'warning.opened': 'firing' },
  describe(message, time) {
    const { summary, reason, advice, inbound } = message;
    const isOver = message.type === 'warning.resolved';
    const labels = Object.entries(inbound.labels).map((pair) => pair.join('='));
    const details = [
      ...factIf('Summary', summary.length > MAX_TITLE ? summary : null),
      ...ackFacts(message, time),
      ...factIf('Details', reason || null),
      ...factIf('What to do', advice),
      ...listFact('Labels', labels),
    ];
    return {
      ...WARNING.describe(message, time),
      title: cut(summary, MAX_TITLE),
      lead: describeSpan(message, isOver, time),
      facts: [...(isOver ? [] : details), fact('Source', inbound.source)],
      fields: timeFacts(message, isOver),
      links: [...linksTo({ Open: message.links.warning }), ...inbound.links],
    };
  },
};
