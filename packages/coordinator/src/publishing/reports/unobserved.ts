/** The times that a report lists as unobserved: an incident's records span them, but no check saw the target fail. */
import {
  cutOut,
  intersection,
  listUnobserved,
  provenDown,
  resolvedMs,
  sortSpans,
  type IncidentSteps,
  type Span,
} from '@trustmonitor/evidence';
import { MAX_UNOBSERVED, type UptimeHistory, type UptimePredicate } from '@trustmonitor/protocol';
import { findEndMs } from '../../history/timeline/outages.ts';
import { readSpans } from '../../history/timeline/timelines.ts';
import { tooLarge } from '../../platform/runtime/errors.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncidents } from '../../platform/store/incidents.ts';
import { selectCoordinatorsBelow } from '../../platform/store/upgrade.ts';
import { ResultsAwaited } from './late-results.ts';

/** The first version of a coordinator that reads such a report. */
const UNOBSERVED_SINCE = 12;

export interface Reported {
  readonly monitor: string;
  readonly period: Span;
  readonly history: UptimeHistory;
  readonly incidents: readonly IncidentSteps[];
  readonly excluded: readonly Span[];
}

/** In order, and outside excluded maintenance. Throws `input.too_large`. */
export async function readUnobserved(
  db: Queryable,
  { monitor, period, history, incidents, excluded }: Reported,
  nowMs: number,
): Promise<Span[]> {
  const stored = await selectIncidents(
    db,
    incidents.map(([{ incident }]) => incident),
  );
  const resolutionsMs = new Map(stored.map(({ id, resolvedAtMs }) => [id, resolvedAtMs]));
  const ranges = incidents.map((steps) => ({
    monitor,
    fromMs: Math.min(Date.parse((steps[0].rounds[0] ?? steps[0]).openedAt), period.toMs),
    toMs: Math.min(resolvedMs(steps), nowMs),
  }));
  const timeline = (await readSpans(db, ranges, nowMs)).spans(monitor);
  const down = timeline.filter(({ verdict }) => verdict === 'down');
  const found = await mapInSlices(incidents, (steps) => {
    const proven = sortSpans(provenDown(steps, history).map((one) => intersection(one, period)));
    const toMs = resolutionsMs.get(steps[0].incident) ?? Infinity;
    // The records of its end were discarded or never signed, so they outlast the outage.
    const fromMs = Date.parse(steps[0].openedAt);
    const endMs =
      toMs < resolvedMs(steps) ? (findEndMs(timeline, { fromMs, toMs }) ?? toMs) : Infinity;
    return proven.flatMap((span) => [
      ...listUnobserved(timeline, { ...span, toMs: Math.min(span.toMs, endMs) }),
      ...cutOut([{ ...span, fromMs: Math.max(span.fromMs, endMs) }], down),
    ]);
  });
  const spans = sortSpans(cutOut(found.flat(), excluded));
  if (spans.length <= MAX_UNOBSERVED) return spans;
  const message = `the outages of the period have more than ${MAX_UNOBSERVED} gaps`;
  throw tooLarge('/to', message, 'Request a report for a shorter period.');
}

/** Throws `ResultsAwaited` for a report that a coordinator of the previous release beside this one could not read. */
export async function requireKnownFormat(
  db: Queryable,
  { monitor, unobserved }: UptimePredicate,
): Promise<void> {
  if (unobserved === undefined) return;
  if ((await selectCoordinatorsBelow(db, UNOBSERVED_SINCE)).length === 0) return;
  throw new ResultsAwaited(
    `an outage of ${monitor} has unobserved time, and the previous release cannot read such a report`,
    'Try again when all coordinators are upgraded. A preview needs no wait.',
  );
}
