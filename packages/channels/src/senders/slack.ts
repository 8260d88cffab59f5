/** Slack: Block Kit, sent to an incoming webhook. */
import { isSlackCompatible } from '@trustmonitor/protocol';
import type { Deliver } from '../channel.ts';
import { listMentions } from '../mentions.ts';
import { factsWithin, markOf, type Fact, type Link, type Story } from '../story.ts';
import { post } from '../post.ts';
import { markdownPayloadOf } from './slack-compatible.ts';
import { cut, listLead, oneLine, plainUrl, escapeTags } from '../text.ts';

/** https://docs.slack.dev/reference/block-kit/blocks */
const MAX = { header: 150, text: 3_000, field: 2_000, fields: 10 };

export const deliverSlack: Deliver<'slack'> = async (channel, message, attempt) => {
  const { url } = channel;
  const render = isSlackCompatible(url) ? markdownPayloadOf : writeSlackMessage;
  const body = render(message.story, listMentions(channel, message));
  return post({ url, body }, attempt);
};

/** Untrusted text goes into `plain_text`, which supports neither markup nor mentions. */
export function writeSlackMessage(story: Story, mentions: readonly string[]) {
  const called = mentions.map(renderMention).join(' ');
  const title = `${markOf(story)} ${oneLine(story.title)}`;
  const links = story.links.map(linkOf).join('  ·  ');
  return {
    // Shown in notifications, and by clients without block support.
    text: `${escapeTags(cut(title, MAX.text))} ${called}`.trimEnd(),
    unfurl_links: false,
    unfurl_media: false,
    blocks: [
      { type: 'header', text: plain(title, MAX.header) },
      ...(called === '' ? [] : [section({ type: 'mrkdwn', text: called })]),
      ...(story.lead === '' ? [] : [section(plain(listLead(story).join('\n'), MAX.text))]),
      ...factBlocks(factsWithin(story, MAX.fields)),
      ...(links === '' ? [] : [section({ type: 'mrkdwn', text: cut(links, MAX.text) })]),
    ],
  };
}

export const isWholeChannel = (mention: string): boolean =>
  ['channel', 'here', 'everyone'].includes(mention);

/** https://docs.slack.dev/messaging/formatting-message-text#advanced */
function renderMention(name: string): string {
  if (isWholeChannel(name)) return `<!${name}>`;
  if (/^S[A-Z0-9]+$/.test(name)) return `<!subteam^${name}>`;
  return /^[UW][A-Z0-9]+$/.test(name) ? `<@${name}>` : `@${name}`;
}

const linkOf = ({ label, url }: Link): string => `<${plainUrl(url)}|${label}>`;

/** Plain text holds no links, so each line of a grouped message is followed by a block with its own. */
function factBlocks(facts: readonly Fact[]): object[] {
  if (facts.length > 0 && facts.every(({ link }) => link === undefined)) {
    const fields = facts.map(({ label, value }) => plain(`${label}\n${oneLine(value)}`, MAX.field));
    return [{ type: 'section', fields }];
  }
  return facts.flatMap(({ label, value, link }) => [
    section(plain(`${label} ${oneLine(value)}`, MAX.field)),
    ...(link ? [section({ type: 'mrkdwn', text: linkOf(link) })] : []),
  ]);
}

function section(text: object): object {
  return { type: 'section', text };
}

function plain(text: string, limit: number): object {
  return { type: 'plain_text', text: cut(text, limit), emoji: false };
}
