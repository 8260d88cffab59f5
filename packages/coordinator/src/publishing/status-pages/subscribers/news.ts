/**
 * What subscribers are notified of, and when. Pure. Each entry has a due time, or is never sent.
 *
 * - An update by a person is due at once; its corrections are not sent.
 * - An incident that is declared for an earlier time is due at its declaration, unless it is over by then.
 * - An outage is due at once, unless its monitor is flapping: then it waits until it has lasted, like the team's
 *   alert. If it is over by then, neither it nor its recovery is sent. A public update ends the wait.
 * - Of a group, the first outage and the last recovery are sent, among the components that a subscriber chose.
 * - An outage that was over when cut-off agents reported it is never sent.
 * - A planned incident is never sent. One that outlasts its maintenance is due when that ends.
 * - Maintenance is due three days ahead, when it begins and ends, and when it is moved, extended or cancelled.
 */
import { LASTS_AFTER_MS, flappingChanges } from '@trustmonitor/alerting';
import { isHiddenBlip } from '../view/blips.ts';
import { isBackfilled, isDeclared, measuredStory, storiesOf, type Story } from '../view/stories.ts';
import { hasOutages, joinTimelines, pickSteps, splitRuns } from '../view/joint.ts';
import { changesOf, timelineOf, type TimelineItem } from '../view/timeline.ts';
import { BLIP_MS } from '../view/blips.ts';
import { hasRecovered } from '../view/incidents.ts';
import type { DeclaredView, IncidentView, PageView } from '../view/view.ts';
import {
  maintenanceTopics,
  type Due,
  type MaintenanceTopic,
  type Occurrence,
  type Stage,
} from './maintenance-news.ts';

interface StoryTopic {
  readonly story: Story;
  readonly entries: readonly Due<TimelineItem>[];
  /** A group, as the subscribers of some components get it. */
  readonly narrow?: (chosen: readonly string[]) => StoryTopic[];
  /** Every time at which such a narrowed group can have an entry. */
  readonly momentsMs?: readonly number[];
}

export type Topic = StoryTopic | MaintenanceTopic;

export type PageUpdate =
  | { readonly story: Story; readonly entries: readonly TimelineItem[] }
  | { readonly occurrence: Occurrence; readonly stage: Stage };

/** `view` must reach back far enough to tell whether a monitor is flapping. Oldest first. */
export function topicsOf(view: PageView, occurrences: readonly Occurrence[]): Topic[] {
  const flapping = flappingSteps(view.incidents);
  const stories = storiesOf(view)
    .toReversed()
    .flatMap((story): StoryTopic[] => {
      const { source, timeline } = story;
      if (isDeclared(source)) return [{ story, entries: scheduleDeclared(source, timeline) }];
      if (story.outages.length > 1) return [groupTopic(story, view, flapping)];
      if (isHiddenBlip(view.page, source)) return [];
      return [{ story, entries: damped(source, timeline, flapping) }];
    });
  return [...stories, ...listLateRecoveries(view), ...maintenanceTopics(occurrences)];
}

const atItsTime = (what: TimelineItem): Due<TimelineItem> => ({
  what,
  dueMs: Date.parse(what.signedAt ?? what.at),
});

function groupTopic(
  whole: Story,
  { page, words }: PageView,
  flapping: ReadonlySet<string>,
): StoryTopic {
  const dueSteps = new Map(
    whole.outages.map((one) => {
      const all = isHiddenBlip(page, one) ? [] : damped(one, timelineOf(one, words), flapping);
      return [one, all.filter(({ what }) => what.kind === 'record')];
    }),
  );
  const schedule = (story: Story): StoryTopic => {
    const steps = splitRuns(story.outages).flatMap((run) => {
      const due = run.flatMap((one) => dueSteps.get(one) ?? []).sort((a, b) => a.dueMs - b.dueMs);
      if (due.length === 0) return [];
      const picked = pickSteps(
        run,
        due.map(({ what }) => what),
      );
      // The last to end may be a blip, of which nothing else is sent.
      const ends = joinTimelines(run, words).filter(isEnd).map(atItsTime);
      return [...due.filter(({ what }) => !what.isOver && picked.includes(what)), ...ends];
    });
    const notes = story.timeline.filter(({ kind }) => kind === 'note').map(atItsTime);
    return { story, entries: [...steps, ...notes].sort((a, b) => a.dueMs - b.dueMs) };
  };
  return {
    ...schedule(whole),
    momentsMs: [
      ...[...dueSteps.values()].flat(),
      ...whole.outages.flatMap((one) => timelineOf(one, words).map(atItsTime)),
    ].map(({ dueMs }) => dueMs),
    narrow: (chosen) => {
      const own = whole.outages.filter(({ component }) => chosen.includes(component.id));
      return hasOutages(own) ? [schedule({ ...measuredStory(own, words), id: whole.id })] : [];
    },
  };
}

const isEnd = ({ kind, isOver }: TimelineItem): boolean => kind === 'record' && isOver;

/** An incident that proves to be planned only long after its maintenance has been sent as an outage by then. */
function listLateRecoveries({ incidents, words }: PageView): Topic[] {
  return incidents.flatMap((incident) => {
    const { isPlanned, resolvedAtMs, maintenance } = incident;
    if (!isPlanned || (resolvedAtMs ?? 0) < (maintenance?.toMs ?? Infinity) + BLIP_MS) return [];
    const story = measuredStory([incident], words);
    return { story, entries: story.timeline.filter(({ isOver }) => isOver).map(atItsTime) };
  });
}

function scheduleDeclared(
  source: DeclaredView,
  timeline: readonly TimelineItem[],
): Due<TimelineItem>[] {
  const declaredMs = source.backdatedAtMs ?? 0;
  const firstEnd = timeline.findIndex(isEnd);
  return timeline.map(atItsTime).flatMap((entry, i) => {
    // The declaration announces the outage. Only a recovery, and a relapse after it, are news.
    if (entry.what.kind === 'record') return firstEnd !== -1 && i >= firstEnd ? entry : [];
    const isBackdated =
      entry.dueMs <= declaredMs && source.notes.some(({ id }) => id === entry.what.id);
    if (!isBackdated) return entry;
    return isBackfilled(source) ? [] : { ...entry, dueMs: declaredMs };
  });
}

/**
 * The digests of the steps that happened while their monitor was flapping. The router keeps only the present state, so
 * its flap detection is replayed here from the signed steps.
 */
function flappingSteps(incidents: readonly IncidentView[]): Set<string> {
  const byMonitor = new Map<string, { digest: string; atMs: number; isTurn: boolean }[]>();
  for (const incident of incidents) {
    const changes = byMonitor.get(incident.component.id) ?? [];
    for (const { digest, at, step } of changesOf(incident)) {
      changes.push({ digest, atMs: Date.parse(at), isTurn: step !== 'update' });
    }
    byMonitor.set(incident.component.id, changes);
  }
  const steps = [...byMonitor.values()].flatMap((changes) =>
    flappingChanges(changes.toSorted((a, b) => a.atMs - b.atMs)),
  );
  return new Set(steps.map(({ digest }) => digest));
}

function damped(
  { beganAtMs, resolvedAtMs }: IncidentView,
  timeline: readonly TimelineItem[],
  flapping: ReadonlySet<string>,
): Due<TimelineItem>[] {
  const all = timeline.map(atItsTime);
  const records = all.filter(({ what }) => what.kind === 'record');
  const notes = all.filter(({ what }) => what.kind === 'note');
  const [opening] = records;
  if (opening === undefined) return notes;
  if (opening.what.signedAt !== undefined && opening.dueMs > (resolvedAtMs ?? Infinity))
    return notes;
  const heldUntil = ({ what, dueMs }: Due<TimelineItem>): number => {
    const lastsAtMs = flapping.has(what.id) ? dueMs + LASTS_AFTER_MS : dueMs;
    return Math.max(lastsAtMs, beganAtMs);
  };
  const openMs = Math.max(opening.dueMs, Math.min(heldUntil(opening), notes[0]?.dueMs ?? Infinity));
  const endMs = records.find(({ what }) => what.isOver)?.dueMs ?? Infinity;
  if (openMs > opening.dueMs && endMs <= openMs) return notes;
  const steps = records.flatMap((record, i) => {
    if (i === 0 || record.what.isOver)
      return [{ ...record, dueMs: Math.max(record.dueMs, openMs) }];
    // A new verdict is sent only if it outlasts its hold.
    const dueMs = heldUntil(record);
    const isOutdated = (records[i + 1]?.dueMs ?? Infinity) < dueMs;
    return isOutdated ? [] : [{ ...record, dueMs: Math.max(dueMs, openMs) }];
  });
  return [...steps, ...notes].toSorted((a, b) => Date.parse(a.what.at) - Date.parse(b.what.at));
}

/** What is due after `sinceMs` and up to `untilMs`, in the order of events, for a subscriber of these components or of all. */
export function newsFor(
  topics: readonly Topic[],
  chosen: readonly string[] | null,
  sinceMs: number,
  untilMs: number,
): PageUpdate[] {
  const due = <T>(all: readonly Due<T>[]): Due<T>[] =>
    all.filter(({ dueMs }) => dueMs > sinceMs && dueMs <= untilMs);
  const narrowed = topics.flatMap((topic): Topic[] =>
    chosen !== null && 'story' in topic && topic.narrow ? topic.narrow(chosen) : [topic],
  );
  const news = narrowed.flatMap((topic): Due<PageUpdate>[] => {
    const { components } = 'story' in topic ? topic.story : topic.occurrence;
    const isForAll = chosen === null || components.length === 0;
    if (!isForAll && !components.some(({ id }) => chosen.includes(id))) return [];
    if ('story' in topic) {
      const own = due(topic.entries);
      const what = { story: topic.story, entries: own.map((one) => one.what) };
      return own.slice(-1).map(({ dueMs }) => ({ dueMs, what }));
    }
    return due(topic.stages)
      .slice(-1)
      .map(({ dueMs, what: stage }) => ({ dueMs, what: { occurrence: topic.occurrence, stage } }));
  });
  return news.sort((a, b) => a.dueMs - b.dueMs).map(({ what }) => what);
}

/** The last time after `sinceMs` and up to `untilMs` at which news can be due for any subscriber; 0 if there is none. */
export function findLastDueMs(topics: readonly Topic[], sinceMs: number, untilMs: number): number {
  return topics
    .flatMap((topic) =>
      'story' in topic
        ? [...topic.entries.map(({ dueMs }) => dueMs), ...(topic.momentsMs ?? [])]
        : topic.stages.map(({ dueMs }) => dueMs),
    )
    .filter((ms) => ms > sinceMs && ms <= untilMs)
    .reduce((last, ms) => Math.max(last, Math.ceil(ms)), 0);
}

/** The entry that says that it is over, if it is. */
export function findEnd({ source, timeline, resolvedAtMs }: Story): TimelineItem | undefined {
  if (resolvedAtMs === null) return undefined;
  if (isDeclared(source) && !hasRecovered(source))
    return timeline.findLast(({ phase }) => phase === 'resolved');
  return timeline[timeline.findLastIndex(({ isOver }) => !isOver) + 1];
}

/**
 * What to send at `nowMs`, of what is due by `untilMs`. Null while it has to wait, which is at most twice as long as the
 * delay between the two.
 */
export function pickNews(
  topics: readonly Topic[],
  chosen: readonly string[] | null,
  { sinceMs, untilMs, nowMs }: Record<'sinceMs' | 'untilMs' | 'nowMs', number>,
): PageUpdate[] | null {
  const news = newsFor(topics, chosen, sinceMs, untilMs);
  const earlierMs = untilMs - (nowMs - untilMs);
  const listOverdue = () => newsFor(topics, chosen, sinceMs, earlierMs);
  // "Resolved" must not be the last word during the next outage.
  if (hasRelapse(news, topics, untilMs) && listOverdue().length === 0) return null;
  // Nor may "is down" follow a recovery, however late it is: it waits for that, and leaves in the same message.
  if (!isOvertaken(news, untilMs, nowMs)) return news;
  if (!listOverdue().some((one) => findEndMs(one) <= earlierMs)) return null;
  // One end follows another, so these are told early, and again when they are due.
  return news.map((one) => (isOvertaken([one], untilMs, nowMs) ? addEnd(one) : one));
}

/** When its end is due. Infinity if none is known. */
function findEndMs(one: PageUpdate): number {
  if (!('story' in one)) return one.stage === 'cancelled' ? Infinity : one.occurrence.untilMs;
  const end = findEnd(one.story);
  return end === undefined ? Infinity : atItsTime(end).dueMs;
}

function addEnd(one: PageUpdate): PageUpdate {
  if (!('story' in one)) return { ...one, stage: 'completed' };
  const end = findEnd(one.story);
  return end === undefined ? one : { ...one, entries: [...one.entries, end] };
}

/** Whether the news has something that is over by `nowMs`, and whose end is not due by `untilMs`. */
export const isOvertaken = (news: readonly PageUpdate[], untilMs: number, nowMs: number): boolean =>
  news.map(findEndMs).some((endMs) => endMs > untilMs && endMs <= nowMs);

/** Whether the news has a recovery of something that is down again, by an outage that is not due by `untilMs`. */
export function hasRelapse(
  news: readonly PageUpdate[],
  topics: readonly Topic[],
  untilMs: number,
): boolean {
  const recovered = news.flatMap((one) =>
    'story' in one && one.entries.some(({ isOver }) => isOver)
      ? one.story.components.map(({ id }) => id)
      : [],
  );
  return topics.some(
    (topic) =>
      'story' in topic &&
      topic.story.resolvedAtMs === null &&
      topic.story.components.some(({ id }) => recovered.includes(id)) &&
      topic.entries.every(({ dueMs }) => dueMs > untilMs),
  );
}
