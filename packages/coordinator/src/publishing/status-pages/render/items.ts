/** Rows for incidents and maintenance, and the phrases that several pages share. */
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import { renderMarkdown } from './markdown.ts';
import {
  composeTitle,
  describeUnmeasured,
  timeStory,
  isDeclared,
  listAffectedNow,
  type Story,
} from '../view/stories.ts';
import type { TimelineItem } from '../view/timeline.ts';
import { offersEvidence } from '../view/incidents.ts';
import type { MaintenanceView, Named, PageView } from '../view/view.ts';
import { fill, fillMarkup, formatMinutes, timeOf } from '../view/words.ts';
import { isUnobserved } from '../view/sentences.ts';

const MAX_NAMES = 20;
/** A month of nights. The calendar has them all. */
const MAX_REPEATS = 31;

/** The phrases that there are, with dots between them. Null without any. */
export function joined(phrases: readonly (Markup | string | null)[]): Markup | null {
  const some = phrases.filter((one) => one !== null);
  if (some.length === 0) return null;
  return markup`${some.map((one, i) => markup`${i === 0 ? '' : ' · '}${one}`)}`;
}

/** A row of the history: when, what, and for how long. */
function renderRow(atMs: number, title: Markup, about: Markup | null, end: Markup): Markup {
  return markup`<li>${timeOf(atMs)}<p>${title}${about && markup` <small>${about}</small>`}</p><p>${end}</p></li>`;
}

/** `up` leads to the page's folder. */
export function incidentItem(story: Story, view: PageView, up = ''): Markup {
  const { id, source, timeline, resolvedAtMs, impact, outages } = story;
  const { words } = view;
  const about = joined([
    affected(story, words),
    isDeclared(source) ? words.incident.declared : null,
    resolvedAtMs !== null && isUnobserved(story) ? words.steps.unobserved : null,
    describeUnmeasured(story, view.atMs, words),
  ]);
  const postmortem = timeline.some(({ phase }) => phase === 'postmortem')
    ? markup`<a href="${up}incidents/${id}.html">${words.phases.postmortem}</a> `
    : null;
  const link = outages.length > 1 ? null : linkEvidence(story, view, words.proof.proof, up);
  const evidence = link && markup`${link} `;
  const { beganAtMs, lengthMs } = timeStory(story, view.atMs);
  const span = formatMinutes(lengthMs, words);
  const length =
    resolvedAtMs === null && impact !== 'none'
      ? markup`<span class="state s-${impact}">${fill(words.incident.soFar, { span })}</span>`
      : markup`<span>${impact === 'none' ? words.impacts.none : span}</span>`;
  const end = markup`${postmortem}${evidence}${length}`;
  return renderRow(beganAtMs, linkTitle(story, words, up), about, end);
}

export const linkTitle = (story: Story, words: Words, up = ''): Markup =>
  markup`<a href="${up}incidents/${story.id}.html">${titleOf(story, words)}</a>${titleEdit(story.source, words)}`;

/** Straight to the evidence, where one file proves all of the entry. Null if the page offers none of it. */
export function linkEvidence(story: Story, view: PageView, label: string, up = ''): Markup | null {
  const { id, source, outages } = story;
  if (isDeclared(source) || !outages.some((one) => offersEvidence(view.page, one))) return null;
  return markup`<a href="${up}${outages.length === 1 ? proofPath(id) : `incidents/${id}.html#verify`}">${label}</a>`;
}

/** Marks a corrected title. The incident's own page has the earlier ones. */
export function titleEdit(source: Story['source'], words: Words): Markup | null {
  const edit = isDeclared(source) ? source.edits.at(-1) : undefined;
  return edit === undefined ? null : markup` <small>(${editedAt(edit, words)})</small>`;
}

/** The name of its colour and its sign in the style sheet. */
export function toneOf(story: Story): string {
  if (story.impact === 'none') return 'info';
  if (story.resolvedAtMs === null) return story.impact;
  return isUnobserved(story) ? 'unknown' : 'operational';
}

export const declaredMark = (words: Words): Markup =>
  markup`<span class="declared">${words.incident.declared}</span>`;

/** Null where the title has named the one component. */
export const affected = (story: Story, words: Words): Markup | null =>
  isDeclared(story.source) || story.outages.length > 1
    ? nameAffected(listAffectedNow(story), words)
    : null;

export const nameAffected = (components: readonly Named[], words: Words): Markup | null =>
  components.length === 0
    ? null
    : fillMarkup(words.incident.affects, { names: listNames(components) });

export function listNames(all: readonly Named[]): Markup {
  const names = all
    .slice(0, MAX_NAMES)
    .map(({ name }, i) => markup`${i === 0 ? '' : ', '}${said(name)}`);
  return markup`${names}${all.length > MAX_NAMES ? ', …' : ''}`;
}

/** One page shows the proof of any incident. */
export const proofPath = (incident: string): string => `proof.html?incident=${incident}`;

export const renderText = (text: string): Markup | null =>
  text === '' ? null : markup`<div class="note" dir="auto">${renderMarkdown(text)}</div>`;

export function noteOf({ phase, text }: TimelineItem, words: Words): Markup {
  const label = phase === null ? null : markup`<p class="phase">${words.phases[phase]}</p>`;
  return markup`${label}${renderText(text)}`;
}

export const editedAt = ({ at }: { readonly at: string }, words: Words): Markup =>
  fillMarkup(words.incident.edited, { time: timeOf(Date.parse(at)) });

/** An incident's start and duration. An announcement has no duration. */
export function spanOf(story: Story, { atMs, words }: PageView): Markup {
  const { resolvedAtMs, source, impact } = story;
  const { beganAtMs, lengthMs } = timeStory(story, atMs);
  const time = timeOf(beganAtMs);
  if (impact === 'none') return time;
  const span = formatMinutes(lengthMs, words);
  const { lasted, since, downSince } = words.incident;
  const ongoing = isDeclared(source) ? since : downSince;
  const length = fillMarkup(resolvedAtMs === null ? ongoing : lasted, { time, span });
  const unmeasured = describeUnmeasured(story, atMs, words);
  return unmeasured === null ? length : markup`${length} (${unmeasured})`;
}

/** `Began …, ended ….` */
export function describeTimes({ beganAtMs, endedAtMs }: Story, { incident }: Words): Markup {
  const from = timeOf(beganAtMs);
  return endedAtMs === null
    ? fillMarkup(incident.began, { from })
    : fillMarkup(incident.beganEnded, { from, until: timeOf(endedAtMs) });
}

/** The later starts of a recurring window, folded. */
function listRepeats(repeats: readonly MaintenanceView[], { page }: Words): Markup | null {
  const [first] = repeats;
  if (first === undefined) return null;
  const starts = repeats.slice(0, MAX_REPEATS).map(({ fromMs }) => markup`${timeOf(fromMs)} `);
  return markup`<details class="repeats" id="repeats-${first.id}"><summary>${fill(page.more, { count: repeats.length })}</summary><p>${starts}</p></details>`;
}

function describeExtension({ extended }: MaintenanceView, { maintenance }: Words): string | null {
  if (extended === undefined) return null;
  return extended.isCounted
    ? `${maintenance.extended} ${maintenance.counted}`
    : maintenance.extended;
}

/** Running or scheduled. Maintenance in progress shows only its end. */
export function plannedItem(
  one: MaintenanceView,
  words: Words,
  repeats: readonly MaintenanceView[],
): Markup {
  const { maintenance, page } = words;
  const { fromMs, untilMs, stage, components, reason } = one;
  const isRunning = stage === 'in_progress';
  const times = { from: timeOf(fromMs), until: timeOf(untilMs) };
  const about = joined([
    fillMarkup(isRunning ? maintenance.nowUntil : maintenance.fromTo, times),
    nameAffected(components, words),
    describeExtension(one, words),
  ]);
  const calendar = isRunning ? null : markup`<a href="calendar.ics">${page.calendar}</a>`;
  return markup`<li><span class="state s-maintenance">${page.maintenance}</span><div><b>${said(reason)}</b> <small>${about}</small>${listRepeats(repeats, words)}</div>${calendar}</li>`;
}

export function completedItem(one: MaintenanceView, words: Words): Markup {
  const { fromMs, untilMs, components, reason } = one;
  return renderRow(
    fromMs,
    fillMarkup(words.maintenance.title, { reason: said(reason) }),
    joined([nameAffected(components, words), describeExtension(one, words)]),
    markup`<span>${formatMinutes(untilMs - fromMs, words)}</span>`,
  );
}

export function titleOf({ source, outages }: Story, words: Words): Markup {
  if (isDeclared(source)) return said(source.title);
  const { sentence, name, count, places } = composeTitle(outages, words);
  return markup`${fillMarkup(sentence, { name: said(name), count })}${places}`;
}
