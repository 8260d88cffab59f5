/** The news for one subscriber as messages. Pure. */
import type { Passage } from '@trustmonitor/channels';
import { formatTimestamp, type StatusPage } from '@trustmonitor/protocol';
import { writeNews, type News } from '../../../alerting/messages/kinds/subscription.ts';
import { markup } from '../../../platform/runtime/markup.ts';
import { addressOf } from '../definitions/address.ts';
import { renderMarkdown, stripMarkdown } from '../render/markdown.ts';
import { wordsOf, type Words } from '../languages/index.ts';
import { isDeclared, statusOf, type Story } from '../view/stories.ts';
import { withPhase, type TimelineItem } from '../view/timeline.ts';
import {
  describeMaintenance,
  isResolved,
  listAffected,
  nameResolution,
} from '../view/sentences.ts';
import { fill, formatTime, isolated, leftToRight } from '../view/words.ts';
import type { Message } from './deliver.ts';
import type { Occurrence, Stage } from './maintenance-news.ts';
import type { PageUpdate } from './news.ts';
import { describeSubscription } from './subscription.ts';
import type { Subscriber } from '../tables/subscribers-table.ts';

/** One incident or maintenance in a message. */
interface Part {
  readonly news: News;
  readonly event: object;
}

/** People get one message for all the news, and a webhook gets one for each. */
export function newsMessages(
  page: StatusPage,
  news: readonly PageUpdate[],
  publicUrl: string,
  { kind, secret }: Pick<Subscriber, 'kind' | 'secret'>,
): Message[] {
  const [url, words] = [addressOf(page, publicUrl), wordsOf(page)];
  const parts = news.map((one) =>
    'story' in one
      ? incidentPart(one.story, one.entries, url, words)
      : maintenancePart(one.occurrence, one.stage, url, words),
  );
  const batches = kind === 'webhook' ? parts.map((part) => [part]) : [parts];
  return batches.flatMap(([first, ...more]) => {
    if (first === undefined) return [];
    const subscription = describeSubscription(page, publicUrl, secret);
    const { unsubscribeUrl } = subscription;
    return {
      letter: writeNews(
        subscription,
        first.news,
        more.map((part) => part.news),
      ),
      event: { ...first.event, page: { id: page.id, title: page.title, url }, unsubscribeUrl },
    };
  });
}

function renderEntry(item: TimelineItem, words: Words): Passage {
  const time = leftToRight(formatTime(Date.parse(item.at)), words);
  const isNote = item.kind === 'note';
  const text = isNote ? stripMarkdown(item.text) : item.text;
  const phase = item.phase === null ? null : markup`<b>${words.phases[item.phase]}</b> · `;
  const body = isNote ? renderMarkdown(item.text) : markup`<p>${item.text}</p>`;
  return {
    text: `${time}\n${withPhase({ ...item, text }, words)}`,
    html: markup`<p>${phase}<small>${time}</small></p><div dir="auto">${body}</div>`.text,
  };
}

function incidentPart(
  story: Story,
  entries: readonly TimelineItem[],
  url: string,
  words: Words,
): Part {
  const { id, title, impact, components, source } = story;
  const link = `${url}incidents/${id}.html`;
  const declared = isDeclared(source);
  const about = [
    words.impacts[impact],
    ...listAffected(components, words),
    words.incident.declared,
  ];
  // An end that is not due yet gets a message of its own.
  const end = story.timeline.find((one) => one.isOver);
  const isOver = isResolved(story) && (end === undefined || entries.some(({ at }) => at >= end.at));
  const component = components[0] ?? null;
  return {
    news: {
      title: isOver ? nameResolution(story, words) : title,
      state: isOver ? 'resolved' : impact === 'none' ? 'info' : 'failing',
      lead: declared ? about.join(' · ') : '',
      passages: entries.map((item) => renderEntry(item, words)),
      links: [{ label: words.mail.details, url: link }],
    },
    event: {
      type: 'incident.updated',
      incident: {
        id,
        title,
        component,
        components,
        declared,
        impact,
        status: statusOf(story),
        url: link,
      },
      updates: entries.map((item) => ({
        id: item.id,
        at: item.at,
        phase: item.phase,
        text: withPhase(item, words),
      })),
    },
  };
}

function maintenancePart(occurrence: Occurrence, stage: Stage, url: string, words: Words): Part {
  const { id, reason, components, fromMs, untilMs, replaces } = occurrence;
  const times = { from: formatTimestamp(fromMs), until: formatTimestamp(untilMs) };
  return {
    news: {
      title: fill(words.maintenance.title, { reason: isolated(reason) }),
      state: stage === 'completed' ? 'resolved' : 'info',
      passages: describeMaintenance(occurrence, stage, words),
      links: [{ label: words.mail.details, url }],
    },
    event: {
      type: 'maintenance.updated',
      maintenance: {
        id,
        reason,
        status: stage,
        ...times,
        components,
        ...(replaces && { replaces }),
      },
    },
  };
}
