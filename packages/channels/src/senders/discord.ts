/** Discord: one embed, sent to a channel webhook. */
import type { Deliver } from '../channel.ts';
import { listMentions } from '../mentions.ts';
import { factsWithin, isRecovery, markOf, type Story } from '../story.ts';
import { formWithPicture, PICTURE } from '../picture.ts';
import { post } from '../post.ts';
import { cut, limitLead, linkAfter, listLead, markdownLink, oneLine } from '../text.ts';

/** https://discord.com/developers/docs/resources/message#embed-object; 6000 in all. */
const MAX = {
  title: 256,
  lead: 500,
  links: 1_500,
  name: 256,
  value: 300,
  linked: 250,
  fields: 10,
};
const COLOURS = { critical: 0xd92d20, error: 0xf79009, warning: 0xfdb022, info: 0x2e90fa };
const GREEN = 0x12b76a;

export const deliverDiscord: Deliver<'discord'> = (channel, message, attempt) => {
  const [url, { story, picture }] = [withConfirmation(channel.url), message];
  const mentions = listMentions(channel, message);
  const image = picture && { image: { url: `attachment://${PICTURE.name}` } };
  const payload = { ...nameSender(attempt.fromName), ...payloadOf(story, mentions, image) };
  if (picture === undefined) return post({ url, body: payload }, attempt);
  const form = formWithPicture({ payload_json: JSON.stringify(payload) }, 'files[0]', picture);
  return post({ url, ...form }, attempt);
};

/** Discord refuses a message with some names, and without one shows the webhook's own. */
function nameSender(name = 'TrustMonitor'): { username?: string } {
  const isRefused = /clyde|discord|[@#:]|```|^(everyone|here|.?)$/i.test(name.trim());
  return isRefused ? {} : { username: cut(oneLine(name), 80) };
}

/** Otherwise Discord reports no error for a message that it does not save. */
function withConfirmation(webhook: string): string {
  const url = new URL(webhook);
  url.searchParams.set('wait', 'true');
  return url.href;
}

/** Only `content` can mention anybody, and it holds nothing but the channel's own list. */
function renderMentions(mentions: readonly string[]): object {
  if (mentions.length === 0) return { allowed_mentions: { parse: [] } };
  const listIds = (kind: string): string[] =>
    mentions.filter((one) => one.startsWith(kind)).map((one) => one.slice(kind.length));
  const [roles, users] = [listIds('role:'), listIds('user:')];
  const everybody = mentions.filter((one) => !one.includes(':'));
  const words = [
    ...everybody.map((one) => (one === 'here' ? '@here' : '@everyone')),
    ...roles.map((id) => `<@&${id}>`),
    ...users.map((id) => `<@${id}>`),
  ];
  return {
    content: words.join(' '),
    allowed_mentions: { parse: everybody.length === 0 ? [] : ['everyone'], roles, users },
  };
}

function payloadOf(story: Story, mentions: readonly string[], more: object = {}): object {
  return {
    ...renderMentions(mentions),
    embeds: [
      {
        title: cut(`${markOf(story)} ${escape(story.title)}`, MAX.title),
        description: descriptionOf(story),
        color: isRecovery(story) ? GREEN : COLOURS[story.severity],
        timestamp: story.at,
        ...more,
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

function descriptionOf(story: Story): string {
  const shown = story.links.map(markdownLink);
  const maxLead = limitLead(story, MAX.lead);
  const lead = cut(listLead(story).map(escape).join('\n'), maxLead);
  const join = (some: readonly string[]) => `${lead}\n${some.join(' · ')}`.trim();
  const max = maxLead + MAX.links;
  return join(shown).length <= max ? join(shown) : cut(join(shown.slice(0, 2)), max);
}

/** Escapes Discord's Markdown, mentions and links. */
function escape(text: string): string {
  return oneLine(text).replace(/[\\`*_~|<>@#:[\]()-]/g, '\\$&');
}
