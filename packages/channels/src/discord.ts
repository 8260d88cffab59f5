/** Discord: one embed, sent to a channel webhook. */
import type { Deliver } from './channel.ts';
import { factsWithin, markOf, type Story } from './story.ts';
import { post } from './post.ts';
import { cut, linkAfter, markdownLink, oneLine } from './text.ts';

/** https://discord.com/developers/docs/resources/message#embed-object; 6000 in all. */
const MAX = { title: 256, description: 2_000, name: 256, value: 300, linked: 250, fields: 10 };
const COLOURS = { critical: 0xd92d20, error: 0xf79009, warning: 0xfdb022, info: 0x2e90fa };
const GREEN = 0x12b76a;

export const deliverDiscord: Deliver<'discord'> = async (channel, { story }, attempt) =>
  post({ url: channel.url, body: payloadOf(story) }, attempt);

function payloadOf(story: Story): object {
  return {
    username: 'TrustMonitor',
    // Disable mentions, whatever the text contains.
    allowed_mentions: { parse: [] },
    embeds: [
      {
        title: cut(`${markOf(story)} ${escape(story.title)}`, MAX.title),
        description: descriptionOf(story),
        color: story.alert === 'close' ? GREEN : COLOURS[story.severity],
        timestamp: story.at,
        fields: factsWithin(story, MAX.fields).map(({ label, value, link }) => ({
          name: cut(escape(label), MAX.name),
          value:
            (cut(escape(value), link ? MAX.linked : MAX.value) || '-') +
            linkAfter(link, markdownLink),
          inline: value.length <= 40,
        })),
      },
    ],
  };
}

function descriptionOf({ links, command }: Story): string {
  const shown = links.map(markdownLink);
  const whole = [shown.join(' · '), command === null ? '' : `\`${command}\``].join('\n').trim();
  return whole.length <= MAX.description ? whole : (shown[0] ?? '').slice(0, MAX.description);
}

/** Escapes Discord's Markdown, mentions and links. */
function escape(text: string): string {
  return oneLine(text).replace(/[\\`*_~|<>@#:[\]()-]/g, '\\$&');
}
