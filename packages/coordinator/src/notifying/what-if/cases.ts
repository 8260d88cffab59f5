/** The alerts of the past, and those that an edit would have raised in their place. Pure. */
import type { PastEvent } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { isStrictAbout, type Monitor } from '@trustmonitor/protocol';
import type { Episode, IncidentTimes, ReplayedIncident } from '@trustmonitor/quorum';
import { ALERT_STEPS, incidentFacts } from '../../messages/facts.ts';
import type { EventRow } from './past-table.ts';

/** One alert, from its opening to its end. */
export interface PastAlert extends IncidentTimes {
  /** The incident or the warning. */
  readonly id: string;
  /** Those of its opening. */
  readonly facts: PastEvent['facts'];
  readonly events: readonly PastEvent[];
}

/** Alerts of one monitor that overlap in time, as they were and within the bounds of the edit. */
export interface Case {
  readonly monitor: string | null;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly real: readonly PastAlert[];
  readonly best: readonly PastAlert[];
  readonly worst: readonly PastAlert[];
  /** The edit's incidents are not known. The real ones stand in for them, and count for nothing. */
  readonly isUnknown?: true;
}

/** `rows` are oldest first. An alert whose opening is not among them is left out. */
export function listAlerts(rows: readonly EventRow[]): PastAlert[] {
  const all: EventRow[][] = [];
  const open = new Map<string, EventRow[]>();
  for (const row of rows) {
    const { key } = row.facts;
    if (row.step === 'opened' && !open.has(key)) open.set(key, all[all.push([]) - 1] ?? []);
    open.get(key)?.push(row);
    if (row.step === 'resolved') open.delete(key);
  }
  return all.flatMap((events) => {
    const [first, last] = [events[0], events.at(-1)];
    if (first === undefined || last === undefined) return [];
    const openedAt = readDecidedAt(first);
    return {
      id: first.id,
      facts: first.facts,
      events,
      failedAt: Math.min(first.facts.failedAtMs ?? Infinity, openedAt),
      openedAt,
      resolvedAt: last.step === 'resolved' ? readDecidedAt(last) : null,
    };
  });
}

const readDecidedAt = ({ decidedAt, atMs }: EventRow): number =>
  Date.parse(decidedAt ?? '') || atMs;

/** An alert that the edit leaves as it was. */
export const keepAlert = (alert: PastAlert): Case => ({
  monitor: alert.facts.monitor?.id ?? null,
  fromMs: alert.failedAt,
  untilMs: alert.resolvedAt ?? Infinity,
  real: [alert],
  best: [alert],
  worst: [alert],
});

/** A time for which the edit's incidents are not known. */
export const buildUnknown = (
  monitor: string,
  { fromMs, toMs }: Span,
  real: readonly PastAlert[] = [],
): Case => ({
  monitor,
  fromMs,
  untilMs: toMs,
  real,
  best: real,
  worst: real,
  isUnknown: true,
});

/** `cutAtMs`: where the replayed rounds end, if later ones exist. */
export function buildCase(
  episode: Episode<PastAlert>,
  edited: Monitor,
  cutAtMs: number | null,
): Case {
  const { from: fromMs, until: untilMs, real, best, worst } = episode;
  // An outage that goes on may yet be confirmed.
  const isUndecided = untilMs === Infinity && (cutAtMs !== null || worst.length === 0);
  if (!episode.isReproduced || isUndecided)
    return buildUnknown(edited.id, { fromMs, toMs: Math.min(untilMs, cutAtMs ?? Infinity) }, real);
  const imagine = (incident: ReplayedIncident) => imagineAlert(incident, real, edited);
  return {
    monitor: edited.id,
    fromMs,
    untilMs,
    real,
    best: best.map(imagine),
    worst: worst.map(imagine),
  };
}

export const overlaps = (a: IncidentTimes, b: IncidentTimes): boolean =>
  a.failedAt <= (b.resolvedAt ?? Infinity) && b.failedAt <= (a.resolvedAt ?? Infinity);

/** The alert of a replayed incident. It takes its signs from a real one, and is acknowledged as quickly as that was. */
export function imagineAlert(
  incident: ReplayedIncident,
  real: readonly PastAlert[],
  monitor: Monitor,
): PastAlert {
  const { steps, failedAt, openedAt, resolvedAt } = incident;
  const model = real.find((one) => overlaps(one, incident));
  const { signs, passedAtMs } = model?.facts ?? {};
  const id = `${monitor.id}/${openedAt}`;
  const events = steps.map(({ step, at, verdict, rounds, regions }): PastEvent => {
    const voted = rounds
      .at(-1)
      ?.votes.flatMap(({ vote, region }) => (vote === 'down' ? region : []));
    const regionsDown = [...new Set([...(voted ?? []), ...(regions?.affected ?? [])])].toSorted();
    const isOutage = regions?.isOutage === true && isStrictAbout(monitor, 'regionalOutage');
    const about = {
      id,
      verdict,
      regionsDown,
      signs,
      passedAtMs,
      ...(isOutage && { regionalOutage: isOutage }),
    };
    return { atMs: at, step: ALERT_STEPS[step], facts: incidentFacts(monitor, about, rounds) };
  });
  const delayMs = openedAt - (model?.openedAt ?? 0);
  const acks = (model?.events ?? [])
    .filter(
      ({ step, atMs }) => step === 'acknowledged' && atMs + delayMs < (resolvedAt ?? Infinity),
    )
    .map(({ step, atMs, facts, ackUntilMs }) => ({
      step,
      atMs: atMs + delayMs,
      facts: { ...facts, key: id },
      ackUntilMs: typeof ackUntilMs === 'number' ? ackUntilMs + delayMs : null,
    }));
  const facts = (events[0] as PastEvent).facts;
  return { id, facts, events: [...events, ...acks], failedAt, openedAt, resolvedAt };
}
