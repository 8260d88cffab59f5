/**
 * Apprise API: forwards one text to its configured services. Its responses are described in its
 * README ("API Response Codes") and in `apprise_api/api/views.py`.
 */
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Deliver, Delivery } from '../channel.ts';
import { sendToEach } from '../each-recipient.ts';
import { isRecovery, type Story } from '../story.ts';
import { formWithPicture } from '../picture.ts';
import { post, under, type Answer, type Judgement } from '../post.ts';
import { cut, linesOf, oneLine } from '../text.ts';

const MAX = { title: 250, body: 10_000 };

type Fields = Readonly<Record<string, string>>;

export const deliverApprise: Deliver<'apprise'> = (channel, message, attempt) => {
  const body = payloadOf(message.story, channel);
  const { picture } = message;
  const send = (path: string, target: Fields): Promise<Delivery> => {
    const fields = { ...body, ...target };
    const content = picture
      ? formWithPicture(fields, 'attach', picture)
      : { body: fields, headers };
    const request = { ...content, headers: { ...headers, ...content.headers }, judge };
    return post({ url: under(channel.url, path), ...request }, attempt);
  };
  if (channel.urls === undefined) return send(`/notify/${channel.key ?? ''}`, {});
  // One request per URL: a combined response does not say which succeeded.
  const targets = channel.urls.map((urls, i) => ({ name: `urls.${i}`, urls }));
  return sendToEach(targets, message.recipients, ({ urls }) => send('/notify', { urls }));
};

/** Asks for Apprise's log as JSON, which shows what was sent. */
const headers = { accept: 'application/json', 'x-apprise-log-level': 'INFO' };

/** Plugins log a success as "Sent Slack notification." or similar. */
const SENT = /"Sent [^"]*notification/i;

function judge({ status, text }: Answer): Judgement {
  if (status === 204) {
    const error = 'Apprise has no configuration under this key, so nothing was sent (HTTP 204)';
    return { retry: 'slowly', error };
  }
  // A partial delivery, and Apprise cannot retry only the failed targets.
  if (status === 424 && SENT.test(text)) return { retry: 'never' };
  return null;
}

function payloadOf(story: Story, { tag }: OpenedChannel<'apprise'>): Fields {
  return {
    ...(tag === undefined ? {} : { tag }),
    title: cut(oneLine(story.title), MAX.title),
    body: cut(linesOf(story).join('\n'), MAX.body),
    type: typeOf(story),
    format: 'text',
  };
}

function typeOf(story: Story): 'info' | 'success' | 'warning' | 'failure' {
  const { severity } = story;
  if (isRecovery(story)) return 'success';
  if (severity === 'info' || severity === 'warning') return severity;
  return 'failure';
}
