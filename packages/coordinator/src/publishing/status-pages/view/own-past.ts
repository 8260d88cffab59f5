/** Keeps from a page what happened while its monitors were other clients', and the evidence that would name those. */
import { cutOut, overlap, sumUnobserved, type Span } from '@trustmonitor/evidence';
import {
  formatTimestamp,
  isSelected,
  mayShow,
  uuid7Time,
  type StatusPage,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { WholeOccurrence } from '../../../history/maintenance/occurrences-table.ts';
import type { Outage } from '../../../history/timeline/outages.ts';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { isPageKey, listOutletsOf, selectOutlets } from '../../../platform/store/outlets-table.ts';
import { Tenures } from '../../../platform/store/tenures/index.ts';
import { findSharedSpans } from '../../reports/other-clients.ts';
import type { PublicIncident, PublicMonitor } from '../tables/status-pages-table.ts';
import type { PublicWindow } from './parts.ts';

const toSpan = ({ openedAt, resolvedAt }: PublicIncident): Span => ({
  fromMs: openedAt.getTime(),
  toMs: resolvedAt?.getTime() ?? Infinity,
});

/** The outage as its second client knows it. */
function beginAt<T extends PublicIncident & Outage>(incident: T, fromMs: number): T {
  if (fromMs <= incident.openedAt.getTime()) return incident;
  const at = formatTimestamp(fromMs);
  const last = incident.steps.findLastIndex((step) => step.at <= at);
  const steps = incident.steps
    .slice(Math.max(last, 0))
    .map((step, i) => (i === 0 ? { ...step, step: 'open', at, decidedAt: at } : step));
  const endedAtMs = incident.endedAtMs === null ? null : Math.max(incident.endedAtMs, fromMs);
  const times = { openedAt: new Date(fromMs), beganAtMs: fromMs, endedAtMs };
  const unobserved = cutOut(incident.unobserved ?? [], [{ fromMs: 0, toMs: fromMs }]);
  const unobservedMs = sumUnobserved(unobserved, { fromMs, toMs: Infinity })?.totalMs;
  return { ...incident, ...times, steps, maintenance: undefined, unobserved, unobservedMs };
}

/** A page may have shown the monitors of others before it became a client's. */
export async function keepEverOwn<T extends { readonly id: string }>(
  db: Queryable,
  page: StatusPage,
  shown: T[],
): Promise<T[]> {
  if (typeof page.client !== 'string') return shown;
  const tenures = await Tenures.read(
    db,
    shown.map(({ id }) => id),
    [],
  );
  return shown.filter(({ id }) => tenures.list(id).some((one) => mayShow(page, one)));
}

/** An outage that lasted through a move is on both clients' pages, each with their own texts and without evidence. */
export async function keepOwnIncidents<T extends PublicIncident & Outage>(
  db: Queryable,
  page: string,
  incidents: readonly T[],
): Promise<T[]> {
  const tenures = await Tenures.readMoved(db, [
    ...new Set(incidents.map(({ monitor }) => monitor)),
  ]);
  return incidents.flatMap((incident) => {
    const [{ monitor, notes, corrections = [] }, span] = [incident, toSpan(incident)];
    if (tenures.listForeign({ page }, monitor, span).length === 0) return incident;
    const own = tenures
      .listOwn({ page }, monitor)
      .find(({ fromMs, toMs }) => fromMs <= span.toMs && toMs > span.fromMs);
    if (own === undefined) return [];
    const isOwn = ({ at }: { readonly at: string }): boolean =>
      tenures.isFor({ page }, monitor, Math.min(Date.parse(at), span.toMs));
    return {
      ...beginAt(incident, own.fromMs),
      notes: notes.filter(isOwn),
      ...(!corrections.every(isOwn) && { corrections: undefined }),
      isEvidenceWithheld: true,
    };
  });
}

/** Marks the incidents of composites whose members included another client's monitor. */
export async function withholdShared<T extends PublicIncident>(
  db: Queryable,
  { evidence }: StatusPage,
  { monitors, incidents }: { monitors: readonly PublicMonitor[]; incidents: readonly T[] },
  nowMs: number,
): Promise<readonly T[]> {
  const plain = new Set(monitors.flatMap(({ id, rule }) => (rule ? [] : id)));
  const candidates = incidents.filter(({ monitor }) => !plain.has(monitor));
  if (evidence !== true || candidates.length === 0) return incidents;
  const fromMs = Math.min(...candidates.map(({ openedAt }) => openedAt.getTime()));
  const ids = [...new Set(candidates.map(({ monitor }) => monitor))];
  const shared = await findSharedSpans(db, ids, { fromMs, toMs: nowMs + 1 });
  return incidents.map((one) =>
    shared.some((span) => span.id === one.monitor && overlap(span, toSpan(one)) > 0)
      ? { ...one, isEvidenceWithheld: true }
      : one,
  );
}

/** Of each occurrence of maintenance, only those of the page's monitors that were its own at the announcement. */
export async function keepOwnMaintenance<
  T extends { readonly id: Uuid7; readonly monitors: readonly string[] },
>(db: Queryable, page: string, occurrences: readonly T[]): Promise<T[]> {
  const tenures = await Tenures.readMoved(db, [
    ...new Set(occurrences.flatMap(({ monitors }) => monitors)),
  ]);
  return occurrences.map((one) => ({
    ...one,
    monitors: one.monitors.filter((id) => tenures.isFor({ page }, id, uuid7Time(one.id))),
  }));
}

/** For a page all of whose monitors have left an occurrence, it ended with the last of them. Leaves out what has not ended. */
export function endAtDeparture(
  occurrences: readonly WholeOccurrence[],
  shown: readonly string[],
  nowMs: number,
): WholeOccurrence[] {
  return occurrences.flatMap((one) => {
    if (one.departed.length === 0) return one;
    const findLeftMs = (id: string): number =>
      one.departed.find(({ monitor }) => monitor === id)?.atMs ?? Infinity;
    const monitors = one.monitors.filter(
      (id) => shown.includes(id) && findLeftMs(id) > one.startsAtMs,
    );
    const endsAtMs = Math.min(one.endsAtMs, Math.max(...monitors.map(findLeftMs)));
    if (monitors.length === 0 || endsAtMs > nowMs) return [];
    const isExtended = one.extension !== null && uuid7Time(one.extension) < endsAtMs;
    return { ...one, monitors, endsAtMs, extension: isExtended ? one.extension : null };
  });
}

/** Without running and scheduled maintenance that was announced for monitors of the page only while they were another client's. */
export async function keepOwnWindows(
  db: Queryable,
  page: string,
  monitors: readonly PublicMonitor[],
  windows: readonly PublicWindow[],
): Promise<PublicWindow[]> {
  const tenures = await Tenures.readMoved(
    db,
    windows.length === 0 ? [] : monitors.map(({ id }) => id),
  );
  return windows.filter(({ selector, monitors: announced, announcedAtMs }) =>
    monitors.some(
      (one) =>
        isSelected(one, selector) &&
        (tenures.isFor({ page }, one.id, announcedAtMs) ||
          !(announced.includes(one.id) || selector.monitors)),
    ),
  );
}

/**
 * Feeds and calendars identify maintenance by its window's id, which may name another client. So the page of a client has a
 * digest instead. Other pages keep the id, because readers would take an entry with another one for new.
 */
export async function readWindowMask(
  db: Queryable,
  monitors: readonly PublicMonitor[],
  windows: readonly PublicWindow[],
): Promise<(window: PublicWindow) => PublicWindow> {
  const all = windows.length === 0 ? [] : await selectOutlets(db);
  const isOperators = (one: PublicMonitor): boolean =>
    typeof one.client !== 'string' && listOutletsOf(all, one).every(isPageKey);
  if (monitors.every(isOperators)) return (window) => window;
  return (window) => ({ ...window, id: digestOfState(window.id).slice(0, 16) });
}
