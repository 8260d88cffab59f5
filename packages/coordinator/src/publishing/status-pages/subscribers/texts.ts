/** The news for one subscriber as messages. Pure. */
import type { Passage } from '@trustmonitor/channels';
import { MINUTE_MS, formatTimestamp, type StatusPage } from '@trustmonitor/protocol';
import { writeNews, type News } from '../../../messages/kinds/subscription.ts';
import { markup } from '../../../platform/runtime/markup.ts';
import { addressOf } from '../definitions/address.ts';
import { renderMarkdown, stripMarkdown } from '../render/markdown.ts';
import { wordsOf, type Words } from '../languages/index.ts';
import {
  isDeclared,
  listAffectedNow,
  describeUnmeasured,
  measureStory,
  statusOf,
  type Story,
} from '../view/stories.ts';
import { withPhase, type TimelineItem } from '../view/timeline.ts';
import {
  describeMaintenance,
  isResolved,
  isUnobserved,
  listAffected,
  nameResolution,
  relateToMaintenance,
} from '../view/sentences.ts';
import { hasRecovered } from '../view/incidents.ts';
import { fill, formatMinutes, formatTime, isolated, leftToRight } from '../view/words.ts';
import type { Message } from './deliver.ts';
import type { Occurrence, Stage } from './maintenance-news.ts';
import { findEnd, type PageUpdate } from './news.ts';
import { describeSubscription } from './subscription.ts';
import type { Subscriber } from '../tables/subscribers-table.ts';
import { publicIdOf, type Named } from '../view/rows.ts';

const MAX_NAMES = 20;

/** One incident or maintenance in a message. */
interface Part {
  readonly news: News;
  readonly event: object;
}

const showComponent = (one: Named) => ({ id: publicIdOf(one), name: one.name });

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
      ? incidentPart(
          one.story,
          kind === 'email' ? dropOutdated(one.entries) : one.entries,
          url,
          words,
        )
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

/** A mail gives the present state, so it leaves out the updates before the last one that has a text. */
function dropOutdated(entries: readonly TimelineItem[]): TimelineItem[] {
  const last = entries.findLastIndex(({ kind, text }) => kind === 'note' && text !== '');
  return entries.filter(({ kind }, i) => kind === 'record' || i >= last);
}

const showTime = (atMs: number, words: Words): string =>
  leftToRight(formatTime(atMs, words.timezone), words);

/** The times have seconds where their minutes would contradict the rounded length. */
function describeLength(story: Story, endedAtMs: number, words: Words): string {
  const { beganAtMs } = story;
  const length = formatMinutes(measureStory(story, endedAtMs), words);
  const unmeasured = describeUnmeasured(story, endedAtMs, words);
  const span = unmeasured === null ? length : `${length}, ${unmeasured}`;
  const minutes = Math.floor(endedAtMs / MINUTE_MS) - Math.floor(beganAtMs / MINUTE_MS);
  const isPlain = minutes === Math.max(1, Math.round((endedAtMs - beganAtMs) / MINUTE_MS));
  const show = (atMs: number): string =>
    leftToRight(formatTime(atMs, words.timezone, !isPlain), words);
  return fill(words.mail.outage, { from: show(beganAtMs), until: show(endedAtMs), span });
}

/** An update keeps its text after the recovery, but not a phase that has passed. */
function renderUpdate(item: TimelineItem, story: Story, words: Words): Passage {
  const time = showTime(Date.parse(item.at), words);
  const hasPassed = isResolved(story) && item.phase !== 'resolved' && item.phase !== 'postmortem';
  const phase = item.phase === null || hasPassed ? null : item.phase;
  const isEarlier = hasPassed && Date.parse(item.at) < story.resolvedAtMs;
  const label = phase === null ? (isEarlier ? words.mail.earlier : null) : words.phases[phase];
  const text = [label ?? '', stripMarkdown(item.text)].filter((part) => part !== '').join(': ');
  const head = label === null ? null : markup`<b>${label}</b> · `;
  return {
    text: `${time}\n${text}`,
    html: markup`<p>${head}<small>${time}</small></p><div dir="auto">${renderMarkdown(item.text)}</div>`
      .text,
  };
}

/** A signed step in sentences. Once the outage has ended, that says all. */
function describeStep(item: TimelineItem, story: Story, words: Words): string[] {
  const { source, beganAtMs, endedAtMs } = story;
  if (isDeclared(source)) return [];
  const { step, verdict } = source.steps.find(({ digest }) => digest === item.id) ?? {};
  const { mail } = words;
  const name = isolated(source.component.name);
  const maintenance = relateToMaintenance(story, words);
  if (!item.isOver || endedAtMs === null) {
    const atMs = step === 'open' ? beganAtMs : Math.max(beganAtMs, Date.parse(item.at));
    const sentence = verdict === 'partial' ? mail.partialSince : mail.downSince;
    return [fill(sentence, { name, time: showTime(atMs, words) }), ...maintenance];
  }
  if (isUnobserved(story)) return [words.component.unobserved];
  return [
    fill(step === 'amend' ? mail.closed : mail.recovered, { name }),
    describeLength(story, endedAtMs, words),
    ...maintenance,
  ];
}

/** When the outages of a group began, or how they ended. */
function describeOutages(story: Story, words: Words): string[] {
  const { beganAtMs, endedAtMs, outages } = story;
  const from = showTime(beganAtMs, words);
  if (endedAtMs === null) return [fill(words.incident.began, { from })];
  if (isUnobserved(story)) return [words.component.unobserved];
  const isConfirmed = outages.every(({ steps }) => steps.at(-1)?.step === 'resolve');
  return [
    ...(isConfirmed ? [words.several.recovered] : []),
    describeLength(story, endedAtMs, words),
  ];
}

function writeLead(story: Story, entries: readonly TimelineItem[], words: Words): string {
  const { source, impact, outages } = story;
  const affected = listAffected(listAffectedNow(story), words, MAX_NAMES);
  if (isDeclared(source) && !hasRecovered(source))
    return [words.impacts[impact], ...affected, words.incident.declared].join(' · ');
  if (isDeclared(source) || outages.length > 1)
    return [...describeOutages(story, words), ...affected].join(' ');
  const step = entries.findLast(({ kind }) => kind === 'record');
  return step === undefined ? '' : describeStep(step, story, words).join(' ');
}

function incidentPart(
  story: Story,
  entries: readonly TimelineItem[],
  url: string,
  words: Words,
): Part {
  const { id, title, impact, source } = story;
  const components = story.components.map(showComponent);
  const link = `${url}incidents/${id}.html`;
  const declared = isDeclared(source);
  // An end that is not due yet gets a message of its own.
  const end = findEnd(story);
  const isOver = isResolved(story) && (end === undefined || entries.some(({ at }) => at >= end.at));
  const component = components[0] ?? null;
  return {
    news: {
      title: isOver ? nameResolution(story, words) : title,
      state: isOver
        ? isUnobserved(story)
          ? 'info'
          : 'resolved'
        : impact === 'none'
          ? 'info'
          : 'failing',
      lead: writeLead(story, entries, words),
      passages: entries
        .filter(({ kind }) => kind === 'note')
        .map((item) => renderUpdate(item, story, words)),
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
        components: components.map(showComponent),
        ...(replaces && { replaces }),
      },
    },
  };
}
