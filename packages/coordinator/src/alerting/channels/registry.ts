/** Delivers the coordinator's messages through `@trustmonitor/channels`. */
import * as channels from '@trustmonitor/channels';
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Message as Payload } from '../messages/announce.ts';
import { storiesOf, storyOf } from '../messages/alert-text.ts';
import { inTimezone } from '../messages/timezone.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import { outside } from '../../platform/runtime/outside.ts';

export type Message = channels.Message<Payload>;

/** Delivers one message before `signal` aborts. Errors are redacted. Throws `internal` for bugs. */
export async function deliver(
  channel: OpenedChannel,
  message: Message,
  signal: AbortSignal,
  vapid: channels.VapidKeys,
  nowMs = Date.now(),
  { isPublicOnly = false }: Pick<StoredChannel, 'isPublicOnly'> = {},
): Promise<channels.Delivery> {
  const outgoing = {
    ...message,
    // Lazy: webhooks pass on any payload, including those of other releases.
    get story() {
      return inTimezone(withAction(storyOf(message.payload), message.payload), channel.timezone);
    },
    get stories() {
      return storiesOf(message.payload).map((story) => inTimezone(story, channel.timezone));
    },
  };
  const client = isPublicOnly ? outside.personalChannel : outside.channel;
  return channels.deliver(channel, outgoing, { signal, vapid, nowMs, client });
}

/** First, because an SMS has room for one link. */
function withAction(story: channels.Story, payload: Payload): channels.Story {
  const { acknowledgeUrl: url } = payload as { acknowledgeUrl?: string };
  if (url === undefined) return story;
  return { ...story, links: [{ label: 'Acknowledge', url, isAction: true }, ...story.links] };
}
