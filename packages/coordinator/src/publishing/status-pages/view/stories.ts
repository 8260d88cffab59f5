/** An incident group or a declared incident as visitors, feeds and subscribers get it. Pure. */
import {
  findMark,
  measureOutage,
  pickQualifiers,
  type Impact,
  type UpdatePhase,
} from '@trustmonitor/protocol';
import {
  byAppearance,
  hasOutages,
  joinTimelines,
  joinTimes,
  listUnbroken,
  measureJoint,
  measureUnobserved,
  type Outages,
} from './joint.ts';
import type { Words } from '../languages/index.ts';
import { inOrder, noteItem, phaseAfter, timelineOf, type TimelineItem } from './timeline.ts';
import { groupOf, hasRecovered } from './incidents.ts';
import type { DeclaredView, IncidentView, Named, PageView } from './view.ts';
import { fill, formatMinutes, isolated } from './words.ts';

export interface Story {
  readonly id: string;
  /** Plain text. */
  readonly title: string;
  readonly impact: Impact;
  /** Empty if it concerns the whole page. */
  readonly components: readonly Named[];
  /** The times that people read. */
  readonly beganAtMs: number;
  readonly endedAtMs: number | null;
  /** When the page showed it, and its end. Feeds are dated by these. */
  readonly openedAtMs: number;
  readonly resolvedAtMs: number | null;
  /** Oldest first. */
  readonly timeline: readonly TimelineItem[];
  /** The measured outages that it stands for. */
  readonly outages: readonly IncidentView[];
  /** What gives it its id and its address: the declared incident, or else the first outage. */
  readonly source: IncidentView | DeclaredView;
}

export const isDeclared = (source: Story['source']): source is DeclaredView => 'impact' in source;

/** It was already over when it was declared. */
export const isBackfilled = (source: Story['source']): boolean =>
  isDeclared(source) && (source.resolvedAtMs ?? Infinity) <= (source.backdatedAtMs ?? 0);

/** Each of a page's files reads them, and a group may have thousands of outages. */
const stories = new WeakMap<PageView, readonly Story[]>();

/** One for each incident group and declared incident, newest first. A planned incident has none, unless it was corrected. */
export function storiesOf(view: PageView): readonly Story[] {
  return stories.getOrInsertComputed(view, () => listStories(view));
}

function listStories({ incidents, declared, words }: PageView): Story[] {
  const titled = declared.map((one) => declaredStory(one, words));
  const taken = new Set(titled.flatMap(({ outages }) => outages));
  const others = incidents.filter((one) => (!one.isPlanned || one.corrections) && !taken.has(one));
  // A marked outage has an entry of its own, which its row leads to.
  const findEntry = (one: IncidentView): string =>
    one.isPlanned || findMark(one) !== null ? `alone ${one.id}` : groupOf(one);
  const measured = [...Map.groupBy(others, findEntry).values()].flatMap((members) => {
    const outages = members.toSorted(byAppearance);
    return hasOutages(outages) ? measuredStory(outages, words) : [];
  });
  return [...titled, ...measured].toSorted((a, b) => b.beganAtMs - a.beganAtMs);
}

export function measuredStory(outages: Outages, words: Words): Story {
  const [source] = outages;
  const { sentence, name, count, places, impact } = composeTitle(outages, words);
  return {
    id: source.id,
    title: fill(sentence, { name: isolated(name), count }) + places,
    impact,
    components: listComponents(outages),
    ...joinTimes(outages),
    timeline: outages.length === 1 ? timelineOf(source, words) : joinTimelines(outages, words),
    outages,
    source,
  };
}

const listComponents = (outages: readonly IncidentView[]): Named[] => [
  ...new Map(outages.map(({ component }) => [component.id, component])).values(),
];

/** Those that are still open, or all once they have ended. */
function listCurrent(outages: readonly IncidentView[]): readonly IncidentView[] {
  const open = outages.filter(({ resolvedAtMs }) => resolvedAtMs === null);
  return open.length === 0 ? outages : open;
}

/** While a group is open, it no longer names what has recovered. */
export const listAffectedNow = ({ source, components, outages }: Story): readonly Named[] =>
  isDeclared(source) ? components : listComponents(listCurrent(outages));

/** `{name} is down` or `{count} services are down`, with its values. `places`, such as ` (Europe)`, follows it. */
export function composeTitle(outages: readonly IncidentView[], words: Words) {
  const current = listCurrent(outages);
  const impact: Impact = current.some(({ kind }) => kind === 'down') ? 'down' : 'partial';
  const worst = current.filter(({ kind }) => kind === impact);
  const components = listComponents(worst);
  const tense = current.some(({ resolvedAtMs }) => resolvedAtMs === null) ? 'is' : 'was';
  const sentences = components.length > 1 ? words.several : words.incident;
  const sentence = outages.every(({ isPlanned }) => isPlanned)
    ? fill(words.maintenance.title, { reason: '{name}' })
    : sentences[`${tense}${impact === 'down' ? 'Down' : 'Partial'}`];
  const mark = outages.length === 1 ? findMark(outages[0] ?? {}) : null;
  return {
    sentence: mark === null ? sentence : words.incident[mark],
    impact,
    name: components[0]?.name ?? '',
    count: components.length,
    places: describePlaces(worst),
  };
}

function describePlaces(outages: readonly IncidentView[]): string {
  const lists = outages.map(({ places = [] }) => places);
  if (lists.some(({ length }) => length === 0)) return '';
  return ` (${[...new Set(lists.flat())].map((place) => isolated(place)).join(', ')})`;
}

export function declaredStory(source: DeclaredView, words: Words): Story {
  const { id, title, impact, components, openedAtMs, resolvedAtMs } = source;
  // An outage that outlasts it stands alone again: resolving must not hide it.
  const outages = source.measured.filter(
    (one) => (one.resolvedAtMs ?? Infinity) <= (resolvedAtMs ?? Infinity),
  );
  const measured = joinTimes(outages);
  const isRecovered = hasRecovered(source);
  const endMs = (isRecovered ? measured.resolvedAtMs : null) ?? Infinity;
  // Until all that it names has recovered, only its own update can call it resolved.
  const theirs = joinTimelines(outages, words)
    .filter(
      ({ kind, isOver }) =>
        isRecovered || kind === 'note' || !isOver || (source.isMeasured && resolvedAtMs === null),
    )
    .map((item) => (item.phase === 'resolved' && !isRecovered ? { ...item, phase: null } : item));
  const timeline = inOrder([...source.notes.map(noteItem), ...theirs]).map((item) =>
    item.kind === 'note' ? { ...item, isOver: Date.parse(item.at) >= endMs } : item,
  );
  return {
    id,
    title: isolated(title),
    impact,
    components,
    beganAtMs: Math.min(openedAtMs, measured.beganAtMs),
    endedAtMs: isRecovered ? measured.endedAtMs : resolvedAtMs,
    openedAtMs: Math.min(openedAtMs, endMs),
    resolvedAtMs: isRecovered ? endMs : resolvedAtMs,
    timeline,
    outages,
    source,
  };
}

/** After the first `count` entries. Only a recovery resolves a measured incident, not an update. */
export function statusOf({ source, timeline, resolvedAtMs }: Story, count?: number): UpdatePhase {
  const past = timeline.slice(0, count);
  if (count === undefined ? resolvedAtMs !== null : past.at(-1)?.isOver) return 'resolved';
  const phase = phaseAfter(past) ?? 'investigating';
  return phase === 'resolved' && !isDeclared(source) ? 'monitoring' : phase;
}

/** Corrections count, so that feed readers fetch them. */
export function changedAt({ timeline, openedAtMs, source, outages }: Story): string {
  const edits = [
    ...timeline.flatMap((item) => item.edits),
    ...outages.flatMap(({ corrections = [] }) => corrections),
    ...(isDeclared(source) ? source.edits : []),
  ];
  const times = [...timeline, ...edits].map(({ at }) => Date.parse(at));
  return new Date(Math.max(openedAtMs, ...times)).toISOString();
}

/** Its start and length. While a group is open, they leave out what was over before the present outage began. */
export function timeStory(story: Story, nowMs: number): { beganAtMs: number; lengthMs: number } {
  const { source, outages, resolvedAtMs, beganAtMs } = story;
  if (isDeclared(source) || resolvedAtMs !== null || outages.length === 1)
    return { beganAtMs, lengthMs: measureStory(story, nowMs) };
  const present = listUnbroken(outages);
  return { beganAtMs: joinTimes(present).beganAtMs, lengthMs: measureJoint(present, nowMs) };
}

/** How long it has lasted, in ms. */
export function measureStory(story: Story, nowMs: number): number {
  const { source, outages } = story;
  if (isDeclared(source)) return measureOutage(story, nowMs);
  return outages.length === 1 ? measureOutage(source, nowMs) : measureJoint(outages, nowMs);
}

/** `3 min not measured`, to stand beside its length. Null if checks saw all of it. */
export function describeUnmeasured(story: Story, nowMs: number, words: Words): string | null {
  if (isDeclared(story.source)) return null;
  const { unmeasuredMs } = pickQualifiers(measureUnobserved(story.outages, nowMs), 0);
  if (unmeasuredMs === undefined) return null;
  return fill(words.component.unmeasured, { span: formatMinutes(unmeasuredMs, words) });
}
