/** Gotify: https://gotify.net/api-docs. */
import type { Deliver } from '../channel.ts';
import { post, under } from '../post.ts';
import { cut, linesOf, oneLine, plainUrl } from '../text.ts';
import { pagesIn } from '../story.ts';

const MAX = { title: 250, message: 10_000 };
/** Android plays a sound from priority 4, and shows a pop-up from 8. */
const PRIORITY = { critical: 10, error: 8, warning: 5, info: 5, quiet: 2 } as const;

export const deliverGotify: Deliver<'gotify'> = (channel, { story }, attempt) => {
  const [first] = pagesIn(story.links);
  const body = {
    title: cut(oneLine(story.title), MAX.title),
    message: cut(linesOf(story).join('\n'), MAX.message),
    priority:
      PRIORITY[
        story.isQuiet === true ? 'quiet' : story.alert === 'close' ? 'info' : story.severity
      ],
    extras: {
      'client::display': { contentType: 'text/plain' },
      ...(first === undefined
        ? {}
        : { 'client::notification': { click: { url: plainUrl(first.url) } } }),
    },
  };
  const headers = { 'x-gotify-key': channel.token };
  return post({ url: under(channel.url, '/message'), body, headers }, attempt);
};
