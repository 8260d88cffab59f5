/**
 * What an incident is to its readers. Every surface that says since, began, ended or lasted reads it here.
 *
 * An incident opens and is resolved when checks confirm a change. Its outage begins earlier, with the first failed
 * check, and ends with the first good one, as in the timeline. Time between them that no check saw is no part of its length.
 *
 *     it began outside maintenance                     -> an outage, also during later maintenance
 *     it began in maintenance, and has not outlasted it -> planned
 *     it outlasts its maintenance                      -> an outage from the end of that
 *     the team posts a status update about it          -> an outage from then on
 */
import {
  listUnobserved,
  measureTimeline,
  overlap,
  sumUnobserved,
  type Span,
  type Timeline,
} from '@trustmonitor/evidence';
import type { Uuid7, Correction, CorrectionResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMaintenanceDuring, type MaintenanceSpan } from '../maintenance/occurrences-table.ts';
import { selectOutagePeriods, type OutagePeriod } from './timeline-table.ts';
import { readSpans } from './timelines.ts';
import { insertCorrection, moveCorrections, selectCorrections } from './corrections-table.ts';

export interface Outage {
  readonly beganAtMs: number;
  /** Null while the incident is open. */
  readonly endedAtMs: number | null;
  /** It is part of its maintenance, and no outage. */
  readonly isPlanned: boolean;
  /** The maintenance in which its checks began to fail; of several in a row, the last. */
  readonly maintenance?: MaintenanceSpan;
  /** Its down and partial time, also in maintenance. Absent while it is open. */
  readonly outageMs?: number;
  /** The times between its start and its end that no check saw, and their sum. Absent if there are none. */
  readonly unobserved?: readonly Span[];
  readonly unobservedMs?: number;
  /** Oldest first. Absent if there are none. */
  readonly corrections?: CorrectionResource[];
}

/** Leaves out an incident that does not exist. */
export async function addOutages<T extends { readonly id: Uuid7 }>(
  db: Queryable,
  incidents: readonly T[],
  nowMs: number,
): Promise<(T & Outage)[]> {
  const ids = incidents.map(({ id }) => id);
  const periods = await selectOutagePeriods(db, ids);
  const whole = periods.map((one) => ({ ...one, toMs: one.resolvedAtMs ?? nowMs }));
  const { spans } = await readSpans(db, whole, Number.MAX_SAFE_INTEGER);
  const windows = Map.groupBy(await selectMaintenanceDuring(db, whole), ({ id }) => id);
  const outages = new Map(
    periods.map((period) => {
      const timeline = spans(period.monitor);
      const outage = judgeOutage(period, timeline, windows.get(period.id) ?? [], nowMs);
      const { corrections } = period;
      return [
        period.id,
        {
          ...outage,
          ...(corrections && { corrections }),
          ...findUnobserved(period, outage, timeline, nowMs),
        },
      ];
    }),
  );
  return incidents.flatMap((incident) => {
    const outage = outages.get(incident.id);
    return outage === undefined ? [] : [{ ...incident, ...outage }];
  });
}

/** Stores it for the whole outage, from the first failed check to the first good one. Ignores an incident that has not ended. */
export async function storeCorrection(
  tx: Queryable,
  incident: Uuid7,
  correction: Correction,
  record: string | null,
): Promise<void> {
  for (const span of await readEnded(tx, incident))
    await insertCorrection(tx, incident, correction, span, record);
}

/** For incidents whose ends late results may have moved. */
export async function refitCorrections(tx: Queryable, incidents: readonly Uuid7[]): Promise<void> {
  for (const incident of (await selectCorrections(tx, incidents)).keys()) {
    for (const span of await readEnded(tx, incident)) await moveCorrections(tx, incident, span);
  }
}

/** The whole outage, if it has ended. */
async function readEnded(db: Queryable, incident: Uuid7): Promise<Span[]> {
  const [period] = await selectOutagePeriods(db, [incident]);
  if (period === undefined || period.resolvedAtMs === null) return [];
  const { monitor, fromMs, resolvedAtMs: toMs } = period;
  const { spans } = await readSpans(db, [{ monitor, fromMs, toMs }], Number.MAX_SAFE_INTEGER);
  return [{ fromMs, toMs: measureEnd(spans(monitor), { fromMs, toMs }).endedAtMs ?? toMs }];
}

/** Pure. `windows`: its monitor's maintenance, in the order of their starts. */
export function judgeOutage(
  { fromMs, resolvedAtMs, updatedAtMs }: Omit<OutagePeriod, 'id' | 'monitor'>,
  timeline: Timeline,
  windows: readonly MaintenanceSpan[],
  nowMs: number,
): Outage {
  const end =
    resolvedAtMs === null
      ? { endedAtMs: null }
      : measureEnd(timeline, { fromMs, toMs: resolvedAtMs });
  const outage = { ...end, beganAtMs: fromMs, isPlanned: false };
  const maintenance = findCover(windows, fromMs);
  if (maintenance === undefined) return outage;
  const beganAtMs = Math.max(fromMs, Math.min(maintenance.toMs, updatedAtMs ?? Infinity));
  const after = { fromMs: beganAtMs, toMs: end.endedAtMs ?? nowMs };
  const isSeenAfter = !('outageMs' in end) || timeline.some((span) => failsWithin(span, after));
  const hasOutlasted =
    end.endedAtMs === null ? nowMs >= beganAtMs : end.endedAtMs > beganAtMs && isSeenAfter;
  if (hasOutlasted) return { ...outage, maintenance, beganAtMs };
  return { ...outage, maintenance, isPlanned: updatedAtMs === null };
}

function findUnobserved(
  { fromMs }: OutagePeriod,
  { beganAtMs, endedAtMs }: Outage,
  timeline: Timeline,
  nowMs: number,
): Pick<Outage, 'unobserved' | 'unobservedMs'> {
  const whole = { fromMs: beganAtMs, toMs: endedAtMs ?? nowMs };
  // Without a failure, its timeline is lost, and only its own times are known.
  if (timeline.every((span) => !failsWithin(span, { ...whole, fromMs }))) return {};
  const unobserved = listUnobserved(timeline, whole);
  const sum = sumUnobserved(unobserved, whole);
  return sum === null ? {} : { unobserved, unobservedMs: sum.totalMs };
}

const failsWithin = (span: Timeline[number], period: Span): boolean =>
  (span.verdict === 'down' || span.verdict === 'partial') && overlap(span, period) > 0;

function measureEnd(timeline: Timeline, period: Span): Pick<Outage, 'endedAtMs' | 'outageMs'> {
  const { down, partial } = measureTimeline(timeline, [], period).timeMs;
  const endedAtMs = findEndMs(timeline, period);
  return endedAtMs === null ? { endedAtMs: period.toMs } : { endedAtMs, outageMs: down + partial };
}

/** The first decided check or pause after the period's last failure, or else the period's end. Null without a failure. */
export function findEndMs(timeline: Timeline, period: Span): number | null {
  const last = timeline.findLastIndex((span) => failsWithin(span, period));
  if (last === -1) return null;
  const next = timeline.find(({ verdict }, i) => i > last && verdict !== 'unknown');
  return Math.min(next?.fromMs ?? Infinity, period.toMs);
}

/** The last of the windows that follow each other without a gap from this time on. */
function findCover(windows: readonly MaintenanceSpan[], atMs: number): MaintenanceSpan | undefined {
  let cover: MaintenanceSpan | undefined;
  for (const window of windows) {
    const untilMs = cover?.toMs ?? atMs;
    if (window.fromMs <= untilMs && window.toMs > untilMs) cover = window;
  }
  return cover;
}
