/** Google Chat: one card per message, and one thread per alert. */
import { hash } from 'node:crypto';
import type { Deliver } from '../channel.ts';
import { factsWithin, markOf, type Story } from '../story.ts';
import { post } from '../post.ts';
import { cut, oneLine, plainUrl, escapeHtml, htmlLink, linkAfter, listLead } from '../text.ts';

/** 32,000 bytes in all (https://developers.google.com/workspace/chat/api/reference/rest/v1/spaces.messages/create). */
const MAX = { title: 300, value: 300, facts: 12, links: 6 };

export const deliverGoogleChat: Deliver<'googlechat'> = (channel, { id, story }, attempt) => {
  const url = new URL(channel.url);
  url.searchParams.set('messageReplyOption', 'REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD');
  // Repeating a request id returns the original message.
  url.searchParams.set('requestId', id);
  return post({ url: url.href, body: messageOf(story) }, attempt);
};

function messageOf(story: Story): object {
  const title = `${markOf(story)} ${cut(oneLine(story.title), MAX.title)}`;
  const key = hash('sha256', story.keys.join('\n')).slice(0, 32);
  return {
    // Shown in notifications. Unlike `text`, it supports neither markup nor mentions.
    fallbackText: title,
    thread: { threadKey: `trustmonitor-${key}` },
    cardsV2: [{ cardId: 'alert', card: { header: { title }, sections: sectionsOf(story) } }],
  };
}

function sectionsOf(story: Story): object[] {
  const facts = factsWithin(story, MAX.facts).map(({ label, value, link }) => ({
    decoratedText: {
      topLabel: label,
      text: escapeHtml(cut(oneLine(value), MAX.value) || '-') + linkAfter(link, htmlLink),
      wrapText: true,
    },
  }));
  const buttons = story.links.slice(0, MAX.links).map(({ label, url }) => {
    return { text: label, onClick: { openLink: { url: plainUrl(url) } } };
  });
  const lead = listLead(story, MAX.value)
    .filter((line) => line !== '')
    .map((line) => ({ textParagraph: { text: escapeHtml(line) } }));
  const widgets = [
    ...lead,
    ...facts,
    ...(buttons.length === 0 ? [] : [{ buttonList: { buttons } }]),
  ];
  return [{ widgets }];
}
