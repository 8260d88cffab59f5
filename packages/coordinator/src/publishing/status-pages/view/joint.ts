/** The times and the timeline of several outages that a page shows as one entry. Pure. */
import { cutOut, excludedMs, type Span } from '@trustmonitor/evidence';
import type { Words } from '../languages/index.ts';
import { inOrder, noteItem, timelineOf, type TimelineItem } from './timeline.ts';
import { shownFrom } from './incidents.ts';
import type { IncidentView } from './view.ts';

export type Outages = readonly [IncidentView, ...IncidentView[]];

export const hasOutages = (all: readonly IncidentView[]): all is Outages => all.length > 0;

/** In the order in which the page showed them, so that the first stays the first. */
export const byAppearance = (a: IncidentView, b: IncidentView): number =>
  shownFrom(a) - shownFrom(b) || (a.id < b.id ? -1 : 1);

/** From the first beginning to the last end. */
export function joinTimes(outages: readonly IncidentView[]) {
  const findLast = (times: readonly (number | null)[]): number | null =>
    times.every((ms) => ms !== null) ? Math.max(...times) : null;
  return {
    beganAtMs: Math.min(...outages.map(({ beganAtMs }) => beganAtMs)),
    endedAtMs: findLast(outages.map(({ endedAtMs }) => endedAtMs)),
    openedAtMs: Math.min(...outages.map(shownFrom)),
    resolvedAtMs: findLast(outages.map(({ resolvedAtMs }) => resolvedAtMs)),
  };
}

/** Runs of outages that overlap. Between two runs, everything was up. */
export function splitRuns(outages: readonly IncidentView[]): IncidentView[][] {
  const runs: IncidentView[][] = [];
  let untilMs = -Infinity;
  for (const one of outages.toSorted(byAppearance)) {
    if (shownFrom(one) > untilMs) runs.push([]);
    runs.at(-1)?.push(one);
    untilMs = Math.max(untilMs, one.resolvedAtMs ?? Infinity);
  }
  return runs;
}

/** Those since the last time at which all were up. */
export function listUnbroken(outages: readonly IncidentView[]): IncidentView[] {
  const sorted = outages.toSorted((a, b) => a.beganAtMs - b.beganAtMs);
  let [first, untilMs] = [0, -Infinity];
  for (const [i, { beganAtMs, endedAtMs }] of sorted.entries()) {
    if (beganAtMs > untilMs) first = i;
    untilMs = Math.max(untilMs, endedAtMs ?? Infinity);
  }
  return sorted.slice(first);
}

/** The time in which checks saw any of them down, in ms. */
export const measureJoint = (outages: readonly IncidentView[], nowMs: number): number =>
  measureUnion(outages.flatMap((one) => cutOut([toSpan(one, nowMs)], one.unobserved ?? [])));

/** The further time in which any of them was open, in ms. */
export const measureUnobserved = (outages: readonly IncidentView[], nowMs: number): number =>
  measureUnion(outages.map((one) => toSpan(one, nowMs))) - measureJoint(outages, nowMs);

const toSpan = ({ beganAtMs, endedAtMs }: IncidentView, nowMs: number): Span => ({
  fromMs: beganAtMs,
  toMs: endedAtMs ?? nowMs,
});

const measureUnion = (spans: readonly Span[]): number =>
  excludedMs({ fromMs: 0, toMs: Number.MAX_SAFE_INTEGER }, spans);

export const listSteps = (outage: IncidentView, words: Words): TimelineItem[] =>
  timelineOf({ ...outage, notes: [] }, words);

/** Of a run's ordered steps: the first, the first that is down everywhere, and the last end once all have ended. */
export function pickSteps(
  run: readonly IncidentView[],
  steps: readonly TimelineItem[],
): TimelineItem[] {
  const down = new Set(
    run
      .flatMap((one) => one.steps)
      .flatMap(({ verdict, digest }) => (verdict === 'down' ? digest : [])),
  );
  const hasEnded = run.every(({ resolvedAtMs }) => resolvedAtMs !== null);
  const picked = new Set([
    steps.find(({ isOver }) => !isOver),
    steps.find(({ id }) => down.has(id)),
    hasEnded ? steps.findLast(({ isOver }) => isOver) : undefined,
  ]);
  return steps.filter((step) => picked.has(step));
}

/** Oldest first, with each update once. */
export function joinTimelines(outages: readonly IncidentView[], words: Words): TimelineItem[] {
  const steps = splitRuns(outages).flatMap((run) =>
    pickSteps(run, inOrder(run.flatMap((one) => listSteps(one, words)))),
  );
  const { resolvedAtMs } = joinTimes(outages);
  const notes = new Map(outages.flatMap((one) => one.notes).map((note) => [note.id, note]));
  const updates = [...notes.values()].map((note) => ({
    ...noteItem(note),
    isOver: Date.parse(note.at) >= (resolvedAtMs ?? Infinity),
  }));
  return inOrder([...steps, ...updates]);
}
