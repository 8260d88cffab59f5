/** The news for one subscriber as messages. Pure. */
import { formatTimestamp, type StatusPage } from '@trustmonitor/protocol';
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import { addressOf } from '../definitions/address.ts';
import { noteOf } from '../render/items.ts';
import { wordsOf, type Words } from '../languages/index.ts';
import { isDeclared, statusOf, type Story } from '../view/stories.ts';
import { withPhase, type TimelineItem } from '../view/timeline.ts';
import type { Named } from '../view/view.ts';
import { fill, formatTime, isolated, leftToRight } from '../view/words.ts';
import type { Message } from './deliver.ts';
import type { Occurrence, Stage } from './maintenance-news.ts';
import type { PageUpdate } from './news.ts';
import type { Subscriber } from '../tables/subscribers-table.ts';

/** One incident or maintenance in a message. */
interface Part {
  readonly title: string;
  readonly paragraphs: readonly string[];
  readonly html: Markup;
  readonly link: string;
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
  return batches.flatMap(([first, ...more]) =>
    first === undefined ? [] : [messageOf(page, [first, ...more], url, secret)],
  );
}

function messageOf(
  page: StatusPage,
  parts: readonly [Part, ...Part[]],
  url: string,
  secret: string,
): Message {
  const { mail, form, tag, dir } = wordsOf(page);
  const [{ title, event }, ...more] = parts;
  const [chooseUrl, unsubscribeUrl] = [`${url}confirm/${secret}`, `${url}unsubscribe/${secret}`];
  const about = more.length === 0 ? title : fill(mail.andMore, { title, count: more.length });
  const texts = parts.flatMap((part) => [
    part.title,
    ...part.paragraphs,
    `${mail.details}: ${part.link}`,
  ]);
  const sections = parts.map(
    (part) =>
      markup`<h2>${part.title}</h2>${part.html}<p><a href="${part.link}">${mail.details}</a></p>`,
  );
  return {
    subject: `${isolated(page.title)}: ${about}`,
    text: `${texts.join('\n\n')}\n\n${form.components}: ${chooseUrl}\n${form.unsubscribe}: ${unsubscribeUrl}\n`,
    html: markup`<div lang="${tag}" dir="${dir}" style="font-family:system-ui,sans-serif;line-height:1.5;max-width:40em"><p>${said(page.title)}</p>${sections}<hr><p><small><a href="${chooseUrl}">${form.components}</a> · <a href="${unsubscribeUrl}">${form.unsubscribe}</a></small></p></div>`
      .text,
    unsubscribeUrl,
    event: { ...event, page: { id: page.id, title: page.title, url }, unsubscribeUrl },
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
  const facts = declared
    ? [[words.impacts[impact], ...affects(components, words), words.incident.declared].join(' · ')]
    : [];
  const timeOf = ({ at }: TimelineItem): string => leftToRight(formatTime(Date.parse(at)), words);
  const htmlOf = (item: TimelineItem): Markup =>
    markup`<p><small>${timeOf(item)}</small></p>${item.kind === 'note' ? noteOf(item, words) : markup`<p>${item.text}</p>`}`;
  const component = components[0] ?? null;
  return {
    title,
    link,
    paragraphs: [...facts, ...entries.map((item) => `${timeOf(item)}\n${withPhase(item, words)}`)],
    html: markup`${paragraphsOf(facts)}${entries.map(htmlOf)}`,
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
  const [from, until] = [
    leftToRight(formatTime(fromMs), words),
    leftToRight(formatTime(untilMs), words),
  ];
  // A cancelled occurrence keeps only its start.
  const when = stage === 'cancelled' ? from : fill(words.maintenance.fromTo, { from, until });
  const paragraphs = [words.maintenance[stage], when, ...affects(components, words)];
  const times = { from: formatTimestamp(fromMs), until: formatTimestamp(untilMs) };
  return {
    title: fill(words.maintenance.title, { reason: isolated(reason) }),
    link: url,
    paragraphs,
    html: markup`${paragraphsOf(paragraphs)}`,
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

function affects(components: readonly Named[], words: Words): string[] {
  const names = components.map(({ name }) => isolated(name)).join(', ');
  return names === '' ? [] : [fill(words.incident.affects, { names })];
}

const paragraphsOf = (texts: readonly string[]): Markup[] =>
  texts.map((text) => markup`<p>${text}</p>`);
