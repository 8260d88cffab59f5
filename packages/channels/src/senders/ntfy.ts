/** ntfy: published as JSON, so that no text has to pass through a header. */
import type { Deliver } from '../channel.ts';
import { PICTURE } from '../picture.ts';
import { formOf, post, under } from '../post.ts';
import { cutBytes, linesOf, oneLine, plainUrl } from '../text.ts';
import { isRecovery, pagesIn } from '../story.ts';

const SERVER = 'https://ntfy.sh';
/** https://docs.ntfy.sh/publish/#limitations: in bytes; a longer message becomes an attachment. */
const MAX_BYTES = { title: 250, message: 4_096 };
const PRIORITY = { critical: 5, error: 4, warning: 3, info: 3, quiet: 2 } as const;
const MAX_ACTIONS = 3;

export const deliverNtfy: Deliver<'ntfy'> = async (channel, { story, picture }, attempt) => {
  const { token } = channel;
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const isUrgent = story.alert === 'open' || story.alert === 'pulse';
  // The first links are buttons.
  const lines = linesOf({ ...story, links: story.links.slice(MAX_ACTIONS) });
  const [first] = pagesIn(story.links);
  const body = {
    topic: channel.topic,
    title: cutBytes(oneLine(story.title), MAX_BYTES.title),
    message: cutBytes(lines.join('\n'), MAX_BYTES.message),
    priority: PRIORITY[story.isQuiet === true ? 'quiet' : isUrgent ? story.severity : 'info'],
    tags: [
      isRecovery(story)
        ? 'white_check_mark'
        : story.severity === 'info'
          ? 'bell'
          : 'rotating_light',
    ],
    ...(first === undefined ? {} : { click: plainUrl(first.url) }),
    actions: story.links.slice(0, MAX_ACTIONS).map(({ label, url, isAction }) => {
      const how = isAction ? { action: 'http', method: 'POST', clear: true } : { action: 'view' };
      return { ...how, label, url: plainUrl(url) };
    }),
  };
  const url = channel.url ?? SERVER;
  if (picture === undefined) return post({ url, body, headers }, attempt);
  // With a file as the body, the rest goes into the query.
  const { topic, priority, tags, actions, ...texts } = body;
  const query = formOf({
    ...texts,
    priority: String(priority),
    tags: tags.join(','),
    actions: JSON.stringify(actions),
    filename: PICTURE.name,
  });
  const file = { body: picture, headers: { ...headers, 'content-type': PICTURE.type } };
  return post({ method: 'PUT', url: under(url, `/${topic}?${query}`), ...file }, attempt);
};
