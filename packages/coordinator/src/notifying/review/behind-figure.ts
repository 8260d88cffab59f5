/** The alerts behind one figure of a review. */
import {
  formatTimestamp,
  measureOutage,
  type ReviewedAlert,
  type ReviewFigure,
  type Uuid7,
} from '@trustmonitor/protocol';
import { addOutages } from '../../history/timeline/outages.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncidents } from '../../platform/store/incidents.ts';
import { describeAlert } from '../alerts/kinds.ts';
import { hasWarning } from '../../messages/kinds/warning.ts';
import { Figures, isAtNight, measureAnswerMs, narrow } from './figures.ts';
import { selectIncidentIds, selectLatestNews } from './review-table.ts';
import { loadPages, type Asked, type PagedAlert, type StoredPage } from './stored-pages.ts';

export interface FigureQuery {
  readonly figure: ReviewFigure;
  readonly subject?: string | undefined;
  readonly recipient?: string | undefined;
  readonly weekday?: number | undefined;
  readonly hour?: number | undefined;
}

export interface Behind {
  readonly id: Uuid7;
  /** Absent for an incident that paged nobody. */
  readonly alert?: PagedAlert;
  readonly pages: StoredPage[];
}

/** Newest first. */
export async function listBehind(db: Queryable, asked: Asked & FigureQuery): Promise<Behind[]> {
  const { figure, subject, recipient, weekday, hour } = asked;
  if (asked.fromMs === asked.toMs) return [];
  const { pages, monitors } = await loadPages(db, asked);
  const isOfOutages = figure === 'incidents' || figure === 'downMs';
  const [figures, found] = [new Figures(), new Map<Uuid7, Behind>()];
  await mapInSlices(pages, (whole) => {
    const page = narrow(whole, (one) => one.subject.id === (subject ?? one.subject.id));
    if (page === null || page.recipient.id !== (recipient ?? page.recipient.id)) return;
    if (page.weekday !== (weekday ?? page.weekday) || page.hour !== (hour ?? page.hour)) return;
    if (!figures.add(page)[figure]) return;
    for (const alert of page.alerts.filter(({ isIncident }) => isIncident || !isOfOutages)) {
      const known = found.getOrInsertComputed(alert.id, () => ({ id: alert.id, alert, pages: [] }));
      known.pages.push(page);
    }
  });
  let ids = [...found.keys()];
  // A monitor's incidents count whether or not they paged anybody.
  if (isOfOutages && (recipient ?? weekday ?? hour) === undefined) {
    const own = [...monitors].flatMap(([id, party]) =>
      party.id === (subject ?? party.id) ? id : [],
    );
    ids = await selectIncidentIds(db, own, asked, figure === 'downMs');
  }
  return ids
    .sort()
    .reverse()
    .map((id) => found.get(id) ?? { id, pages: [] });
}

export async function showBehind(
  db: Queryable,
  listed: readonly Behind[],
  nowMs: number,
): Promise<ReviewedAlert[]> {
  const ids = listed.map(({ id }) => id);
  const news = new Map((await selectLatestNews(db, ids)).map((one) => [one.id, one]));
  const incidents = await addOutages(db, await selectIncidents(db, ids), nowMs);
  const outages = new Map(incidents.map((one) => [one.id, one]));
  return listed.map(({ id, alert, pages }) => {
    const [raised, outage] = [news.get(id), outages.get(id)];
    const endMs = outage ? outage.endedAtMs : (alert?.resolvedAtMs ?? null);
    const sinceMs =
      outage?.beganAtMs ?? (raised ? Date.parse(raised.message.since) : pages[0]?.atMs);
    const markedAs = outage?.corrections?.at(-1)?.kind;
    return {
      id,
      record: outage ? 'incident' : raised && hasWarning(raised.message) ? 'warning' : null,
      title: raised ? describeAlert(raised).title : (alert?.subject.name ?? outage?.monitor ?? id),
      since: formatTimestamp(sinceMs ?? nowMs),
      resolvedAt: endMs === null ? null : formatTimestamp(endMs),
      ...(outage && { outageMs: Math.round(measureOutage(outage, nowMs)) }),
      ...(markedAs && { markedAs }),
      pages: pages.map((page) => ({
        at: formatTimestamp(page.atMs),
        to: page.recipient.name,
        isAtNight: isAtNight(page),
        answerMs: measureAnswerMs(page),
      })),
    };
  });
}
