/**
 * Mattermost and Rocket.Chat accept Slack's webhooks but ignore Block Kit, and read `text` as Markdown with
 * mentions (https://developers.mattermost.com/integrate/slash-commands/slack).
 */
import { factsWithin, introduce, markOf, type Story } from '../story.ts';
import { cut, linkAfter, markdownLink, oneLine, plainUrl } from '../text.ts';

/** Rocket.Chat refuses more than 5,000 characters by default. */
const MAX = { title: 500, value: 200, facts: 10, url: 300 };

/** The URLs of both end in `/hooks/ID` or `/hooks/ID/TOKEN`; Slack's own begin with `/services/`. */
export const isSlackCompatible = (url: string): boolean =>
  new URL(url).pathname.includes('/hooks/');

export function markdownPayloadOf(story: Story): object {
  const links = story.links.filter(({ url }) => plainUrl(url).length <= MAX.url).map(markdownLink);
  const lines = [
    `${markOf(story)} ${literal(story.title, MAX.title)}`,
    literal(story.lead, MAX.title),
    ...factsWithin(story, MAX.facts).map(
      ({ label, value, link }) =>
        `${introduce(label)} ${literal(value, MAX.value)}${linkAfter(link, markdownLink)}`,
    ),
    links.join(' · '),
  ];
  return { text: lines.filter((line) => line !== '').join('\n'), parseUrls: false };
}

/**
 * The two escape differently, so text with markup in it becomes a code span. Slack's `<!channel>` and
 * `<url|text>` are translated even there; a word joiner and another bar keep them, and `@all`, as text.
 */
function literal(text: string, limit: number): string {
  const inert = oneLine(text).replace(/[@<]/g, '$&\u2060').replaceAll('|', '¦');
  const line = cut(inert, limit);
  return /[\\`*_~[<@#&$]/.test(line) ? `\`${line.replaceAll('`', "'")}\`` : line;
}
