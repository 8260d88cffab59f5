/**
 * The entries of a page's feeds. Most readers show an id only once, so each update, a resolution and each
 * stage of maintenance have their own.
 */
import { markup, type Markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import {
  describeMaintenance,
  isResolved,
  nameResolution,
  relateToMaintenance,
  describeCorrections,
} from '../view/sentences.ts';
import { changedAt, isBackfilled, isDeclared, storiesOf, type Story } from '../view/stories.ts';
import type { TimelineItem } from '../view/timeline.ts';
import { AHEAD_MS } from '../view/maintenance.ts';
import type { PageView } from '../view/view.ts';
import { fill, isolated, timeOf } from '../view/words.ts';
import {
  affected,
  declaredMark,
  describeTimes,
  editedAt,
  joined,
  noteOf,
  titleEdit,
} from './items.ts';

const MAX_INCIDENTS = 50;
/** Counted apart, so that a nightly window crowds out no incident. */
const MAX_MAINTENANCE = 20;
const MAX_UPDATES = 100;
/** A declaration and its first update are written within this time. */
const DECLARING_MS = 5_000;

interface FeedEntry {
  /** An IRI. */
  readonly id: string;
  readonly title: string;
  readonly url: string;
  readonly publishedMs: number;
  readonly updatedMs: number;
  readonly html: string;
}

const byNewest = (a: FeedEntry, b: FeedEntry): number => b.publishedMs - a.publishedMs;

/** Newest first. */
export function listEntries(view: PageView, base: string): FeedEntry[] {
  const stories = storiesOf(view)
    .toSorted((a, b) => (b.resolvedAtMs ?? view.atMs) - (a.resolvedAtMs ?? view.atMs))
    .slice(0, MAX_INCIDENTS);
  return [
    ...stories.flatMap((story) => listIncidentEntries(story, view.words, base)),
    ...listUpdateEntries(stories, view.words, base),
    ...listMaintenanceEntries(view, base).toSorted(byNewest).slice(0, MAX_MAINTENANCE),
  ].toSorted(byNewest);
}

function listIncidentEntries(story: Story, words: Words, base: string): FeedEntry[] {
  const { id, title, source, openedAtMs } = story;
  // Some readers skip what is dated before their last visit.
  const publishedMs = (isDeclared(source) ? source.backdatedAtMs : null) ?? openedAtMs;
  const opening = {
    id: `urn:uuid:${id}`,
    title,
    url: `${base}incidents/${id}.html`,
    publishedMs,
    updatedMs: Math.max(publishedMs, Date.parse(changedAt(story))),
    html: renderTimeline(story, words),
  };
  if (!isResolved(story)) return [opening];
  const resolution = {
    ...opening,
    id: `${opening.id}#resolved-${story.resolvedAtMs}`,
    title: nameResolution(story, words),
    publishedMs: story.resolvedAtMs,
    updatedMs: Math.max(opening.updatedMs, story.resolvedAtMs),
  };
  return isBackfilled(source) ? [resolution] : [resolution, opening];
}

/** An update's id does not name its incident, so it stays the same when outages are merged. */
function listUpdateEntries(stories: readonly Story[], words: Words, base: string): FeedEntry[] {
  const updates = stories.flatMap((story) =>
    story.timeline
      .filter((item) => item.kind === 'note' && !hasEntry(item, story))
      .map((item) => [item.id, { item, story, atMs: Date.parse(item.at) }] as const),
  );
  return [...new Map(updates).values()]
    .toSorted((a, b) => b.atMs - a.atMs)
    .slice(0, MAX_UPDATES)
    .map(({ item, story, atMs }) => {
      // Only a recovery resolves a measured outage.
      const phase = item.phase === 'resolved' && !isResolved(story) ? null : item.phase;
      return {
        id: `urn:uuid:${item.id}`,
        title: `${phase === null ? words.page.update : words.phases[phase]}: ${story.title}`,
        url: `${base}incidents/${story.id}.html`,
        publishedMs: atMs,
        updatedMs: Math.max(atMs, ...item.edits.map(({ at }) => Date.parse(at))),
        html: markup`<div dir="${words.dir}">${renderItem(item, words)}</div>`.text,
      };
    });
}

/** The updates that declare and resolve an incident are its opening and its resolution. */
function hasEntry({ id, at, phase }: TimelineItem, story: Story): boolean {
  const { source } = story;
  if (!isDeclared(source)) return false;
  const atMs = Date.parse(at);
  if (phase === 'resolved' && isResolved(story) && atMs === story.resolvedAtMs) return true;
  const place = source.notes.findIndex((one) => one.id === id);
  const declaredMs = source.backdatedAtMs ?? source.openedAtMs;
  return place !== -1 && atMs <= declaredMs + (place === 0 ? DECLARING_MS : 0);
}

function listMaintenanceEntries(view: PageView, base: string): FeedEntry[] {
  const { maintenance, past, cancelled, words } = view;
  // A nightly window would otherwise fill the feed with a month of nights.
  const next = new Map(maintenance.toReversed().map((one) => [one.id, one]));
  const coming = maintenance.filter((one) => !one.isProjected || next.get(one.id) === one);
  const planned = [...coming, ...past].map((one) => {
    const { fromMs, untilMs, announcedAtMs, reason, extended } = one;
    const stage = one.stage === 'in_progress' && extended ? ('extended' as const) : one.stage;
    const sinceMs = {
      scheduled: fromMs - AHEAD_MS,
      in_progress: fromMs,
      extended: extended?.atMs ?? fromMs,
      completed: untilMs,
    }[stage];
    const name = fill(words.maintenance.title, { reason: isolated(reason) });
    const title = `${name} · ${words.maintenance[stage]}`;
    return { ...one, stage, title, atMs: Math.max(announcedAtMs, sinceMs) };
  });
  // Without its reason, which may be the mistake that it was cancelled for.
  const withdrawn = cancelled.map(
    (one) =>
      ({
        ...one,
        stage: 'cancelled',
        title: words.maintenance.cancelled,
        atMs: one.cancelledAtMs,
      }) as const,
  );
  return [...planned, ...withdrawn].map((one) => {
    const paragraphs = describeMaintenance(one, one.stage, words).map(
      (text) => markup`<p>${text}</p>`,
    );
    return {
      id: `${base}#${one.id}-${one.fromMs}-${one.stage}-${one.atMs}`,
      title: one.title,
      url: one.stage === 'completed' ? `${base}history.html` : base,
      publishedMs: one.atMs,
      updatedMs: one.atMs,
      html: markup`<div dir="${words.dir}">${paragraphs}</div>`.text,
    };
  });
}

/** Newest step first; both formats want its HTML escaped again. */
function renderTimeline(story: Story, words: Words): string {
  const { timeline, source } = story;
  const entries = timeline.toReversed().map((item) => renderItem(item, words));
  const mark = isDeclared(source)
    ? markup`<p>${declaredMark(words)}${titleEdit(source, words)}</p>`
    : markup`<p>${joined([describeTimes(story, words), affected(story, words)])}</p>${[...relateToMaintenance(story, words), ...describeCorrections(story, words)].map((text) => markup`<p>${text}</p>`)}`;
  return markup`<div dir="${words.dir}">${entries}${mark}</div>`.text;
}

function renderItem(item: TimelineItem, words: Words): Markup {
  const time = timeOf(Date.parse(item.at));
  if (item.kind === 'record') return markup`<p>${time}: ${item.text}</p>`;
  const edit = item.edits.at(-1);
  return markup`<p>${time}${edit ? markup` (${editedAt(edit, words)})` : null}</p>${noteOf(item, words)}`;
}
