/** A measured or a declared incident as visitors, feeds and subscribers get it. Pure. */
import type { Impact, UpdatePhase } from '@trustmonitor/protocol';
import type { Words } from '../languages/index.ts';
import { inOrder, noteItem, phaseAfter, timelineOf, type TimelineItem } from './timeline.ts';
import {
  measureOutage,
  shownFrom,
  type DeclaredView,
  type IncidentView,
  type Named,
  type PageView,
} from './view.ts';
import { fill, isolated } from './words.ts';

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
  readonly source: IncidentView | DeclaredView;
}

export const isDeclared = (source: Story['source']): source is DeclaredView => 'impact' in source;

/** It was already over when it was declared. */
export const isBackfilled = (source: Story['source']): boolean =>
  isDeclared(source) && (source.resolvedAtMs ?? Infinity) <= (source.backdatedAtMs ?? 0);

/** Newest first, without planned incidents, and those that a declared one stands for. */
export function storiesOf({ incidents, declared, words }: PageView): Story[] {
  const merged = new Set(declared.flatMap(mergedInto).map(({ id }) => id));
  return [
    ...declared.map((one) => declaredStory(one, words)),
    ...incidents
      .filter(({ id, isPlanned }) => !isPlanned && !merged.has(id))
      .map((one) => measuredStory(one, words)),
  ].toSorted((a, b) => b.beganAtMs - a.beganAtMs);
}

/** An outage that outlasts the declared incident stands alone again: resolving must not hide it. */
const mergedInto = ({ measured, resolvedAtMs }: DeclaredView): IncidentView[] =>
  measured.filter((one) => (one.resolvedAtMs ?? Infinity) <= (resolvedAtMs ?? Infinity));

export function measuredStory(source: IncidentView, words: Words): Story {
  const { id, kind, component, beganAtMs, endedAtMs, resolvedAtMs } = source;
  const title =
    fill(titleSentence(source, words), { name: isolated(component.name) }) + describePlaces(source);
  const timeline = timelineOf(source, words);
  return {
    id,
    title,
    impact: kind,
    components: [component],
    beganAtMs,
    endedAtMs,
    openedAtMs: shownFrom(source),
    resolvedAtMs,
    timeline,
    source,
  };
}

/** ` (Europe)`, to follow the title. */
export const describePlaces = ({ places = [] }: IncidentView): string =>
  places.length === 0 ? '' : ` (${places.map((place) => isolated(place)).join(', ')})`;

/** `{name} is down` */
export function titleSentence(
  { kind, resolvedAtMs, isPlanned }: IncidentView,
  { incident, maintenance }: Words,
): string {
  if (isPlanned) return fill(maintenance.title, { reason: '{name}' });
  if (kind === 'down') return resolvedAtMs === null ? incident.isDown : incident.wasDown;
  return resolvedAtMs === null ? incident.isPartial : incident.wasPartial;
}

export function declaredStory(source: DeclaredView, words: Words): Story {
  const { id, title, impact, components, openedAtMs, resolvedAtMs } = source;
  // The phase of one outage is not that of the whole.
  const theirs = mergedInto(source).flatMap(({ component, notes }) =>
    notes.map(noteItem).map((item) => {
      const phase = item.phase === null ? '' : ` (${words.phases[item.phase]})`;
      return { ...item, phase: null, text: `${component.name}${phase}:\n${item.text}` };
    }),
  );
  const timeline = inOrder([...source.notes.map(noteItem), ...theirs]);
  return {
    id,
    title: isolated(title),
    impact,
    components,
    beganAtMs: openedAtMs,
    endedAtMs: resolvedAtMs,
    openedAtMs,
    resolvedAtMs,
    timeline,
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
export function changedAt({ timeline, openedAtMs, source }: Story): string {
  const edits = [
    ...timeline.flatMap((item) => item.edits),
    ...(isDeclared(source) ? source.edits : []),
  ];
  const times = [...timeline, ...edits].map(({ at }) => Date.parse(at));
  return new Date(Math.max(openedAtMs, ...times)).toISOString();
}

/** How long it has lasted, in ms. */
export const measureStory = (story: Story, nowMs: number): number =>
  measureOutage(isDeclared(story.source) ? story : story.source, nowMs);
