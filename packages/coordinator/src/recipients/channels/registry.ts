/** Delivers the coordinator's messages through `@trustmonitor/channels`. */
import * as channels from '@trustmonitor/channels';
import { channelKindOf, type OpenedChannel } from '@trustmonitor/protocol';
import { type Message as Payload, tellEach } from '../../messages/story.ts';
import { tellInWording, type Stories } from '../../messages/wording/reword.ts';
import { rankNews } from '../../messages/group-story.ts';
import { isAcknowledgeable } from '../../messages/message.ts';
import { LocalTime } from '../../messages/local-time.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import { outside } from '../../platform/runtime/outside.ts';

export interface Message extends channels.Message<Payload> {
  /** For a shared channel: the page that acknowledges all of its alerts after a sign-in. */
  readonly ackPageUrl?: string;
  /** Without the database, that page serves a single alert too. It is then set only if the message asks for an answer. */
  readonly isConsoleAway?: boolean;
  /** For an edit: adds what has happened without a message. */
  readonly revise?: (story: channels.Story) => channels.Story;
}

export interface Sending extends Pick<channels.Attempt, 'signal' | 'onWait' | 'fromName'> {
  readonly vapid: channels.VapidKeys;
  readonly nowMs?: number;
  readonly stored?: Pick<StoredChannel, 'isPublicOnly'>;
}

export const chooseClient = (stored: Sending['stored']) =>
  stored?.isPublicOnly === true ? outside.personalChannel : outside.channel;

/** Delivers one message, which can take minutes. Errors are redacted. Throws `internal` for bugs. */
export async function deliver(
  channel: OpenedChannel,
  message: Message,
  { stored, nowMs = Date.now(), ...attempt }: Sending,
): Promise<channels.Delivery> {
  const time = new LocalTime(nowMs, channel.timezone);
  let told: Stories | undefined;
  const tell = () =>
    (told ??= tellInWording(
      message.payload,
      time,
      channel.wording,
      channelKindOf(channel.type).traits,
    ));
  const outgoing = {
    ...message,
    // Lazy: webhooks pass on any payload, including those of other releases.
    get story() {
      const { story } = tell();
      const linked = channel.only ? story : withAction(story, message);
      return message.revise?.(linked) ?? linked;
    },
    get stories() {
      return tell().stories;
    },
  };
  const client = chooseClient(stored);
  return channels.deliver(channel, outgoing, { ...attempt, nowMs, client });
}

/**
 * First, because an SMS has room for one link. Only a person's own link acknowledges without a sign-in;
 * that of a shared channel leads to the button in the console, and for a group to a page for all of it.
 */
function withAction(
  story: channels.Story,
  { payload, ackPageUrl, isConsoleAway = false }: Message,
): channels.Story {
  const { acknowledgeUrl: url } = payload as { acknowledgeUrl?: string };
  const prepend = (link: Omit<channels.Link, 'label'>) => ({
    ...story,
    links: [{ label: 'Acknowledge', ...link }, ...story.links],
  });
  if (url !== undefined) return prepend({ url, isAction: true });
  const waiting = rankNews(tellEach(payload)).filter(({ message }) => isAcknowledgeable(message));
  const needsPage = waiting.length > 1 || (waiting.length === 1 && 'notice' in payload);
  if ((needsPage || isConsoleAway) && ackPageUrl !== undefined) return prepend({ url: ackPageUrl });
  // The button of an anomaly is on its monitor's page.
  const page = waiting[0]?.story.links[0];
  return page
    ? prepend({ url: `${page.url.replace(/(\/monitors\/[^/]+)\/baseline$/, '$1')}#acknowledge` })
    : story;
}
