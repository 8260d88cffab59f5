/** Delivers the coordinator's messages through `@trustmonitor/channels`. */
import * as channels from '@trustmonitor/channels';
import { outbound } from '@trustmonitor/outbound';
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Message as Payload } from '../announce.ts';
import { storiesOf, storyOf } from './story.ts';
import { inTimezone } from './timezone.ts';

export type Message = channels.Message<Payload>;

/** Delivers one message before `signal` aborts. Errors are redacted. Throws `internal` for bugs. */
export function deliver(
  channel: OpenedChannel,
  message: Message,
  signal: AbortSignal,
  vapid: channels.VapidKeys,
  nowMs = Date.now(),
): Promise<channels.Delivery> {
  const outgoing = {
    ...message,
    // Lazy: webhooks pass on any payload, including those of other releases.
    get story() {
      return inTimezone(storyOf(message.payload), channel.timezone);
    },
    get stories() {
      return storiesOf(message.payload).map((story) => inTimezone(story, channel.timezone));
    },
  };
  return channels.deliver(channel, outgoing, { signal, vapid, nowMs, client: outbound });
}
